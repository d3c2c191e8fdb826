internal import Manifests
internal import Vocabulary

/// Enforces the size limit of one commit as objects are added to it.
///
/// The first object always fits: whatever is stored can be paused, replaced and deleted.
struct CommitBudget {
    /// An object costs its record and its entry in the audit log, however short its body is.
    private var budget = ByteBudget(Limits.commitBytes, minimumPart: 256)
    private var isFirst = true

    /// Counts a new body of `bytes` together with the one that it replaces, which is kept too.
    ///
    /// - Returns: Whether it fits.
    mutating func spend(_ bytes: Int, replacing former: ObjectRecord?) -> Bool {
        defer { isFirst = false }
        return budget.spend(bytes + (former?.body.count ?? 0)) || isFirst
    }

    /// Counts a new body and the one that it replaces, and throws if they do not fit.
    mutating func add(_ bytes: Int, replacing former: ObjectRecord?) throws {
        guard spend(bytes, replacing: former) else {
            throw Problems.edits.editTooLarge(SizeText.format(budget.limit))
        }
    }
}
