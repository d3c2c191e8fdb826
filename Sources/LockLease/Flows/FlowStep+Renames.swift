// Rewrites a downstream job's steps when an upstream job that they name is renamed.

package import Vocabulary

extension LeaseStore {
    /// Returns the writes that update upstream job names in the retained steps of `follower`.
    ///
    /// The commit fails if any of those steps has changed in the meantime.
    ///
    /// - Complexity: Two reads, O(retained steps).
    package func stepWrites(
        of follower: UID,
        after renames: JobRenames
    ) async throws(StoreError) -> [LedgerWrite] {
        let indexKey = StepIndex.key(follower)
        let stored = try await ledger(indexKey)
        var writes = [LedgerWrite.expect(indexKey, stored)]
        let index = decoded(stored, at: indexKey) { try StepIndex($0) }
        guard let index else { return writes }
        let keys = (index.finished + index.open).map { FlowStep.key(follower, $0) }
        let found = try await ledger(keys: keys)
        // etcd limits comparisons per commit. A change to an older step also changes the index.
        writes += keys.suffix(index.open.count + 1).map { .expect($0, found[$0]) }
        for key in keys {
            let step = decoded(found[key], at: key) { try FlowStep($0) }
            if let renamed = step?.applying(renames), renamed != step {
                writes.append(.put(key, renamed.bytes))
            }
        }
        return writes
    }
}

extension FlowStep {
    fileprivate func applying(_ renames: JobRenames) -> Self {
        var step = self
        step.upstreamStates = renames.rekeyed(upstreamStates)
        step.awaited = renames.rekeyed(awaited)
        step.outdated = Set(outdated.map { renames[$0] })
        let upstream = Set(upstreamStates.keys).union(renames.newNames.keys)
        for old in Set(inputs.keys).union(withheld.keys) {
            let new = renames.input(old, among: upstream)
            // A run that was claimed just before the rename still reads the old names.
            if phase != .begun {
                step.inputs[old] = nil
                step.withheld[old] = nil
            }
            step.inputs[new] = inputs[old]
            step.withheld[new] = withheld[old]
        }
        return step
    }
}
