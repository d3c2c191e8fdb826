// Jobs that an application's code declares.

package import API
internal import CronEval
internal import Documents
internal import Fields
internal import LockLease
internal import Manifests
package import Vocabulary

/// Manages the jobs that applications declare in their code.
package struct AppService: OperationService {
    package let editor: Editor
    let rejections: RejectionService

    /// Updates the jobs of `app` to match its code in one commit, keeping changes made by users.
    ///
    /// Only the highest build counts, among those that are alive or have declared in the last 15 s.
    /// Jobs that other processes of the app declare are left alone; see `DeclaredSets`.
    /// `isOnlyWorker` means that the app has one live worker, so its specs cannot conflict.
    ///
    /// - Throws: If a manifest is invalid or exceeds `AppScope`, or a name is not the app's.
    /// - Complexity: One read of the store for each job and each `after`, and at most one commit.
    package func declare(
        _ items: [Value],
        of app: String,
        build: Int,
        newestLiveBuild: Int,
        isOnlyWorker: Bool = false,
        timings: Timings = Timings(),
        as caller: Caller
    ) async throws(Problem) -> DeclarationView {
        try caller.requireWorkerAccess(of: app)
        if caller.role != .worker { try caller.require(.editJob) }
        // Code has a worker's rights, whatever token it has been given.
        let worker = caller.asWorker(of: app)
        do throws(Problem) {
            let (specs, warnings) = try await specs(of: items, app, as: worker)
            let code = Code(app: app, build: build, specs: specs, isOnlyWorker: isOnlyWorker)
            var view = try await Ledger.retrying {
                try await commit(code, beside: newestLiveBuild, timings, as: worker)
            }
            for (index, result) in view.results.enumerated() {
                let found = warnings[result.name] ?? []
                view.results[index].codedWarnings = found
                view.results[index].warnings = found.map(\.text)
            }
            return view
        } catch {
            rejections.recordRefusal(error, from: .declaration, for: app, in: caller.tenant)
            throw error
        }
    }

    /// What one process has declared.
    private struct Code {
        let app: String
        let build: Int
        let specs: [String: Value]
        let isOnlyWorker: Bool
    }

    /// Makes one attempt to apply a declaration to the app's jobs, and to store what was declared.
    ///
    /// If a newer build of the app is active, the jobs stay unchanged.
    private func commit(
        _ code: Code,
        beside newestLiveBuild: Int,
        _ timings: Timings,
        as caller: Caller
    ) async throws(Problem) -> DeclarationView {
        let (app, build, specs) = (code.app, code.build, code.specs)
        let key = LedgerKind.workerCode.key(app, in: caller.tenant)
        // A separate key, since the sets change every minute and 0.2.0 nodes would drop them.
        let setsKey = LedgerKind.workerSets.key(app, in: caller.tenant)
        let found = try await ledger.values([key, setsKey])
        if found.isEmpty { try await ensureAppCapacity(in: caller.tenant) }
        let former = found[key]
        let formerBuild = former?.count("build") ?? 0
        let jobs = former?["jobs"]?.object ?? [:]
        let now = clock.now
        var sets = DeclaredSets(found[setsKey])
        let undropped = jobs.filter { $0.value["dropped"] == nil }
        sets.adopt(Set(undropped.keys), of: formerBuild, at: now)
        let isRecent = (former?["at"]?.instant ?? .epoch).duration(to: now) < .seconds(15)
        let greatest = max(newestLiveBuild, isRecent ? formerBuild : 0)
        guard build >= greatest else {
            sets.recordSuperseded(Set(specs.keys), at: now)
            try await post(sets, over: found[setsKey], at: setsKey)
            let results = specs.keys.sorted().map { DeclarationView.Outcome($0, .unchanged) }
            return DeclarationView(results, supersededBy: greatest)
        }
        let cutoff = now - timings.contestedJob
        let wasContested = !sets.contested(since: cutoff).isEmpty
        sets.declare(Set(specs.keys), of: build, at: now)
        let present = build == formerBuild ? undropped.compactMapValues { $0["spec"] } : [:]
        let defended = sets.specsToKeep(present, against: specs, at: now)
        let kept = code.isOnlyWorker ? [:] : defended
        let contested = sets.contested(since: cutoff)
        let moment = await clock.timestamp()
        var plan = CodePlan(app: app, jobs: jobs, moment: moment, editor: editor, caller: caller)
        try await plan.planEdits(specs.merging(kept) { $1 }, sparing: sets.names)
        let next: Value = ["build": .of(build), "at": .of(clock.now), "jobs": .object(plan.jobs)]
        let isChanged = former?["jobs"] != next["jobs"] || former?["build"] != next["build"]
        let writes =
            LedgerWrite.replace(key, former, by: next)
            + LedgerWrite.replace(setsKey, found[setsKey], by: sets.value)
            + [.remove(RefusedRequests.Source.declaration.key(of: app, in: caller.tenant))]
        if !plan.edits.isEmpty {
            do throws(Problem) {
                _ = try await editor.change(plan.edits, as: caller, .once, posting: writes)
            } catch  where error.isEditConflict { throw .concurrentChange }
        } else if isChanged || wasContested && contested.isEmpty {
            try await ledger.post(writes)
        } else {
            try await post(sets, over: found[setsKey], at: setsKey)
        }
        // Report the conflict only to users, since a worker stops if its declaration is refused.
        if let job = contested.intersection(kept.keys).min() {
            let conflict = Problems.apps.jobContested(job)
            rejections.recordRefusal(conflict, from: .declaration, for: app, in: caller.tenant)
        }
        return DeclarationView(plan.results(keeping: kept, against: specs))
    }

    /// Stores `sets` if they differ from `old`; fails if the stored value is no longer `old`.
    private func post(_ sets: DeclaredSets, over old: Value?, at key: String) async throws(Problem)
    {
        if sets != DeclaredSets(old) { try await ledger.replace(key, old, by: sets.value) }
    }

    private func notesOnSchedule(of declared: JobSpec) -> [Reason] {
        let spec = modified(declared) { $0.chooseAnchor(replacing: nil) }
        // The warnings are the same whichever seed hashes the `H` fields.
        let schedule = editor.zones.schedule(spec.schedule, zone: spec.timeZone, seed: "0")
        return schedule?.within(spec.rules.bounds).notes ?? []
    }

    /// The validated specs by name, in their stored form, and their warnings.
    private func specs(
        of items: [Value],
        _ app: String,
        as caller: Caller
    ) async throws(Problem) -> (specs: [String: Value], warnings: [String: [Reason]]) {
        let tenant = caller.tenant
        guard items.count <= Limits.declaredJobs,
            JSON.bytes(.array(items)).count <= Limits.declaredBytes
        else {
            throw Problems.apps.tooMuchDeclared(Limits.declaredJobs, Limits.declaredBytes >> 10)
        }
        let defaults = try await editor.tenant(tenant)
        var specs: [String: Value] = [:]
        var warnings: [String: [Reason]] = [:]
        for (index, item) in items.enumerated() {
            let (name, pointer, written) = (
                item.text("name"), "#/items/\(index)", item["spec"] ?? [:]
            )
            try item.rejectUnknownMembers(["kind", "name", "spec"], at: pointer)
            try ObjectName.check(name, at: pointer + "/name")
            let implied: Value = ["worker": ["app": .string(app), "handler": .string(name)]]
            let value = implied.patched(by: written)
            guard item["kind"] ?? "job" == "job" else {
                throw Problems.apps.codeDeclaresOnlyJobs(name)
            }
            // The commit is checked anyway; this avoids "shell and worker: write one of the two".
            let fields = JobSpec.table.names.filter { value[$0] != nil }
            try AppScope(caller)?.requireListed(fields, of: name)
            let completed = defaults.completing(value, replacing: nil)
            var spec = try await editor.spec(completed, tenant: tenant, at: pointer + "/spec")
            // Unless the code sets it, the time that intervals count from is chosen later.
            if written[CodePlan.anchorField] == nil { spec.rules.bounds.anchor = nil }
            if case .worker(var task) = spec.task {
                // Restore the payload, whose nulls the merge has dropped.
                task.payload = written["worker"]?["payload"] ?? .null
                spec.task = .worker(task)
            }
            warnings[name] =
                spec.warnings + spec.ignoredFields(besides: defaults.defaults)
                + notesOnSchedule(of: spec)
            guard specs.updateValue(JobDocument.encodeSpec(spec), forKey: name) == nil else {
                throw Problems.apps.declaredTwice(name)
            }
        }
        return (specs, warnings)
    }
}
