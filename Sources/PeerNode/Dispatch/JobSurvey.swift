// What a node looks up about the jobs of its open runs.

package import JobList
package import Vocabulary

/// A question of the ``SuccessorForecast``, which the shell fills in and hands back.
package struct JobSurvey: Sendable {
    /// The jobs that are asked about, each with the revision that the scheduler has.
    package let revisions: [UID: Revision]
    let askedAt: Instant
    /// Those jobs as they are now, and their ``upstream`` jobs.
    package var definitions: [UID: JobDefinition] = [:]
    /// Those of the ``upstream`` jobs that have an open run.
    package var running: Set<UID> = []

    /// The jobs that come earlier in the chains of the asked ones, as far as `definitions` tell.
    package var upstream: Set<UID> { upstream(of: Array(revisions.keys)) }

    func upstream(of jobs: [UID]) -> Set<UID> {
        var found: Set<UID> = []
        var rest = jobs
        while let uid = rest.popLast() {
            guard let job = definitions[uid], job.spec.isFollower else { continue }
            rest += job.links.after.values.filter { found.insert($0).inserted }
        }
        return found
    }
}
