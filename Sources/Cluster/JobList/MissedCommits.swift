// Decides whether a lagging replica should catch up from a snapshot.

package import Vocabulary

/// The commits that a member's copy of the job list has yet to apply.
package struct MissedCommits {
    /// Below this estimated number of changes, replay is preferred so watchers keep their position.
    package static let snapshotThreshold = 100_000
    private static let samples: UInt64 = 3
    /// A high estimate of the changes per commit, used to rule out short backlogs without reading.
    private static let largeCommit = 2_500

    private let current: Revision
    private let commits: UInt64
    private let threshold: Int

    package init(
        from current: Revision,
        to head: Revision,
        threshold: Int = Self.snapshotThreshold
    ) {
        self.current = current
        commits =
            current.epoch == head.epoch && current < head ? head.sequence - current.sequence : 0
        self.threshold = threshold
    }

    /// Whether a snapshot is cheaper than replaying the missed commits.
    ///
    /// Uses the median size of a few commits, so that one import does not skew the estimate. `read`
    /// returns the commit after a revision, and is not called for a short backlog.
    package func prefersSnapshot<Failure>(
        of list: any ReplicatedList,
        read: (Revision) async throws(Failure) -> ChangeBatch?
    ) async throws(Failure) -> Bool {
        guard commits >= Self.samples, reaches(threshold, at: Self.largeCommit) else {
            return false
        }
        var sizes: [Int] = []
        for sample in 0..<Self.samples {
            let sequence = current.sequence + commits / (Self.samples + 1) * (sample + 1)
            sizes.append(
                try await read(Revision(epoch: current.epoch, sequence: sequence))?.records.count
                    ?? 0
            )
        }
        // A change costs about three times what a row of a snapshot does.
        return reaches(max(threshold, await list.count / 3), at: sizes.sorted()[sizes.count / 2])
    }

    /// Whether the missed commits total at least `changes`, if each has `size` changes.
    private func reaches(_ changes: Int, at size: Int) -> Bool {
        size > 0 && commits >= changes / size
    }
}
