// What the store has recorded of runs, as facts for incidents.

internal import JobList
internal import LockLease
internal import Messages
internal import Operations
internal import Platform
internal import Vocabulary

extension Shift {
    /// Takes in the next events; answers whether there were any.
    mutating func readEvents() async throws -> Bool {
        let now = SystemClock.wall
        guard !alerts.rules.policies.isEmpty || !alerts.incidents.isEmpty else {
            place.position = nil
            return false
        }
        guard let position = place.position,
            let batches = try await host.store.events(after: position, limit: 500)
        else {
            try await bridgeGap()
            return true
        }
        if batches.contains(where: { $0.events.contains(where: \.isTrouble) }) {
            try await refreshRules()
        }
        // No more than fit into one commit.
        for batch in batches where alerts.changed.count < 300 {
            for event in batch.events {
                let job = event.isTrouble ? await host.replica.spec(of: event.job) : nil
                switch event {
                case .claimed(let run): alerts.started(run)
                case .ended(let run): alerts.ended(run, of: job)
                case .skipped(_, let name, let range):
                    alerts.skipped(range, of: name, job, at: batch.at)
                }
            }
            place.position = batch.position
            place.readUntil = batch.at
        }
        if batches.isEmpty { place.readUntil = now }
        return !batches.isEmpty
    }

    /// Where events were not read in time, how each job stands now has to do.
    private mutating func bridgeGap() async throws {
        let head = try await host.store.eventHead()
        for topic in alerts.open.keys where [.failed, .lost].contains(topic.kind) {
            guard
                let job = try await host.replica.record(
                    ObjectKey(tenant: topic.tenant, kind: .job, name: topic.subject)
                )?.uid,
                let last = try await host.store.recentRuns(of: [job], count: 1).runs[job]?.first(
                    where: \.state.wentWell
                )
            else { continue }
            alerts.ended(last, of: nil)
            if alerts.changed.count >= 300 { return }
        }
        for (tenant, policies) in alerts.rules.policies {
            let start = max(place.readUntil, policies.map(\.created).min() ?? .epoch)
            for run in try await host.store.lastFailures(in: tenant)
            where run.finishedAt ?? .epoch >= start {
                alerts.ended(run, of: await host.replica.spec(of: run.key.job))
                // The next call goes on with the rest.
                if alerts.changed.count >= 300 { return }
            }
        }
        place.position = head
    }
}

extension RunEvent {
    fileprivate var isTrouble: Bool {
        switch self {
        case .claimed: false
        case .ended(let run): RunState.troubles.contains(run.state)
        case .skipped: true
        }
    }
}
