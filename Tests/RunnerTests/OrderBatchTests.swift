// Several runs on their way to the runner and into its journal.

import Documents
import LockLease
import Platform
import RunnerFixtures
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import Runner

@Suite struct `A batch of orders` {
    private let orders = (0..<4).map { index in
        modified(RunOrder.shell("echo \"é\"")) { $0.grant.inputs["parameters.n"] = "\(index)\n}" }
    }
    .sorted { $0.grant.run < $1.grant.run }

    @Test func `arrives whole, and repeats a definition only where a shared field differs`() throws
    {
        // The third of four orders is changed. If it needs its own definition, the fourth repeats
        // the first one, which makes three.
        let changes: [(definitions: Int, apply: (inout RunOrder) -> Void)] = [
            (1, { $0.grant.inputs = [:] }),
            (1, { $0.adoptedPod = "pod" }),
            (1, { $0.successorAt = .endOfTime }),
            (3, { $0.spec.timeout = .seconds(7) }),
            (3, { $0.secrets = DecryptedSecrets(["key": "sesame"]) }),
            (3, { $0 = copy(of: $0, tenant: "other", session: $0.session) }),
            (3, { $0 = copy(of: $0, tenant: $0.name.tenant, session: SessionID(8)) }),
        ]
        for change in changes {
            let sent = modified(orders) { change.apply(&$0[2]) }
            let batch = try #require(OrderBatch(leading: sent[...]))
            let line = RunnerRequest.startBatch(batch).line
            #expect(batch.orders == sent && RunnerRequest(line: line) == .startBatch(batch))
            #expect(try JSON.parse(line).items("definitions").count == change.definitions)
        }
    }

    @Test func `ends before an order that is too large`() {
        let long = String(repeating: "x", count: OrderBatch.byteLimit)
        let changes: [(inout RunOrder) -> Void] = [
            { $0.grant.inputs[InputName.payload] = long },
            { $0.secrets = DecryptedSecrets(["key": long]) },
            { $0 = .shell(long) },
        ]
        for change in changes {
            let changed = modified(orders) { change(&$0[2]) }
            #expect(OrderBatch(leading: changed[...])?.orders == Array(orders[..<2]))
            #expect(OrderBatch(leading: changed[2...]) == nil)
        }
    }

    @Test func `keeps apart the keys of timers that differ only in Unicode normalization`() {
        let keys = ["\u{E9}", "e\u{301}"]
        let rows = zip(orders, keys).map { order, key in
            modified(order.row) { $0[.detail] = .string(key) }
        }
        let decoded = FieldRow<RunOrder.Column>.rows(in: FieldRow.table(of: rows))
        #expect(decoded.map { Array($0.text(.detail).utf8) } == keys.map { Array($0.utf8) })
    }

    @Test func `loses no other job's orders to a definition that cannot be read`() throws {
        let broken = RunOrder.shell("true")
        let value = try #require(OrderBatch(leading: [broken] + orders)).value
        let definitions = modified(value.items("definitions")) { $0[0] = $0[0].with(["body": "?"]) }
        let batch = OrderBatch(value.with(["definitions": .array(definitions)]))
        #expect(batch?.orders == orders && batch?.unreadable == [broken.grant.run])
        let undefined = OrderBatch(value.with(["definitions": []]))
        #expect(undefined?.unreadable == ([broken] + orders).map(\.grant.run))
    }

    private func copy(of order: RunOrder, tenant: String, session: SessionID) -> RunOrder {
        let name = ObjectKey(tenant: tenant, kind: .job, name: order.name.name)
        return .init(
            grant: order.grant,
            name: name,
            spec: order.spec,
            node: order.node,
            session: session
        )
    }

    @Test func `is journaled up to its first process, and without its secrets`() throws {
        let folder = try TestFolder()
        // The three HTTP calls are journaled together, but not the shell orders that follow.
        let calls = ["a", "a", "b"].map { RunOrder.call("http://app.example/\($0)") }.sorted {
            $0.grant.run < $1.grant.run
        }
        let sent = (calls + orders).map {
            modified($0) { $0.secrets = DecryptedSecrets(["key": "sesame"]) }
        }
        let journal = try RunJournal(dataFolder: folder.path(""))
        // Nothing is recorded if the runs are not new, or if they are in the journal already.
        let counts = try [false, true, true].map { isNew in
            try journal.recordCalls(leading: sent[...]) { _ in isNew }
        }
        #expect(counts == [0, 3, 0])
        #expect(try RunJournal(dataFolder: folder.path("")).entries.map(\.order) == calls)
        let text = String(decoding: try FileStore.read(folder.path("runs.journal")), as: UTF8.self)
        // The second text is "sesame" in base64.
        #expect(!text.contains("sesame") && !text.contains("c2VzYW1l"))
        withExtendedLifetime(folder) {}
    }

    @Test func `leaves a call that carries executors' tokens to be journaled alone`() throws {
        let folder = try TestFolder()
        var calls = ["a", "b"].map { RunOrder.call("http://app.example/\($0)") }
        calls[1].grant.inputs[ExecutorTask.executorsInput] = "sesame"
        let journal = try RunJournal(dataFolder: folder.path(""))
        #expect(try journal.recordCalls(leading: calls[...]) { _ in true } == 1)
        withExtendedLifetime(folder) {}
    }

    @Test func `has all of its ends in the journal before the first is reported`() async throws {
        let folder = try TestFolder()
        let path = folder.path("")
        // At each report, `also` notes how many of the four ends the journal on disk has.
        let journaledEnds = Mutex<[Int?]>([])
        let fixture = try RunFixture(
            folder: path,
            also: { _ in
                let entries = ifSuccessful { try RunJournal(dataFolder: path).entries }
                journaledEnds.withLock { $0.append(entries?.compactMap(\.report).count) }
            }
        )
        await concludeAll(in: fixture.manager)
        #expect(journaledEnds.withLock(\.self) == [4, 4, 4, 4])
        // Runs leave the journal once the store has recorded their ends.
        await fixture.manager.recorded(orders.dropFirst().map(\.grant.run))
        #expect(fixture.journal == [orders[0].grant.run.text])
        withExtendedLifetime(folder) {}
    }

    private func concludeAll(in manager: isolated RunManager) {
        let ending = RunEnding(Reasons.endings.exited(3))
        manager.reporter.batchingJournalWrites {
            for order in orders {
                manager.reporter.conclude(
                    RunReport(order.grant, .failed, .code(3), ending),
                    of: order
                )
            }
        }
    }
}

extension RunOrder {
    static func call(_ url: String) -> Self { .http(HTTPTask(url: url)) }
}
