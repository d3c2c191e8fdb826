// The generic `add`, `edit`, `set` and `rm` commands, which never overwrite a concurrent edit.

internal import API
internal import CommandTable
internal import Manifests
internal import Vocabulary

extension ObjectNoun {
    func add(_ session: Session) async throws(Failure) {
        let new = try draft(session) { () throws(Failure) in try specOfEdits(session) }
        try await requireUnused(new.name, suggesting: .edit, session)
        let change = try await session.writer(kind, new.name).add(new.spec)
        session.report(title(new.name), "added", change)
    }

    /// Throws if the object `name` exists, and suggests changing it with `verb`.
    func requireUnused(
        _ name: String,
        suggesting verb: CommonVerb,
        _ session: Session
    ) async throws(Failure) {
        guard try await session.objectIfAny(kind, name) != nil else { return }
        let next = "rota \(word) \(verb.rawValue) \(name)"
        throw Failure(.conflict, "The \(word) \(name) already exists", next: next)
    }

    /// Returns the name and spec for `add`; without `-f`, `typed` builds the spec from arguments.
    func draft(
        _ session: Session,
        orAs typed: () throws(Failure) -> Value
    ) throws(Failure) -> (name: String, spec: Value) {
        var name = session.invocation.values(newName).first
        let spec: Value
        if let path = session.invocation.text(file) {
            let manifest = try manifest(at: path, session)
            name = name ?? manifest[.name]?.string
            // A copy that kept the original's `set` would be deleted by `apply --set --prune`.
            for key in [Manifest.Key.set, .pause, .renamedFrom] where manifest[key] != nil {
                session.warn(
                    """
                    The field \(key.rawValue) is ignored; to apply it, use rota apply -f \
                    \(path.sanitized).
                    """
                )
            }
            var attachments = AttachedFiles(manifest: path, files: session.system.files)
            let (written, failures) = attachments.resolve(manifest[.spec] ?? .null)
            if let first = failures.first { throw first }
            let edits = session.invocation.values(edits)
            let patch = try SpecPatch(of: self).make(edits, warn: session.warn)
            spec = patch == [:] ? written : written.patched(by: patch)
        } else {
            spec = try typed()
        }
        guard let name else {
            throw .usage("NAME is missing: the new \(word)'s name", next: exampleOf(.add))
        }
        try Self.validate(name: name)
        return (name, spec)
    }

    static func validate(name: String) throws(Failure) {
        guard ObjectKey.isValid(name: name) else {
            throw .usage(
                "\(name.quoted) is not a valid name. Use up to 127 characters from a-z 0-9 . _ / "
                    + "-, beginning with a letter or digit"
            )
        }
    }

    /// Opens the object's spec in the user's editor, and keeps the draft if it cannot be saved.
    func edit(_ session: Session) async throws(Failure) {
        let name = session.invocation.value(name)
        let object = try await session.object(kind, name)
        var draft =
            session.invocation.has(Self.fromSaved)
            ? try ObjectDraft(keptFor: name, of: kind, session)
            : try ObjectDraft(of: object.content, kind, named: name, session)
        try draft.mergeChanges(object.content)
        try openEditor(on: draft.path, session)
        // Merge again, in case the draft could not be parsed before it was edited.
        try draft.mergeChanges(object.content)
        let spec = try draft.spec()
        guard spec != object.spec else {
            session.printNote("\(title(name)) is unchanged")
            draft.remove()
            session.print(object.value, as: title(name)) { "" }
            return
        }
        try draft.checkResolved()
        do throws(Failure) {
            let change = try await session.writer(kind, name).replace(object, by: spec)
            draft.remove()
            session.report(title(name), "changed", change)
        } catch {
            let saved = "Your draft is saved in \(draft.path)."
            let why = error.why.map { "\($0) \(saved)" } ?? saved
            throw error.reworded(why: why, next: draft.resumeCommand)
        }
    }

    /// Applies the `KEY=VALUE` arguments to the spec of each selected object.
    func set(_ session: Session) async throws(Failure) {
        let arguments = session.invocation.values(name) + session.invocation.values(edits)
        // Edits begin at the first word with `=` that is not a selector, or else after one name.
        let firstEdit =
            arguments.firstIndex { $0.contains("=") && !$0.contains(/^!?(label|owner):/) } ?? 1
        let edits = Array(arguments[firstEdit...])
        guard !edits.isEmpty else {
            throw .usage("KEY=VALUE is missing: \(self.edits.summary)", next: exampleOf(.set))
        }
        let patching = SpecPatch(of: self)
        let patch = try patching.make(edits, warn: session.warn)
        var names = Array(arguments[..<firstEdit])
        // The command table declares only the first word as a name, so normalize the others here.
        for index in names.indices.dropFirst() {
            names[index] = try await session.bareName(names[index], of: .object(kind))
        }
        let objects = try await objects(calledBy: names, session)
        var targets: [String: (object: Object, patch: Value)] = [:]
        for (name, object) in objects {
            let own = kind == .job ? session.resolvingTimes(in: patch, of: object.spec) : patch
            targets[name] = (object, patching.completing(own, by: edits, of: object.spec))
        }
        let batch = ObjectBatch(noun: self, names: objects.map(\.name), session: session)
        try await self.patch(batch, targets, typed: patch)
        for (name, object) in objects where kind == .job {
            let applied = targets[name]?.patch ?? patch
            session.warnOfDisplayZone(in: applied, of: object.spec, named: name)
        }
    }

    /// Applies each target's patch, which equals `typed` unless it was adapted to the object.
    private func patch(
        _ batch: ObjectBatch,
        _ targets: [String: (object: Object, patch: Value)],
        typed: Value
    ) async throws(Failure) {
        let session = batch.session
        var previews: [Value] = []
        func check(_ name: String) async throws(Failure) {
            guard let (object, patch) = targets[name] else { return }
            previews.append(try await session.writer(kind, name).check(object, with: patch))
        }
        // Machine output shows each changed object, so dry runs collect the documents first.
        if batch.names.count > 1, !session.settings.format.isForPeople {
            try await batch.checkAll(by: check)
        }
        let committed = try await batch.commit { item in
            item.patch = targets[item.name]?.patch
            // Without a version, the master applies the patch on top of any concurrent edit.
            if item.patch != typed { item.version = targets[item.name]?.object.head.version }
        }
        var report = ChangeReport(of: batch.names.count, session)
        defer { report.finish() }
        if let committed {
            for preview in previews {
                let document = await batch.document(after: preview)
                report.add("", object: document, as: title(preview.text("name")))
            }
            return printDifference(committed, targets.mapValues(\.object), session)
        }
        // No single commit was possible. Each change may raise the versions of the later objects.
        try await batch.oneByOne(checking: check) { name throws(Failure) in
            guard let (former, patch) = targets[name] else { return }
            let object =
                name == batch.names.first ? former : try await refreshed(name, former, session)
            let change = try await session.writer(kind, name).patch(object, with: patch)
            report.add(title(name), "changed", change)
            session.printWarnings(
                in: change.response.value,
                about: title(name),
                besides: object.value
            )
        }
    }

    private func printDifference(
        _ change: Changed<AppliedView>,
        _ seen: [String: Object],
        _ session: Session
    ) {
        var applied = change.response.content
        if session.settings.describesWork {
            session.printPlan(applied)
            session.report("\(applied.changed.count) changed", change, as: [])
        }
        for (index, result) in applied.results.enumerated() where kind == .job {
            guard let set = seen[result.name]?.head.applySet else { continue }
            applied.results[index].warnings.append(Reasons.warnings.setMayUndo(set).text)
        }
        applied.printWarnings(session)
    }

    /// Returns `seen` at its present version, if only an edit of a related object has raised that.
    private func refreshed(
        _ name: String,
        _ seen: Object,
        _ session: Session
    ) async throws(Failure) -> Object {
        let now = try await session.object(kind, name)
        return now.head.uid == seen.head.uid && now.spec == seen.spec ? now : seen
    }

    func remove(_ session: Session) async throws(Failure) {
        let objects = try await objects(calledBy: session.invocation.values(names), session)
        try session.confirm("Delete \(titles(objects.map(\.name)))")
        try await delete(objects, session)
    }

    /// Deletes all of `objects` or none; `used` names those that an earlier one of them uses.
    ///
    /// Call this only after confirmation: an older master may delete even in a dry run.
    func delete(
        _ objects: [(name: String, object: Object)],
        used: Set<String> = [],
        _ session: Session
    ) async throws(Failure) {
        let seen = Dictionary(uniqueKeysWithValues: objects)
        let batch = ObjectBatch(noun: self, names: objects.map(\.name), session: session)
        var report = ChangeReport(of: objects.count, session)
        defer { report.finish() }
        let committed = try await batch.commit {
            ($0.version, $0.deletes) = (seen[$0.name]?.head.version, true)
        }
        if let committed {
            for name in batch.names {
                var deleted = DeletedView(name: name)
                deleted.revision = committed.response.revision
                let change = Changed(response: Encoded(deleted), revision: committed.revision)
                report.add(title(name), "deleted", change)
            }
            return
        }
        let endpoints = Endpoints.objects(of: kind)
        try await batch.oneByOne { name throws(Failure) in
            // The dry run of a used object would fail until its users are deleted.
            guard let object = seen[name], !used.contains(name) else { return }
            let dryRun = endpoints.delete(name, query: DryRunQuery(isDryRun: true))
            _ = try await session.api.change(dryRun, ifVersion: object.head.version)
        } changing: { name throws(Failure) in
            guard let former = seen[name] else { return }
            let object = used.contains(name) ? try await refreshed(name, former, session) : former
            let deletion = endpoints.delete(name)
            let change = try await session.api.change(deletion, ifVersion: object.head.version)
            report.add(title(name), "deleted", change)
        }
    }

    func exampleOf(_ verb: CommonVerb) -> String? {
        RotaTable.table.command(at: [word, verb.rawValue])?.examples.first?.line
    }

    private func specOfEdits(_ session: Session) throws(Failure) -> Value {
        let edits = session.invocation.values(edits)
        guard !edits.isEmpty else {
            throw .usage(
                "the \(word)'s fields are missing. Give KEY=VALUE or -f FILE",
                next: exampleOf(.add)
            )
        }
        return Value.null.patched(by: try SpecPatch(of: self).make(edits, warn: session.warn))
    }

    private func manifest(at path: String, _ session: Session) throws(Failure) -> Value {
        let manifests = try Wire.manifests(session.system.input(path), from: path)
        let next = "rota apply -f \(path)"
        guard manifests.count == 1, let manifest = manifests.first else {
            let what = "\(path) contains \(manifests.count) manifests; \(word) add takes one"
            throw Failure(what, next: next)
        }
        if let other = manifest[.kind]?.string, other != word {
            throw Failure("\(path) describes a \(other.sanitized), not a \(word)", next: next)
        }
        try Wire.checkNames(in: manifest, from: path, next: "rota apply --check -f \(path)")
        return manifest
    }

    private func openEditor(on path: String, _ session: Session) throws(Failure) {
        let system = session.system
        let editor = system.variable("VISUAL") ?? system.variable("EDITOR") ?? "sensible-editor"
        let code = try Failure.wrapping {
            // The variable may hold options: `code --wait`.
            try system.terminal.run("\(editor) \"$1\"", arguments: [path])
        }
        guard code == 0 else {
            throw Failure(
                "The editor exited with code \(code)",
                why: "\(editor.sanitized) was started to edit \(path).",
                next: "EDITOR=vi rota \(word) edit …"
            )
        }
    }
}
