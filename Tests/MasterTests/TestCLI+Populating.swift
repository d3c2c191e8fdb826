// A cluster with one thing of every noun.

import CommandTable
import Documents
import LockLease
import Manifests
import MemberAPI
import Membership
import Messages
import Operations
import RotaCLI
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import Master

extension TestCLI {
    /// Does `work` where there is something of every noun, and the job `hello` has failed once.
    static func populated(_ work: (TestCLI) async throws -> Void) async throws {
        try await with { cli in
            let node = try await cli.cluster.openMember("north")
            await node.join()
            await #expect(throws: Never.self) {
                try await cli.populate()
                try await work(cli)
            }
            await node.gossip.leave()
        }
    }

    /// Has `count` further runs of `job` claimed, and answers their ids, the oldest first.
    @discardableResult
    func makeRuns(_ count: Int, of job: String, ending state: RunState?) async throws -> [String] {
        let runs = try await TestRuns(cluster)
        let grants = try await runs.start(done("job show \(job) -o json").document, count)
        if let state { try await runs.finish(grants, as: state) }
        return grants.map(\.run.text)
    }

    /// Opens an incident as the notifier does, of which channel `ops` has been told.
    @discardableResult
    func openIncident(_ kind: Incident.Kind, of job: String, since: Instant) async throws -> String
    {
        let incident = Incident(.init(kind, job, in: "default"), since: since, reason: "exit 9")
        let told: Value = ["channel": "ops", "to": "ada", "policy": "ops", "at": .of(since)]
        let bytes = JSON.bytes(incident.value.with(["told": [told]]))
        try await Ledger(cluster.store).post([.put(MessageKeys.incidents + incident.id, bytes)])
        return incident.id
    }

    private func populate() async throws {
        // Create one object of each kind with the first example of its `add` or `set` command.
        for kind in ManifestKind.allCases {
            let making = ["add", "set"].compactMap {
                RotaTable.table.command(at: [kind.rawValue, $0])
            }
            let line = try #require(making.first?.examples.first?.line, "\(kind)")
            // This input replaces any redirection from a file, which is cut from the example.
            state.withLock { $0.input = Array("a value".utf8) }
            await done(String(line.trimmingPrefix("rota ").prefix { $0 != "<" }))
        }
        // The example of `job add` has created `hello`. The remaining nouns are not manifests.
        try await makeRuns(1, of: "hello", ending: .failed)
        try await openIncident(.failed, of: "hello", since: cluster.master.context.clock.now)
        let admin = Caller(name: "li", tenant: "default", role: .admin)
        try await cluster.master.context.operations.apps.setDrained(true, host: "web3", as: admin)
        for line in [
            "job add yearly --schedule @yearly --shell true",
            "job backfill yearly --from 2020-01-01 --to 2020-06-01 --yes",
            "window add yearly --from 48h --for 1h",
            "message send ops Hello", "silence add 'etl/*'", "tenant set shop",
            "user add grace --role reader", "token add pipeline",
            "context add acme --url http://127.0.0.1:\(cluster.master.port)",
        ] {
            await done(line)
        }
        try await requireEventually { try await self.cluster.snapshot(of: "north") != nil }
    }
}
