// Why the store did not change an object, as a refusal.

package import LockLease
package import Vocabulary

extension Problem {
    /// Others have changed what a write to the ledger was decided by.
    package static let overtaken = Self(
        .conflict,
        "Others are changing the same; nothing was changed.",
        hint: "the same again"
    )

    /// The refusal of a run that is not there, or is another tenant's.
    package static func noRun(_ id: RunID) -> Self {
        Self(.notFound, "There is no run \(id).", hint: "rota run list")
    }

    /// The refusal that a failure of the store amounts to.
    package init(_ error: StoreError) {
        switch error {
        case .unavailable, .unknown, .sessionLost, .nodeNameInUse, .historyRegressed, .anotherStore,
            .corrupt, .incompatible:
            self.init(.unavailable, error.description, hint: "rota status")
        case .ledgerChanged: self = .overtaken
        case .conflict(let conflict): self.init(conflict)
        case .tooLarge: self.init(.tooLarge, error.description)
        case .compacted: self.init(.revisionExpired, error.description)
        case .noSuchJob(let key):
            self.init(.notFound, "There is no job \(key.name).", hint: "rota job list")
        case .jobBusy(let run):
            self.init(
                .conflict,
                "Run \(run) is under way and the job forbids overlap.",
                hint: "rota run kill \(run), or wait for it: rota run logs -f \(run)"
            )
        case .full: self.init(.storageFull, error.description)
        }
    }

    init(_ conflict: EditConflict) {
        let name = conflict.key.name
        let noun = conflict.key.kind.rawValue
        // Nodes are only ever listed.
        let isNode = conflict.key.kind == .node
        switch conflict.expected {
        case .absent:
            self.init(
                .nameTaken,
                "There is a \(noun) \(name) already.",
                hint: isNode
                    ? "rota node list" : "rota \(noun) edit \(name), or choose another name"
            )
        case .version(let version):
            guard let current = conflict.current, !current.isDeleted else {
                self.init(.notFound, "There is no \(noun) \(name).", hint: "rota \(noun) list")
                return
            }
            self.init(
                .changed,
                """
                \(name) was changed by \(current.author) at \(current.updatedAt) \
                (version \(version) → \(current.version)).
                """,
                hint: "rota \(noun) \(isNode ? "list" : "show \(name)"), then repeat your change",
                extra: [
                    "current_version": .integer(current.version.rawValue),
                    "current": ObjectDocument.value(of: current),
                ]
            )
        case .any:
            self.init(.notFound, "There is no \(noun) \(name).", hint: "rota \(noun) list")
        }
    }
}
