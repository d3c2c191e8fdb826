// Several runs of one job on their way to the runner and into its journal.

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

    @Test func `ends before the first order that differs in a shared field or is too large`() {
        let changes: [(inout RunOrder) -> Void] = [
            { $0.spec.timeout = .seconds(7) },
            { $0.secrets = DecryptedSecrets(["key": "sesame"]) },
            { $0.grant.inputs[InputName.payload] = String(repeating: "x", count: 9 << 10) },
            { $0 = copy(of: $0, tenant: "other", session: $0.session) },
            { $0 = copy(of: $0, tenant: $0.name.tenant, session: SessionID(8)) },
        ]
        #expect(OrderBatch(leading: orders[...])?.orders == orders)
        for change in changes {
            var changed = orders
            change(&changed[2])
            #expect(OrderBatch(leading: changed[...])?.orders == Array(orders[..<2]))
            #expect(OrderBatch(leading: changed[2...]) == nil)
        }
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

    @Test func `arrives whole, and is journaled without its secrets`() throws {
        let folder = try TestFolder()
        var sent = orders.map { modified($0) { $0.secrets = DecryptedSecrets(["key": "sesame"]) } }
        sent[1].grant.inputs[ExecutorTask.executorsInput] = "sesame"
        let request = RunnerRequest.startBatch(try #require(OrderBatch(leading: sent[...])))
        let item = RequestQueue.Item(line: request.line)
        #expect(item.request == request)
        let journal = try RunJournal(dataFolder: folder.path(""))
        for intent in item.intents { journal.prepare(intent) }
        #expect(try journal.recordPreparedIntents(of: orders.map(\.grant.run)) == orders.count)
        #expect(try RunJournal(dataFolder: folder.path("")).entries.map(\.order) == orders)
        let text = String(decoding: try FileStore.read(folder.path("runs.journal")), as: UTF8.self)
        #expect(!text.contains("sesame") && !text.contains("c2VzYW1l"))
        withExtendedLifetime(folder) {}
    }

    @Test func `has all of its ends in the journal before the first is reported`() async throws {
        let folder = try TestFolder()
        let path = folder.path("")
        let journaledEnds = Mutex<[Int?]>([])
        let world = try RunFixture(
            folder: path,
            also: { _ in
                let entries = ifSuccessful { try RunJournal(dataFolder: path).entries }
                journaledEnds.withLock { $0.append(entries?.compactMap(\.report).count) }
            }
        )
        await concludeAll(in: world.manager)
        #expect(journaledEnds.withLock(\.self) == [4, 4, 4, 4])
        await world.manager.recorded(orders.dropFirst().map(\.grant.run))
        #expect(world.journal == [orders[0].grant.run.text])
        withExtendedLifetime(folder) {}
    }

    private func concludeAll(in manager: isolated RunManager) {
        let ending = RunEnding(Reasons.endings.exited(3))
        manager.batchingJournalWrites {
            for order in orders {
                manager.conclude(RunReport(order.grant, .failed, .code(3), ending), of: order)
            }
        }
    }
}
