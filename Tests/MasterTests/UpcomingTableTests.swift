import Foundation
import Gossip
import Testing
import Vocabulary

@testable import JobIndex
@testable import Master

@Suite struct `Upcoming jobs` {
    private func at(_ seconds: Int64) -> Instant { Instant(unixSeconds: seconds) }

    private func names(_ table: UpcomingTable, _ count: Int = .max) -> [String] {
        var order = table.inOrder(after: .startOfTime)
        var names: [String] = []
        while names.count < count, let turn = order.next() { names.append(turn.name) }
        return names
    }

    @Test func `come in the order in which they are due, each once`() {
        var table = UpcomingTable()
        table.put("c", due: at(30), hasCalendar: false)
        table.put("a", due: at(10), hasCalendar: false)
        table.put("b", due: at(20), hasCalendar: false)
        table.put("never", due: nil, hasCalendar: false)
        #expect(names(table) == ["a", "b", "c"])
        #expect(table.count == 4)
        table.put("a", due: at(40), hasCalendar: false)
        // "c" moves away and back to its old time, and must still be listed only once.
        table.put("c", due: at(5), hasCalendar: false)
        table.put("c", due: at(30), hasCalendar: false)
        #expect(names(table) == ["b", "c", "a"])
        table.remove("b")
        table.put("new", due: at(1), hasCalendar: false)
        #expect(names(table) == ["new", "c", "a"])
        #expect(names(table, 1) == ["new"])
    }

    @Test func `are indexed by their node requirements and time zone`() {
        func terms(_ room: String, zone: String = "UTC") -> JobRequirements {
            var spec = JobSpec(task: .shell(ShellTask(command: "")), schedule: "@daily")
            spec.selector.tags = room.isEmpty ? [:] : ["room": room]
            spec.timeZone = zone
            return JobRequirements(of: spec)
        }
        func isOfCellar(_ needs: JobRequirements) -> Bool { needs.terms.tags["room"] == "cellar" }
        var table = UpcomingTable()
        table.put("b", due: nil, hasCalendar: false, terms: terms("cellar", zone: "Asia/Tokyo"))
        table.put("a", due: at(1), hasCalendar: false, terms: terms("cellar"))
        table.put("c", due: at(1), hasCalendar: false, terms: terms(""))
        table.put("unreadable", due: nil, hasCalendar: false)
        #expect(table.names(where: isOfCellar) == ["a", "b"])
        #expect(table.zones == ["Asia/Tokyo"])
        table.put("a", due: at(1), hasCalendar: false, terms: terms("attic"))
        table.remove("b")
        #expect(table.names(where: isOfCellar).isEmpty && table.zones.isEmpty)
        // 200 distinct requirements make the table prune the unused ones and renumber the rest.
        // Each job must still have its own afterwards.
        for number in 0..<200 {
            table.put("a", due: at(1), hasCalendar: false, terms: terms("\(number)"))
        }
        table.put("a", due: at(1), hasCalendar: false, terms: terms("cellar"))
        #expect(table.names(where: isOfCellar) == ["a"])
        #expect(table.names { _ in true } == ["a", "c"])
    }

    @Test func `have extra node requirements if their task has skip exit codes`() {
        var skipping = ShellTask(command: "")
        skipping.skipCodes = [99]
        let plain = JobRequirements(of: JobSpec(task: .shell(ShellTask(command: ""))))
        #expect(JobRequirements(of: JobSpec(task: .shell(skipping))) != plain)
    }

    @Test func `are omitted once their time has passed or was invalidated`() {
        var table = UpcomingTable()
        table.put("a", due: at(10), hasCalendar: false)
        table.put("b", due: at(20), hasCalendar: true)
        table.put("c", due: at(30), hasCalendar: false)
        table.invalidateCalendarJobs()
        var order = table.inOrder(after: at(10))
        #expect(order.next()?.name == "c")
        #expect(order.next() == nil)
    }

    @Test func `need recomputing once their time has passed or their calendar changes`() {
        var table = UpcomingTable()
        table.put("a", due: at(10), hasCalendar: false)
        table.put("b", due: at(20), hasCalendar: true)
        #expect(table.firstOutdated(at: at(9)) == nil)
        #expect(table.firstOutdated(at: at(10)) == "a")
        // The same job is returned until it is given a later time.
        #expect(table.firstOutdated(at: at(10)) == "a")
        table.put("a", due: at(70), hasCalendar: false)
        #expect(table.firstOutdated(at: at(10)) == nil)
        table.invalidateCalendarJobs()
        #expect(table.firstOutdated(at: at(10)) == "b")
        table.put("b", due: nil, hasCalendar: true)
        #expect(table.firstOutdated(at: at(10)) == nil)
        #expect(names(table) == ["a"])
    }

    /// The reference is a dictionary of due times, which is compared after every 50th step.
    @Test func `agree with a sorted list, whatever is put and removed`() {
        var random = SeededGenerator(seed: 7)
        var table = UpcomingTable()
        var plain: [String: Instant] = [:]
        for step in 0..<4_000 {
            let name = "job-\(Int.random(in: 0..<200, using: &random))"
            switch Int.random(in: 0..<10, using: &random) {
            case 0:
                table.remove(name)
                plain[name] = nil
            case 1:
                table.put(name, due: nil, hasCalendar: false)
                plain[name] = nil
            default:
                let due = at(Int64.random(in: 1...5_000, using: &random))
                table.put(name, due: due, hasCalendar: false)
                plain[name] = due
            }
            guard step % 50 == 0 else { continue }
            var order = table.inOrder(after: .startOfTime)
            var found: [UpcomingTable.DueJob] = []
            while let turn = order.next() { found.append(turn) }
            #expect(found.map(\.due) == plain.values.sorted())
            #expect(found.allSatisfy { plain[$0.name] == $0.due })
            #expect(Set(found.map(\.name)).count == found.count)
        }
    }
}
