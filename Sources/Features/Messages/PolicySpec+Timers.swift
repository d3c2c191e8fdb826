// What a policy asks for in vain where timers start the runs.

package import Vocabulary
internal import Fields

extension PolicySpec {
    /// The settings that have no effect on timers, as they are written.
    package var settingsWithoutTimers: [String] {
        // These come as one incident for all timers of a job.
        let merged: [Incident.Kind] = [.lost, .notStarted, .late, .noNode]
        let hearsMerged = kinds.contains { $0 == .timers || $0 == Incident.Kind.timers.impliedBy }
        var settings = kinds.filter { !$0.isTrouble || merged.contains($0) && !hearsMerged }.map {
            "when: \($0.rawValue)"
        }
        if hearsMerged, failuresInARow > 1 { settings.append(Self.name(of: \.failuresInARow)) }
        // The second of these is that of the first channel's policy, which nobody has chosen.
        if hearsMerged, ![Self.blank.lateBy, Incident.lateness].contains(lateBy) {
            settings.append(Self.name(of: \.lateBy))
        }
        return settings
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
