// How a job's definition and secrets changed between two of its runs.

package import API
internal import Fields
internal import Manifests
package import Vocabulary

extension JobService {
    /// The differences in the spec and the stored secrets of two runs of one job.
    ///
    /// A version that is no longer retained has a `nil` number, and `edits` is then empty.
    /// Secrets are omitted for an app's token, which may not list them.
    ///
    /// - Complexity: At most one pass over the retained versions, and one read for each secret.
    package func definitionChanges(
        from old: RunRecord,
        to new: RunRecord,
        as caller: Caller
    ) async throws -> RunDiffView {
        var history = VersionsBetween(old: old.revision, new: new.revision)
        let current = try await editor.current(new.name)
        // Former versions are not needed if both runs used the current one.
        if old.revision != new.revision || current?.revision != new.revision {
            try await editor.formerVersions(of: new.key.job).forEach { history.add($0) }
        }
        if let current, current.uid == new.key.job {
            history.add(ObjectDocument.value(of: current))
        }
        var view = history.difference
        guard caller.app == nil else { return view }
        let earlier = min(old.claimedAt, new.claimedAt)
        for name in history.after?.spec?.read().secrets.storedNames ?? [] {
            let key = Reference(.secret, name).key(in: new.name.tenant)
            guard let record = try await editor.current(key),
                let changedAt = EncryptedValues(of: record).writtenAt, changedAt > earlier
            else { continue }
            var secret = RunDiffView.Secret()
            secret.name = name
            secret.version = record.version.rawValue
            secret.at = changedAt
            secret.isAfterBoth = changedAt > max(old.claimedAt, new.claimedAt)
            view.secrets.append(secret)
        }
        return view
    }
}

/// Collects a job's versions at two revisions, and the edits of its spec between them.
private struct VersionsBetween {
    let old: Revision
    let new: Revision
    var before: JobVersionView?
    var after: JobVersionView?
    var edits: [RunDiffView.Edit] = []
    var lastSpec: Value?

    /// Adds the next stored version, from oldest to newest.
    mutating func add(_ document: Value) {
        let version = JobVersionView(lenient: document)
        let head = version.head
        if head.revision == old { before = version }
        if head.revision == new { after = version }
        guard let spec = version.spec?.value else { return }
        let isBetween = min(old, new) < head.revision && head.revision <= max(old, new)
        if isBetween, let lastSpec, lastSpec != spec {
            var edit = RunDiffView.Edit()
            edit.version = head.version
            edit.author = head.author
            edit.at = head.updated
            edits.append(edit)
        }
        lastSpec = spec
    }

    /// Empty if both revisions are known to have the same spec.
    var difference: RunDiffView {
        var view = RunDiffView()
        guard old != new else { return view }
        if let former = before?.spec, let latter = after?.spec {
            guard former != latter else { return view }
            view.edits = SpecDiff.summary(from: former.value, to: latter.value)
        }
        var change = RunDiffView.Change()
        change.kind = OpenEnum(.version)
        change.before = before?.head.version.description
        change.after = after?.head.version.description
        view.changes = [change]
        view.editHistory = edits
        return view
    }
}
