// Predicts which jobs of a chain a retry will run; pure.

internal import API
internal import LockLease
internal import Manifests
internal import Vocabulary

extension RetryPlanView {
    /// Predicts from the store's dry-run `outcome` and `steps`, each job's state for that time.
    init(
        _ outcome: FlowOutcome,
        at scheduledTime: Instant,
        in graph: JobGraph,
        _ steps: [String: FlowStep],
        now: Instant
    ) {
        self.init()
        self.scheduledTime = scheduledTime
        attempt = outcome.attempt
        shards = outcome.shards
        // The final state of each affected job, assuming that every run succeeds.
        var outcomes: [String: RunState] = [:]
        for name in graph.order {
            guard let job = graph.members[name]?.job else { continue }
            let needs = job.spec.isFollower ? job.spec.flow.after : [:]
            let isDownstream = needs.keys.contains {
                outcomes[$0] != nil && steps[$0]?.isStandalone != true
            }
            guard isDownstream || outcome.jobs.contains(name) else { continue }
            let isMet = needs.allSatisfy { before, wanted in
                // Assume success for a step that is in progress or no longer retained.
                let known = steps[before].flatMap { $0.isFinished ? $0.state : nil }
                return wanted.isMet(by: outcomes[before] ?? known ?? .succeeded)
            }
            // A directly started job ignores its pause if rerun, first in its chain or standalone.
            let ignoresPause =
                !isDownstream
                && (attempt != nil || needs.isEmpty || steps[name]?.isStandalone == true)
            outcomes[name] = .skipped  // This stands if either guard below fails.
            guard isMet || !isDownstream else { continue }
            guard ignoresPause || !job.isPaused(at: now) else {
                paused.append(name)
                continue
            }
            outcomes[name] = .succeeded
            if isDownstream { following.append(name) } else { jobs.append(name) }
        }
    }
}
