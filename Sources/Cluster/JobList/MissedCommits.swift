// Whether a copy that is behind is better off with the whole list.

package import Vocabulary

/// The commits that a copy lacks.
package struct MissedCommits {
    /// Below so many changes, by estimate, it matters more that watchers keep their place.
    package static let leastForSnapshot = 100_000
    private static let samples: UInt64 = 3
    private static let largeCommit = 2_500

    private let have: Revision
    private let commits: UInt64
    private let least: Int

    package init(
        from have: Revision,
        to head: Revision,

        least: Int = Self.leastForSnapshot
    ) {
        self.have = have
        commits = have.epoch == head.epoch && have < head ? head.sequence - have.sequence : 0
        self.least = least
    }

    /// Judges by the median of a few commits, so that one import does not count for all.
    ///
    /// `read` answers the commit after a revision; of a short backlog none is read.
    package func callsForSnapshot<Failure>(
        of list: any ReplicatedList,
        read: (Revision) async throws(Failure) -> ChangeBatch?
    ) async throws(Failure) -> Bool {
        guard commits >= Self.samples, reaches(least, at: Self.largeCommit) else { return false }
        var sizes: [Int] = []
        for sample in 0..<Self.samples {
            let sequence = have.sequence + commits / (Self.samples + 1) * (sample + 1)
            sizes.append(
                try await read(Revision(epoch: have.epoch, sequence: sequence))?.records.count ?? 0
            )
        }
        // A change costs about three times what a row of a snapshot does.
        return reaches(max(least, await list.count / 3), at: sizes.sorted()[sizes.count / 2])
    }

    /// Whether there are so many `changes`, if each commit has `size`.
    private func reaches(_ changes: Int, at size: Int) -> Bool {
        size > 0 && commits >= changes / size
    }
}
