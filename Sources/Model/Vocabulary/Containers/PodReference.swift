// The reference from a run to its Pod.

/// The stored identity of a run's Pod, by which any node can find it even if the job changes.
package struct PodReference: Equatable, Sendable {
    package let site: PodSite
    package let name: String
    /// The run that has taken the Pod over from this one.
    package var successor: RunID?
    /// The time at which the run's node stopped watching the Pod.
    package var unwatchedSince: Instant?

    package init(site: PodSite, name: String) {
        self.site = site
        self.name = name
    }

    /// Names the Pod that `run` creates; the name is valid as a host name.
    package init(site: PodSite, job: String, run: RunID) {
        let room = PodSite.nameBytes - "-".count - RunID.length
        let words = job.prefix(room).split { !$0.isLetter && !$0.isNumber }.map(String.init)
        self.init(site: site, name: (words + [run.text.lowercased()]).joined(separator: "-"))
    }
}

extension SessionID {
    /// The session ID of a run that no node owns.
    package static let unowned = Self(0)
}

extension RunRecord {
    /// Whether the run's work continues when its node is lost.
    package var outlivesNode: Bool { state.isOpen && values.pod != nil }

    /// Whether the run's Pod is waiting for a node to take it over.
    package var isUnwatched: Bool { outlivesNode && session == .unowned }
}
