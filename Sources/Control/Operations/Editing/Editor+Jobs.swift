// The checks that apply to every edit of a job, through any interface.

internal import Documents
internal import Gossip
internal import LockLease
internal import Manifests
internal import Vocabulary

extension Editor {
    /// Refuses edits that exceed the scope of a token that is restricted to an app.
    ///
    /// - Complexity: For such a caller, one read of the store for each job that `after` names.
    func checkApp(_ steps: [Replacement], of caller: Caller) async throws {
        guard let scope = AppScope(caller) else { return }
        var specs: [String: JobSpec] = [:]
        for (edit, former) in steps {
            try scope.requireOwn(edit.key, present: former?.jobSpec, isNew: former == nil)
            specs[edit.key.name] = edit.job?.spec
        }
        let created = steps.filter { $0.former == nil }.map(\.edit.key)
        try await requireNotForwarding(created, beside: scope.app)
        for (edit, former) in steps {
            guard let spec = edit.job?.spec else { continue }
            let old = former?.jobSpec
            let named = Set(spec.flow.after.keys).union(old?.flow.after.keys.sorted() ?? [])
            for name in named where specs[name] == nil {
                specs[name] = try await current(caller.job(name))?.jobSpec
            }
            try scope.requireAllowed(from: old, to: spec, of: edit.key.name, after: specs)
        }
    }

    /// Refuses to move a job out of an app while jobs declared by the app's code come after it.
    ///
    /// They would receive the results of a job outside the app, without having been granted them.
    ///
    /// - Complexity: For a job that leaves its app, one read of the store for each job after it.
    func checkHandovers(_ steps: [Replacement]) async throws {
        for (edit, former) in steps {
            let key = edit.key
            guard let spec = edit.job?.spec, let old = former?.salvagedJob,
                let app = old.spec.task.app,
                !old.links.followers.isEmpty, !AppScope(app: app).owns(key.name, spec)
            else { continue }
            let code = try await ledger.value(LedgerKind.workerCode.key(app, in: key.tenant))
            var followers: [String] = []
            for name in old.links.followers.keys.sorted() where code?["jobs"]?[name] != nil {
                let other = ObjectKey(tenant: key.tenant, kind: .job, name: name)
                let edited = steps.first { $0.edit.key == other }?.edit
                let follower = edited == nil ? try await current(other)?.jobSpec : edited?.job?.spec
                guard let follower, follower.task.app == app else { continue }
                if follower.flow.after[key.name] != nil { followers.append(name) }
            }
            guard let first = followers.first else { continue }
            throw Problems.edits.jobHasAppFollowers(key.name, app, followers, first)
        }
    }

    /// Refuses edits that use a feature which some member's release does not support.
    func checkReleases(_ steps: [Replacement]) async throws {
        for feature in GatedFeature.all { try feature.check(steps, in: fleet) }
        guard steps.contains(where: { $0.key.kind == .secret && $1 == nil }) else { return }
        let outdated = await fleet.remainingMembers(lacking: .storedSecrets)
        guard outdated.isEmpty else { throw Problems.edits.releaseLacksSecrets(outdated) }
    }

    /// The notes on the fields that `spec` changes in `present`, whichever way it has arrived.
    func notes(
        onSaving spec: JobSpec,
        over present: ObjectRecord?,
        isRestored: Bool = false
    ) async throws -> [Reason] {
        let former = present?.jobSpec
        var notes = spec.notes(replacing: former)
        // Earlier releases accepted a command with a `#!` line, so it is not refused.
        let outdated = fleet.lacking(.shebangs).map(\.text)
        if case .shell(let task) = spec.task, task.effective != task, !outdated.isEmpty {
            notes.append(Reasons.warnings.shebangNeedsRelease(outdated))
        }
        let forms = PayloadForms(editor: self)
        notes += try await forms.warnings(forSaving: spec, over: present, isRestored: isRestored)
        return notes
    }

    /// Strips the newer fields of pauses and past schedules while a member is too old to read them.
    ///
    /// Unlike other features they are not refused: a pause cannot wait for an upgrade to end.
    func inCompatibleForm(_ edits: [ObjectEdit]) -> [ObjectEdit] {
        guard !fleet.lacking(.pauseOwners).isEmpty else { return edits }
        return edits.map { edit in
            guard edit.key.kind == .job, let body = edit.body, let job = JSON.parseIfValid(body)
            else { return edit }
            return edit.mappingBody { _ in JSON.bytes(JobDocument.removingNewerFields(from: job)) }
        }
    }
}
