// What a runner recovers from its predecessor's journal, whatever state the file is in.

import RunnerFixtures
import Documents
import Foundation
import LockLease
import Platform
import TestSupport
import Testing
import Vocabulary

@testable import Runner

@Suite final class RunJournalTests {
    let folder = NSTemporaryDirectory() + "rota-" + UUID().uuidString

    deinit {
        try? FileManager.default.removeItem(atPath: folder)
    }

    /// In the order of their runs.
    private func orders(_ count: Int) -> [RunOrder] {
        (0..<count).map { _ in RunOrder.shell("exit 3") }.sorted { $0.grant.run < $1.grant.run }
    }

    private func report(of order: RunOrder) -> RunReport {
        RunReport(
            order.grant,
            .failed,
            .code(3),
            RunEnding(Reasons.endings.exited(3), unconfirmedEnd: .survivedKill)
        )
    }

    private func size() throws -> Int { try FileStore.read(folder + "/runs.journal").count }

    @Test func `the next runner recovers the orders, leaders and reports of all runs`() throws {
        let journal = try RunJournal(dataFolder: folder)
        let orders = orders(3)
        for order in orders.reversed() { try journal.recordIntent(order) }
        let leader = ProcessEntry(processID: 77, parent: 1, group: 77, session: 77, startTime: 9)
        try journal.record(orders[1].grant.run, leader: leader)
        try journal.recordReport(report(of: orders[2]), of: orders[2])
        let found = try RunJournal(dataFolder: folder).entries
        #expect(found.map(\.order) == orders)
        #expect(found.map(\.processID) == [nil, 77, nil] && found[1].startTime == 9)
        #expect(found.map(\.report) == [nil, nil, report(of: orders[2])])
        #expect(found.allSatisfy(journal.isOfThisBoot))
    }

    @Test func `a run with a large payload is found again, without the payload`() throws {
        let order = RunOrder.shell("cat")
        var sent = order
        sent.grant.inputs[InputName.payload] = String(repeating: "\u{1}", count: 1 << 20)
        try RunJournal(dataFolder: folder).recordIntent(sent)
        #expect(try RunJournal(dataFolder: folder).entries.map(\.order) == [order])
    }

    /// The runner of the next release reads them.
    @Test func `the format of the lines is stable`() throws {
        let journal = try RunJournal(dataFolder: folder)
        let order = RunOrder.shell("exit 3")
        let leader = ProcessEntry(processID: 77, parent: 1, group: 77, session: 77, startTime: 9)
        try journal.recordIntent(order)
        try journal.record(order.grant.run, leader: leader)
        try journal.recordReport(report(of: order), of: order)
        func text(_ value: Value) -> String { String(decoding: JSON.bytes(value), as: UTF8.self) }
        let steps = [
            #"{"boot":"\#(ProcessTable.bootID)","order":\#(text(order.value))}"#,
            #"{"pid":77,"start":9}"#,
            #"{"report":\#(text(report(of: order).value))}"#,
        ]
        let written = String(decoding: try FileStore.read(folder + "/runs.journal"), as: UTF8.self)
        let lines = written.split(separator: "\n").map(String.init)
        #expect(lines == steps.map { "\(order.grant.run) \($0)" })
    }

    @Test func `the tokens of executors are not journaled`() throws {
        var order = RunOrder.shell("exit 3")
        order.grant.inputs = [
            ExecutorTask.executorsInput: #"{"http://app:9999": "zebra"}"#, "parameters.day": "1",
        ]
        try RunJournal(dataFolder: folder).recordIntent(order)
        let text = String(decoding: try FileStore.read(folder + "/runs.journal"), as: UTF8.self)
        #expect(!text.contains("zebra"))
        let found = try RunJournal(dataFolder: folder).entries
        #expect(found.map(\.order?.grant.inputs) == [["parameters.day": "1"]])
    }

    @Test func `the values of secrets go to the runner, and no further`() throws {
        var order = RunOrder.shell("exit 3")
        order.secrets = DecryptedSecrets(["db": "zebra\n\u{1}é"])
        #expect(RunnerRequest(line: RunnerRequest.start(order).line) == .start(order))
        try RunJournal(dataFolder: folder).recordIntent(order)
        let kept = try RunJournal(dataFolder: folder).entries.map(\.order?.secrets)
        #expect(kept == [DecryptedSecrets()])
        #expect(!("\(order)" + String(reflecting: order)).contains("zebra"))
        // An event that carries the order is the same with and without the secrets.
        let told = RunnerEvent.known(order).line
        order.secrets = DecryptedSecrets()
        #expect(told == RunnerEvent.known(order).line)
    }

    @Test func `a truncated record hides no other`() throws {
        let journal = try RunJournal(dataFolder: folder)
        let both = orders(2)
        let (order, other) = (both[0], both[1])
        try journal.recordIntent(order)
        try journal.recordIntent(other)
        let file = try #require(FileHandle(forWritingAtPath: folder + "/runs.journal"))
        try file.seekToEnd()
        try file.write(contentsOf: Data("\n\(order.grant.run) {\"pid\":1".utf8))
        try file.close()
        // The torn record ends without a newline; this one is to be read all the same.
        try journal.recordReport(report(of: other), of: other)
        let found = try RunJournal(dataFolder: folder).entries
        #expect(found.map(\.order) == [order, other])
        #expect(found.map(\.report) == [nil, report(of: other)])
        #expect(found.map(\.processID) == [nil, nil])
    }

    @Test func `forgotten runs are removed, and an empty journal takes no space`() throws {
        let journal = try RunJournal(dataFolder: folder)
        let orders = (0..<2).map { _ in RunOrder.shell("exit 3") }
        for order in orders { try journal.recordIntent(order) }
        journal.forget(orders[0].grant.run)
        try journal.flush()
        #expect(try RunJournal(dataFolder: folder).entries.map(\.order) == [orders[1]])
        journal.forget(orders[1].grant.run)
        try journal.flush()
        #expect(try size() == 0)
        // The emptied journal still works, even for a report whose order it no longer has.
        try journal.recordReport(report(of: orders[0]), of: orders[0])
        let again = try RunJournal(dataFolder: folder)
        #expect(again.entries.map(\.report) == [report(of: orders[0])])
        again.forget(orders[0].grant.run)
        try again.flush()
        #expect(try size() == 0)
    }

    @Test func `the file stays small while a run lasts and thousands come and go`() throws {
        let journal = try RunJournal(dataFolder: folder)
        let long = RunOrder.shell("sleep 9")
        try journal.recordIntent(long)
        for _ in 0..<3_000 {
            let order = RunOrder.shell("exit 3")
            try journal.recordIntent(order)
            try journal.recordReport(report(of: order), of: order)
            journal.forget(order.grant.run)
            try journal.flush()
        }
        // The journal is compacted once it exceeds 1 MiB.
        #expect(try size() < 2 << 20)
        let last = RunOrder.shell("exit 3")
        try journal.recordIntent(last)
        let found = try RunJournal(dataFolder: folder).entries
        #expect(Set(found.map(\.run)) == [long.grant.run, last.grant.run])
        #expect(found.allSatisfy { $0.order == long || $0.order == last })
    }

    @Test(arguments: [1, 2] as [UInt64])
    func `calls that share writes are recovered one by one, also after a compaction`(
        seed: UInt64
    ) throws {
        var random = SeededGenerator(seed: seed)
        var journal = try RunJournal(dataFolder: folder)
        var expected: [(order: RunOrder, report: RunReport?)] = []
        var compactions = 0
        for round in 1...300 {
            let calls = (0..<Int.random(in: 1...7, using: &random)).map { _ in
                modified(RunOrder.call("http://app.example/")) {
                    $0.grant.inputs[InputName.payload] = String(repeating: "x", count: 1_000)
                }
            }
            #expect(try journal.recordCalls(leading: calls[...]) { _ in true } == calls.count)
            expected += calls.map { ($0, nil) }
            // The first call stays open, so that the file is never emptied.
            for index in expected.indices.dropFirst().reversed() where Bool.random(using: &random) {
                let order = expected[index].order
                // A chosen call gets its report, or is forgotten if it already has one.
                if expected[index].report == nil {
                    expected[index].report = report(of: order)
                    journal.addReport(of: ReportedRun(report(of: order), of: order))
                } else {
                    journal.forget(expected.remove(at: index).order.grant.run)
                }
            }
            let before = try size()
            try journal.flush()
            let hasShrunk = try size() < before
            if hasShrunk { compactions += 1 }
            // After a compaction, and every 60 rounds, reopen the journal as a new runner would.
            guard hasShrunk || round.isMultiple(of: 60) else { continue }
            journal = try RunJournal(dataFolder: folder)
            let sorted = expected.sorted { $0.order.grant.run < $1.order.grant.run }
            #expect(journal.entries.map(\.order) == sorted.map(\.order))
            #expect(journal.entries.map(\.report) == sorted.map(\.report))
        }
        #expect(compactions > 0)
    }

    /// An earlier release reads them after a rollback.
    @Test func `each call of a batch has the lines that it would have alone`() throws {
        let journal = try RunJournal(dataFolder: folder)
        var calls = ["a", "a", "a", "b"].map { RunOrder.call("http://app.example/\($0)") }
        calls[1].grant.inputs[InputName.payload] = "\"}\n"
        #expect(try journal.recordCalls(leading: calls[...]) { _ in true } == calls.count)
        var reports = calls.map(report)
        reports[2] = RunReport(calls[2].grant, .succeeded, nil, .unexplained)
        for (call, report) in zip(calls, reports) {
            journal.addReport(of: ReportedRun(report, of: call))
        }
        try journal.flush()
        // Each line is a run id, a space (0x20) and a JSON object.
        let lines = try LineJournal(path: folder + "/runs.journal").lines().map {
            $0.split(separator: 0x20, maxSplits: 1)
        }
        let intents: [Value] = calls.map {
            ["boot": .string(ProcessTable.bootID), "order": $0.value]
        }
        let ends: [Value] = reports.map { ["report": $0.value] }
        #expect(try lines.map { try JSON.parse(Array($0[1])) } == intents + ends)
        #expect(
            lines.map { String(decoding: $0[0], as: UTF8.self) }
                == (calls + calls).map(\.grant.run.text)
        )
    }

    /// A row has the journal's text (`nil`: no file), and whether the session file is kept.
    ///
    /// An empty journal is complete. A missing one, or an unreadable order, may hide a run.
    @Test(
        arguments: [("", true), (nil, false), (#"r {"boot":"b","order":{}}"#, false)]
            as [(String?, Bool)]
    )
    func `a session is resumed only with a complete journal`(_ text: String?, isKept: Bool) throws {
        try FileStore.makeFolder(folder, mode: 0o700)
        try FileStore.rewrite(RunnerFile.sessionPath(in: folder), with: [])
        if let text { try FileStore.rewrite(folder + "/runs.journal", with: Array(text.utf8)) }
        _ = try RunJournal(dataFolder: folder)
        #expect(FileStore.exists(RunnerFile.sessionPath(in: folder)) == isKept)
    }
}

extension RunJournal {
    fileprivate func recordReport(_ report: RunReport, of order: RunOrder) throws {
        addReport(of: ReportedRun(report, of: order))
        try flush()
    }
}
