// What a retry will run, said beforehand; pure.

internal import LockLease
internal import Manifests
package import Vocabulary

/// The jobs that a retry of one instant starts, and those that follow if all goes well.
package struct RetryPlan: Equatable, Sendable {
    package let instant: Instant
    /// Those that start at once.
    package private(set) var jobs: [String] = []
    /// In the order of the chain.
    package private(set) var following: [String] = []
    /// Those that would run, and are passed over since they are paused.
    package private(set) var paused: [String] = []
    /// Of a single job: which attempt it is, and how many parts run if not all do.
    package let attempt: Int?
    package let parts: Int?

    init(
        _ outcome: FlowOutcome,
        at instant: Instant,
        in graph: JobGraph,
        _ steps: [String: FlowStep],
        now: Instant
    ) {
        self.instant = instant
        attempt = outcome.attempt
        parts = outcome.parts
        // How each job that is touched will end, if every run succeeds.
        var ends: [String: RunState] = [:]
        for name in graph.order {
            guard let job = graph.members[name]?.job else { continue }
            let needs = job.spec.isFollower ? job.spec.flow.after : [:]
            let isBehind = needs.keys.contains { ends[$0] != nil && steps[$0]?.isAlone != true }
            guard isBehind || outcome.jobs.contains(name) else { continue }
            let isMet = needs.allSatisfy { before, wanted in
                // One that is under way or no longer kept may have gone well.
                let known = steps[before].flatMap { $0.isOver ? $0.state : nil }
                return wanted.isMet(by: ends[before] ?? known ?? .succeeded)
            }
            let passesPause =
                !isBehind && (attempt != nil || needs.isEmpty || steps[name]?.isAlone == true)
            ends[name] = .skipped
            guard isMet || !isBehind else { continue }
            guard passesPause || !graph.isPaused(name, at: now) else {
                paused.append(name)
                continue
            }
            ends[name] = .succeeded
            if isBehind { following.append(name) } else { jobs.append(name) }
        }
    }
}

extension JobGraph {
    fileprivate func isPaused(_ name: String, at now: Instant) -> Bool {
        members[name]?.job.isPaused(at: now) == true
    }
}
