import Foundation
import RotaCLI
import TestSupport
import Testing
import Vocabulary

@Suite struct `An import into a cluster` {
    @Test func `takes the jobs beside those that the cluster refuses`() async throws {
        let desk = try await Desk(at: ClusterYard())
        await desk.done("tenant set default jobs=3")
        let path = NSTemporaryDirectory() + "rota-" + UUID().uuidString
        defer { try? FileManager.default.removeItem(atPath: path) }
        try [("b", "a"), ("orphan", "gone"), ("a", ""), ("c", ""), ("beyond", "b")].map {
            "- {name: \($0), parent_job: '\($1)', executor: shell, executor_config: {command: a}}\n"
        }.joined().write(toFile: path, atomically: false, encoding: .utf8)
        let outcome = await desk.rota("job import dkron \(path) --accept nodes")
        #expect(outcome.code == .failed)
        #expect(
            outcome.output.contains("3 jobs to import, 2 refused; 3 changes in 3 jobs, 0 paused"),
            "\(outcome)"
        )
        #expect(try await desk.get("jobs").column("name") == ["a", "b", "c"])
        #expect(await desk.rota("job import dkron \(path) --accept nods").code == .usage)
        try await desk.yard.end()
    }

    @Test func `gives root no unit of a user whose folder is a link`() async throws {
        let desk = try await Desk(at: ClusterYard())
        let folder = try TestFolder()
        let units = try folder.make("dotfiles")
        try folder.write("[Timer]\nOnCalendar=daily\n", to: "dotfiles/a.timer")
        try folder.write("[Service]\nExecStart=/bin/echo x\n", to: "dotfiles/a.service")
        let link = try folder.make("systemd") + "/user"
        try FileManager.default.createSymbolicLink(atPath: link, withDestinationPath: units)
        let output = await desk.rota("job import systemd \(link) --plan -o yaml").output
        #expect(output.contains("/bin/echo x") && !output.contains("user: root"), "\(output)")
        try await desk.yard.end()
        withExtendedLifetime(folder) {}
    }

    @Test func `pauses a live job whose new request has a change`() async throws {
        let desk = try await Desk(at: ClusterYard())
        let folder = try TestFolder()
        for (host, accepted, count) in [("a", " --accept nodes", 0), ("b", "", 1)] {
            let job =
                "- {name: a, executor: http, executor_config: {url: 'http://\(host).example'}}"
            let path = try folder.write(job, to: "jobs.yaml")
            let output = await desk.done("job import dkron " + path + accepted).output
            #expect(output.contains("\(count) paused"), "\(output)")
        }
        try await desk.yard.end()
        withExtendedLifetime(folder) {}
    }
}

@Suite struct `A first day, a last day and a cooldown` {
    @Test func `show in next, why and the list`() async throws {
        let desk = try await Desk(at: ClusterYard())
        let days = "--first-day 2040-01-02 --last-day 2040-01-03"
        await desk.done("job add a --shell true --schedule @daily --cooldown 5m " + days)
        for what in ["a", "--expr @daily " + days] {
            let times = await desk.done("job next \(what) -o json").document["items"]
            #expect(times == ["2040-01-02T00:00:00Z", "2040-01-03T00:00:00Z"])
        }
        #expect(await desk.done("job next a").errors.contains("5m after the last run's end"))
        #expect(
            await desk.rota("why a --at 2040-01-04T00:00:00Z").output.contains("through 2040-01-03")
        )
        #expect(
            await desk.done("job list").output.contains("at least 5 minutes after its last end")
        )
        for (edit, words) in [
            "last_day=2040-01-01": "never due from", "last_day=soon": "a date such as",
            "overlap=allow": "a cooldown needs",
            "schedule=": "with a schedule",
        ] { #expect(await desk.rota("job set a " + edit).errors.contains(words), "\(edit)") }
        try await desk.yard.end()
    }
}
