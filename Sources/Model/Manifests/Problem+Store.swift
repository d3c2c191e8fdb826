// Conversion of store errors and edit conflicts to refusals, the errors that the API returns.

package import LockLease
package import Vocabulary

extension Problem {
    /// The refusal of a store write that was based on data that has changed concurrently.
    package static let concurrentChange = Problems.objects.concurrentChange()

    /// The refusal for a run that does not exist or belongs to another tenant.
    package static func noSuchRun(_ id: RunID) -> Self {
        .noSuch("run", id.text)
    }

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
