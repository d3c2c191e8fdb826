// What a policy asks for in vain where timers start the runs.

package import Vocabulary

extension PolicySpec {
    /// The kinds that it names, and does not hear of for timers.
    package var kindsWithoutTimers: [Incident.Kind] {
        // These come as one incident for all timers of a job.
        let merged: [Incident.Kind] = [.lost, .notStarted, .late, .noNode]
        let hearsMerged = kinds.contains { $0 == .timers || $0 == Incident.Kind.timers.impliedBy }
        return kinds.filter { !$0.isTrouble || merged.contains($0) && !hearsMerged }
    }

    /// Whether the job `name` has timers, and is among those that it is for.
    package func coversTimers(of name: String, _ job: JobSpec) -> Bool {
        job.timers != nil
            && Policy("", self, created: .epoch).covers(
                job: name,
                owner: job.owner,
                labels: job.labels
            )
    }
}
