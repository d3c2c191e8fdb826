package import JobList
package import Vocabulary

/// A lookup of running jobs and their chains, used to predict when a conflicting run could start.
package struct JobSurvey: Sendable {
    /// The queried jobs, each with the revision that the scheduler has.
    package let revisions: [UID: Revision]
    let requestedAt: Instant
    /// The current definitions of the queried, ``upstream`` and ``downstream`` jobs.
    package var definitions: [UID: JobDefinition] = [:]
    /// The ``upstream`` jobs that have an open run.
    package var running: Set<UID> = []

    /// The jobs that precede the queried ones in their chains, according to `definitions`.
    package var upstream: Set<UID> { upstream(of: Array(revisions.keys)) }

    func upstream(of jobs: [UID]) -> Set<UID> {
        reachable(from: jobs) { $0.spec.isFollower ? Array($0.links.after.values) : [] }
    }

    /// The jobs that directly or indirectly wait for the queried ones, according to `definitions`.
    var downstream: Set<UID> { downstream(of: Array(revisions.keys)) }

    /// Whether a job that waits for `job` would start if its run were lost with this node.
    func isFollowedAfterLoss(_ job: UID) -> Bool {
        let later = downstream(of: [job])
        return later.contains { uid in
            guard let follower = definitions[uid] else { return true }
            return follower.spec.flow.after.contains { name, end in
                guard let before = follower.links.after[name] else { return false }
                if before == job { return end.isMet(by: .lost) }
                // A job further down starts if it accepts that the job before it was skipped.
                return later.contains(before) && end.isMet(by: .skipped)
            }
        }
    }

    private func downstream(of jobs: [UID]) -> Set<UID> {
        reachable(from: jobs) { Array($0.links.followers.values) }
    }

    private func reachable(from jobs: [UID], by links: (JobDefinition) -> [UID]) -> Set<UID> {
        var found: Set<UID> = []
        var rest = jobs
        while let uid = rest.popLast() {
            rest += definitions[uid].map(links)?.filter { found.insert($0).inserted } ?? []
        }
        return found
    }
}
