// Finds alert policy settings that do not apply to timers.

package import Vocabulary
internal import Fields

extension PolicySpec {
    /// The settings that have no effect on timers, spelled as in a manifest.
    package var settingsWithoutTimers: [String] {
        // These kinds are merged into one incident for all timers of a job.
        let merged: [Incident.Kind] = [.lost, .notStarted, .late, .noNode]
        let coversMerged = kinds.contains { $0 == .timers || $0 == Incident.Kind.timers.impliedBy }
        let ignored = kinds.filter { !$0.needsAction || (merged.contains($0) && !coversMerged) }
        var settings = ignored.map { "when: \($0.rawValue)" }
        if coversMerged, failuresInARow > 1 { settings.append(Self.name(of: \.failuresInARow)) }
        // `Incident.lateThreshold` comes from the default policy, so no user chose it.
        if coversMerged, ![Self.blank.lateBy, Incident.lateThreshold].contains(lateBy) {
            settings.append(Self.name(of: \.lateBy))
        }
        return settings
    }

    /// Whether the job `name` has timers and matches this policy's selectors.
    package func coversTimers(of name: String, _ job: JobSpec) -> Bool {
        job.timers != nil && selector.matches(.init(name, job))
    }
}
