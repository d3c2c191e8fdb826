// Runs of a cluster's jobs, claimed and ended by the test itself.

import LockLease
import MemberAPI
import Operations
import TestSupport
import Testing
import Vocabulary

@testable import Master

/// A session that claims what a test wants to have run.
struct TestRuns {
    let cluster: MasterCluster
    let session: SessionID

    /// Opens the session; unless `boot` is this machine's boot id, its open runs count as lost.
    init(_ cluster: MasterCluster, boot: String = "b") async throws {
        self.cluster = cluster
        let node = NodeIdentity(name: NodeName("n9"), bootID: boot, processID: 1, address: "")
        // Only SQLite notices that an earlier session's process is gone, so close such sessions.
        for last in try await cluster.store.sessions()
        where last.node.name == node.name && last.isLive && !last.isGone {
            try await cluster.store.closeSession(last.id)
        }
        session = try await cluster.store.openSession(node, term: .seconds(600))
    }

    /// Claims the next `count` instants of `job`, a millisecond apart; what is granted is open.
    func start(_ job: Value, _ count: Int = 1) async throws -> [Grant] {
        let uid = UID(job["uid"]?.string ?? "")
        let from = try #require(try await cluster.store.cursors(of: [uid])[uid])
        let instants = (1...count).map { from.advanced(by: .milliseconds($0)) }
        // The store refuses future times, so wait for its clock, if it reports one.
        try await requireEventually {
            try await cluster.store.identify().clock.map { instants[count - 1] <= $0 } ?? true
        }
        var chance = SeededGenerator(seed: .random(in: 0...UInt64.max))
        let item = ClaimItem(
            job: uid,
            revision: try #require(Revision(job["rev"]?.string ?? "")),
            subject: .scheduledTimes(
                from: from,
                to: instants[count - 1],
                runs: instants.map {
                    PlannedRun(
                        scheduledTime: $0,
                        run: RunID.make(at: $0, using: &chance),
                        cause: .schedule
                    )
                },
                skips: []
            )
        )
        let request = RequestID(RunID.make(at: from, using: &chance).text)
        let outcomes = try await cluster.store.claim(session, id: request, items: [item])
        guard case .won(let grants)? = outcomes.first else {
            Issue.record("\(outcomes)")
            return []
        }
        return grants
    }

    /// Claims the starts that are due.
    func claimDue() async throws -> [Grant] {
        var items: [ClaimItem] = []
        var chance = SystemRandomNumberGenerator()
        let now = cluster.master.context.clock.now
        for pendingStart in try await cluster.store.dueStarts(perJob: 100) {
            let job = try await cluster.master.context.operations.editor.current(pendingStart.name)
            let subject = ClaimItem.Subject.pendingStart(
                pendingStart.id,
                run: .make(at: now, using: &chance)
            )
            let revision = try #require(job?.revision)
            items.append(ClaimItem(job: pendingStart.key.job, revision: revision, subject: subject))
        }
        return try await cluster.store.claim(session, id: .random, items: items).flatMap {
            outcome in
            if case .won(let grants) = outcome { grants } else { [Grant]() }
        }
    }

    func finish(_ grants: [Grant], as state: RunState) async throws {
        let ends = grants.map { grant in
            Completion(
                run: grant.run,
                fence: grant.fence,
                state: state,
                exit: .code(state == .succeeded ? 0 : 9),
                ending: .unexplained,
                retryDelay: .zero
            )
        }
        _ = try await cluster.store.finish(session, completions: ends)
    }
}
