// What every edit of a job is held to, whichever way it comes.

internal import LockLease
internal import Manifests
internal import Vocabulary

extension Editor {
    /// Refuses what `caller` may not write because his token is held to an app.
    ///
    /// - Complexity: For such a caller, one read of the store for each job that `after` names.
    func checkApp(_ steps: [Replacement], of caller: Caller) async throws(Problem) {
        guard let scope = AppScope(caller) else { return }
        var specs: [String: JobSpec] = [:]
        for (edit, former) in steps {
            try scope.demandOwn(edit.key, present: former?.jobSpec, isNew: former == nil)
            specs[edit.key.name] = edit.job?.spec
        }
        for (edit, former) in steps {
            guard let spec = edit.job?.spec else { continue }
            let old = former?.jobSpec
            let named = Set(spec.flow.after.keys).union(old?.flow.after.keys.sorted() ?? [])
            for name in named where specs[name] == nil {
                specs[name] = try await current(caller.job(name))?.jobSpec
            }
            try scope.demandAllowed(
                from: old,
                to: spec,
                of: edit.key.name,
                after: specs
            )
        }
    }

    /// Refuses to give a job a `{{json.NAME}}` while a member is there that could not fill it.
    func checkJSONNames(_ steps: [Replacement]) throws(Problem) {
        let outdated = fleet.ignoringJSONNames.map(\.text).joined(separator: ", ")
        guard !outdated.isEmpty else { return }
        for (edit, former) in steps
        where edit.job?.spec.hasJSONNames == true && former?.jobSpec?.hasJSONNames != true {
            throw Problem(
                .conflict,
                "\(edit.key.name) has {{json.…}}, which the release of \(outdated) cannot fill.",
                hint: "Update \(outdated) first"
            )
        }
    }
}

extension ObjectRecord {
    /// What can be read of its spec; `nil` if it is no job.
    var jobSpec: JobSpec? { key.kind == .job ? JobDocument.salvage(body)?.job.spec : nil }
}
