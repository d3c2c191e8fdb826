// Which Pod a run stands for.

/// What the store keeps of a run's Pod, so that any node finds it whatever becomes of the job.
package struct PodReference: Equatable, Sendable {
    package let site: PodSite
    package let name: String
    /// The run that has taken the Pod over from this one.
    package var successor: RunID?
    /// When its node has left it.
    package var leftAt: Instant?

    package init(site: PodSite, name: String) {
        self.site = site
        self.name = name
    }

    /// Of the run that creates it; the name fits a host name.
    package init(site: PodSite, job: String, run: RunID) {
        let words = job.prefix(36).split { !$0.isLetter && !$0.isNumber }.map(String.init)
        self.init(site: site, name: (words + [run.text.lowercased()]).joined(separator: "-"))
    }
}

extension SessionID {
    /// Stands in a run that no node has.
    package static let nobody = Self(0)
}

extension RunRecord {
    /// Whether its work goes on when its node is lost.
    package var outlivesNode: Bool { state.isOpen && values.pod != nil }

    /// Whether its Pod waits for a node to take it over.
    package var isUnwatched: Bool { outlivesNode && session == .nobody }
}
