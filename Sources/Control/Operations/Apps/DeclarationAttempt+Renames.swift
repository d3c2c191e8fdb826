// Renames a job when an app's code gives it a new name and lists the old one under `formerly`. Here
// `code` is the list of jobs that a worker has sent (its declaration), and `state` is what is
// stored about the app.

internal import Fields
internal import Manifests
package import Vocabulary

extension DeclarationAttempt {
    /// Renames each job that exists only under a former name, in a commit of its own.
    ///
    /// The job keeps its spec, so it is valid even if the rest of the declaration never applies.
    mutating func renameJobs() async throws {
        // Only another build or a new declaration may undo a rename. Otherwise two processes that
        // list each other's name would rename the job back and forth.
        let mayRenameBack = code.build != state.build || state.log.records[code.id] == nil
        for (name, formerNames) in code.formerNames.sorted(by: { $0.key < $1.key })
        where code.specs[name] != nil && (mayRenameBack || state.newNames[name] == nil) {
            for former in formerNames {
                guard let record = try await editor.current(caller.job(former)) else { continue }
                guard try await editor.current(caller.job(name)) == nil else { break }
                do { try await rename(record, to: name) } catch {
                    try code.refuse(name, error.problem)
                    break
                }
            }
        }
    }

    /// Warns of alert policies and jobs that still use a former name.
    ///
    /// If jobs exist under both names and the old one takes timers but has no
    /// schedule or `after`, it stays declared so that its timers still run. Every declaration
    /// repeats these checks, since an outdated manifest may take a new name out of a policy.
    mutating func reviewFormerNames() async throws {
        guard !code.formerNames.isEmpty else { return }
        let policies = try await service.renames.policies(in: caller.tenant)
        for (name, formerNames) in code.formerNames where code.specs[name] != nil {
            for former in formerNames {
                guard let spec = try await editor.current(caller.job(former))?.jobSpec else {
                    // No job has the former name, so only policies can still need a warning.
                    let left = policies.filter {
                        !PolicyCoverage($0, body: $1.body)
                            .namesLost(by: JobRenames([former: name])).isEmpty
                    }
                    let known = code.warnings[name] ?? []
                    let found = left.keys.sorted().map { Problems.renames.leavesPolicy($0, name) }
                    code.warnings[name] = known + found.filter { !known.contains($0) }
                    continue
                }
                guard try await editor.current(caller.job(name)) != nil else { continue }
                code.warnings[name]?.append(Problems.apps.formerJobStays(former))
                // With a schedule or `after`, the same work would run under both names.
                guard spec.timers != nil, spec.flow.after.isEmpty,
                    JobDocument.encodeSpec(spec)["schedule"] == nil
                else { continue }
                code.specs[former] = state.jobs[former].map { DeclaredSpec(entry: $0).spec }
            }
        }
    }

    /// Commits one rename, with the matching changes to other jobs, policies and the app's state.
    private mutating func rename(_ record: ObjectRecord, to name: String) async throws {
        let old = record.key.name
        guard case .worker(let task)? = record.jobSpec?.task, task.app == code.app else {
            throw Problems.apps.jobNotOwnedByApp(old, code.app)
        }
        let scope = AppScope(app: code.app)
        guard state.jobs[old] != nil, scope.mayCreate(old) else {
            throw Problems.apps.formerJobNotFromCode(old, code.app)
        }
        try scope.requireOwn(caller.job(name), present: nil, isNew: true)
        try await editor.requireNotForwarding([caller.job(name)], beside: code.app)
        // Policies and downstream jobs get the new name even if they are not the app's.
        let author = modified(caller) { $0.app = nil }
        var steps = [ManifestStep(.job, name, .update)]
        try steps[0].rename(record, to: caller.job(name))
        try await service.renames.completeRenames(in: &steps, as: author)
        let renames = JobRenames([old: name])
        var next = state
        next.jobs = renames.rekeyed(state.jobs)
        for (job, entry) in next.jobs {
            next.jobs[job] = entry.with(["spec": try adapt(entry["spec"] ?? [:], to: renames)])
        }
        next.sets.rename(renames)
        next.log.rename(renames)
        // Earlier former names follow the rename, except `name` itself and those of dropped jobs.
        for (former, new) in state.newNames { next.newNames[former]?.name = renames[new.name] }
        next.newNames = next.newNames.filter { $0 != name && next.jobs[$1.name] != nil }
        // Of the job's former names that the code no longer lists, keep only a limited number.
        let listed = code.formerNames[name] ?? []
        let unlisted = next.newNames.filter { $1.name == name && !listed.contains($0) }.keys
            .sorted()
        for former in unlisted.dropFirst(AppService.formerNameLimit) { next.newNames[former] = nil }
        next.newNames[old] = AppState.NewName(name: name, build: code.build)
        let edits = steps.compactMap(\.edit)
        _ = try await editor.change(edits, as: author, .once, posting: next.writes)
        let stored = try await AppState(of: AppName(code.app, in: caller.tenant), in: editor.ledger)
        guard stored.build == state.build else { throw Problem.concurrentChange }
        state = stored
        // After a rename by code, webhooks and timer requests may still use the former name.
        let inapplicableWarning = Problems.renames.addressChanges.code
        code.warnings[name]? += steps.flatMap(\.warnings).filter { $0.code != inapplicableWarning }
    }

    /// Replaces former job names in the declaration, as code from before a rename sends them.
    ///
    /// A name is left alone if a job has it again, if the code declares both names, or if its
    /// build is later than the one that renamed the job.
    mutating func usePresentNames() async throws {
        var names = Set(code.specs.keys).union(code.refused.keys)
        let followed = Set(code.specs.values.flatMap { SpecMerge.outcomes(in: $0["after"]).keys })
        var newNames: [String: String] = [:]
        let renamed = state.newNames.filter { code.build <= $1.build }.mapValues(\.name)
        for (old, new) in renamed.sorted(by: { $0.key < $1.key }) {
            // The code declares the old name without the new one, or has it only in an `after`.
            let usesOldName = names.contains(old) ? !names.contains(new) : followed.contains(old)
            guard usesOldName else { continue }
            guard try await editor.current(caller.job(old)) == nil else { continue }
            newNames[old] = new
            guard names.contains(old) else { continue }
            names.insert(new)
            code.sentNames[new] = old
            code.warnings[old]?.append(Problems.renames.doneAlready(old, new))
        }
        guard !newNames.isEmpty else { return }
        let renames = JobRenames(newNames)
        code.specs = renames.rekeyed(code.specs)
        code.refused = renames.rekeyed(code.refused)
        code.warnings = renames.rekeyed(code.warnings)
        for (name, spec) in code.specs { code.specs[name] = try adapt(spec, to: renames) }
    }

    /// Puts the new names into `after` and the templates of a spec in its stored form.
    private func adapt(_ stored: Value, to renames: JobRenames) throws -> Value {
        guard SpecMerge.outcomes(in: stored["after"]).keys.contains(where: { renames[$0] != $0 })
        else { return stored }
        let old: JobSpec
        do { old = try JobDocument.decodeSpec(stored, zones: editor.zones) } catch {
            throw Problem(error)
        }
        let new = modified(old) { $0.flow.after = renames.rekeyed(old.flow.after) }
        return renames.rewritingTemplates(in: JobDocument.encodeSpec(new), of: old)
    }
}

extension Editor {
    /// The names of apps, each with its stored map from former job names to new ones.
    typealias CodeRenames = [(name: String, value: Value)]

    /// Reads the job `key`, or else the job that had this name until its app's code renamed it.
    ///
    /// Only the renames of `app` count; if that is `nil`, those of all apps of the tenant do.
    package func record(_ key: ObjectKey, orRenamedBy app: String?) async throws -> ObjectRecord {
        if let record = try await current(key) { return record }
        if let renamed = try await job(formerly: key, of: app) { return renamed }
        // For a missing job, `record` throws the error that suggests a similar name.
        return try await record(key)
    }

    /// The job that was named `key` until the code of `app`, or of any app, renamed it.
    package func job(formerly key: ObjectKey, of app: String?) async throws -> ObjectRecord? {
        let renames = try await codeRenames(in: key.tenant, of: app)
        return try await Self.job(formerly: key, among: renames) { try await current($0) }
    }

    /// Throws if one of `keys`, which share a tenant, forwards to a job of an app other than `app`.
    func requireNotForwarding(_ keys: [ObjectKey], beside app: String) async throws {
        guard let tenant = keys.first?.tenant else { return }
        let others = try await codeRenames(in: tenant, of: nil).filter { $0.name != app }
        for key in keys {
            let job = try await Self.job(formerly: key, among: others) { try await current($0) }
            guard job != nil else { continue }
            throw Problems.apps.notOwnedByApp(key.kind.rawValue, key.name, app, app.lowercased())
        }
    }

    /// Reads the renames by the code of `app`, or of all apps.
    func codeRenames(in tenant: String, of app: String?) async throws -> CodeRenames {
        let prefix = LedgerKind.workerRenames.key(in: tenant)
        guard let app else { return try await ledger.values(under: prefix) }
        return [(app, try await ledger.value(prefix + app) ?? .null)]
    }

    /// The job that one of `renames` has renamed from `key`, if its app still runs it.
    static func job(
        formerly key: ObjectKey,
        among renames: CodeRenames,
        read: (ObjectKey) async throws -> ObjectRecord?
    ) async throws -> ObjectRecord? {
        for (app, newNames) in renames {
            guard let entry = newNames[key.name] else { continue }
            let name = AppState.NewName(lenient: entry).name
            let job = try await read(ObjectKey(tenant: key.tenant, kind: .job, name: name))
            if let job, job.jobSpec?.task.app == app { return job }
        }
        return nil
    }
}
