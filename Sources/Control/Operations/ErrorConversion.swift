// Turns the errors of the store and the replica into the API's problems.

internal import JobList
package import LockLease
internal import Manifests
package import Vocabulary

extension Error {
    /// This error as the API reports it; one of an unknown type is a 503.
    ///
    /// Services and routes let errors propagate, and the router converts them. Code that handles
    /// one kind of refusal uses this too, so that it sees what the caller would have seen.
    package var problem: Problem {
        switch self {
        case let problem as Problem: problem
        case let error as StoreError: Problem(error)
        case let error as ReplicaError: Problems.edits.listUnavailable(error.description)
        default: Problem(StoreError.unknown("\(self)"))
        }
    }
}

extension Problem {
    /// Creates the refusal that corresponds to a store error.
    package init(_ error: StoreError) {
        switch error {
        case .unavailable, .refused, .unknown, .sessionLost, .nodeNameInUse, .historyRegressed,
            .anotherStore,
            .corrupt, .incompatible:
            self = Problems.objects.storeUnavailable(error.description)
        case .ledgerChanged: self = .concurrentChange
        case .conflict(let conflict): self.init(conflict)
        case .tooLarge: self = Problems.objects.tooLargeForStore(error.description)
        case .compacted: self = Problems.objects.revisionCompacted(error.description)
        case .noSuchJob(let key):
            self = .noSuch("job", key.name)
        case .jobBusy(let run):
            self = Problems.objects.jobBusy(run)
        case .full: self = Problems.objects.storeFull(error.description)
        }
    }

    init(_ conflict: EditConflict) {
        let name = conflict.key.name
        let noun = conflict.key.kind.rawValue
        // Nodes have no `show` or `edit` command, so the hint suggests `list`.
        let isNode = conflict.key.kind == .node
        switch (conflict.expected, conflict.current) {
        case (.absent, _), (.renaming, _): self = Problems.objects.objectExists(noun, name, isNode)
        case (.version(let version), let current?) where !current.isDeleted:
            self = Problems.objects.changedMeanwhile(
                name,
                current.author,
                current.updatedAt,
                Int(version.rawValue),
                Int(current.version.rawValue),
                noun,
                isNode
            ).with(extra: [
                "current_version": .integer(current.version.rawValue),
                "current": ObjectDocument.value(of: current),
            ])
        case (.version, _), (.any, _): self = .noSuch(noun, name)
        }
    }
}
