internal import API
internal import Fields
internal import Gossip
internal import LockLease
internal import Manifests
internal import Vocabulary

/// The edits that make an app's stored jobs match one declaration.
struct DeclarationPlan {
    typealias Outcome = DeclarationView.Outcome

    static let anchorField = ScheduleRules.name(of: \.bounds.anchor)

    let app: String
    let build: Int
    /// Each job's last declared `spec`, and whether the code has `dropped` the job since.
    var jobs: [String: Value]
    /// The time at which the edits take effect.
    let moment: Instant
    let editor: Editor
    let caller: Caller
    var edits: [ObjectEdit] = []
    var results: [Outcome] = []
    /// The jobs that cannot be changed as declared, in the order of their names.
    var refusals: [(job: String, problem: Problem)] = []

    /// Returns `results`, with the declared fields that were not applied added to each `kept` list.
    ///
    /// When workers declare a job differently, its earlier spec stays in force. `kept` has those
    /// earlier specs by job name, and `declared` has the specs that this worker sent.
    func results(keeping kept: [String: Value], against declared: [String: Value]) -> [Outcome] {
        results.map { result in
            guard let old = kept[result.name], let new = declared[result.name] else {
                return result
            }
            let fields = JobSpec.table.names.filter { old[$0] != new[$0] }
            return modified(result) { $0.kept = Set($0.kept + fields).sorted() }
        }
    }

    /// Plans to create or update the jobs in `specs`, and to pause those no longer declared.
    ///
    /// `named` has the jobs that any process of the app still declares, which are not paused.
    mutating func planEdits(_ specs: [String: Value], sparing named: Set<String>) async throws {
        let names = Set(specs.keys).union(jobs.keys).sorted()
        var present: [String: StoredJob] = [:]
        var unreadable: [String: Problem] = [:]
        for name in names {
            guard let record = try await editor.current(caller.job(name)) else { continue }
            do { present[name] = (record, try Editor.decode(record)) } catch {
                unreadable[name] = error.problem
            }
        }
        let isAppPaused = present.values.contains { $0.job.isHeld(by: Pause.Part.ofApp(app).owner) }
        // Nodes before 0.4.0 would take an automatic `worker.build` for a change of the code.
        let build = editor.fleet.lacking(.renames).isEmpty ? self.build : 0
        for name in names where specs[name] != nil || !named.contains(name) {
            let former = jobs[name].map(DeclaredSpec.init(entry:))
            let spec = specs[name].map { DeclaredSpec($0, of: build, replacing: former) }
            do {
                if let problem = unreadable[name] { throw problem }
                if let stored = present[name] {
                    try await planChange(of: stored, to: spec)
                } else if let spec {
                    try await planCreation(of: name, spec, isPaused: isAppPaused)
                } else {
                    jobs[name] = nil  // The job is neither stored nor declared, so forget it.
                }
            } catch {
                if error.problem.isTransient { throw error }
                refusals.append((name, error.problem))
            }
        }
    }

    /// Plans to create a job, unless a user has deleted it and its declaration has not changed.
    private mutating func planCreation(
        of name: String,
        _ declared: DeclaredSpec,
        isPaused: Bool
    ) async throws {
        if let former = jobs.updateValue(declared.entry, forKey: name), former["dropped"] == nil,
            DeclaredSpec(entry: former).spec == declared.spec
        {
            return results.append(Outcome(name, .unchanged, kept: ["deleted"]))
        }
        var job = Job(spec: try await editor.spec(declared.effective, tenant: caller.tenant))
        if isPaused { job.pause = Pause([.ofApp(app)], since: moment) }
        edits.append(Editor.put(job, as: caller.job(name), expecting: .absent))
        results.append(Outcome(name, .create))
    }

    /// Plans to merge `spec` into an existing job, keeping users' changes, or to pause it if `nil`.
    private mutating func planChange(of stored: StoredJob, to spec: DeclaredSpec?) async throws {
        let (record, job) = stored
        let name = record.key.name
        // A job that is not this app's is left alone; if the app never declared it, it is refused.
        guard case .worker(let task) = job.spec.task, task.app == app else {
            if spec == nil { jobs[name] = jobs[name]?.with(["dropped": true]) }
            guard jobs[name] != nil else {
                throw Problems.apps.jobNotOwnedByApp(name, app)
            }
            return results.append(Outcome(name, .unchanged, kept: ["worker"]))
        }
        var changed = job
        if let spec {
            // Users may have linked the job to jobs of other apps; the merge keeps those links.
            let flow = job.spec.flow
            var others: [String: JobSpec] = [:]
            for other in flow.after.keys {
                others[other] = try await editor.current(caller.job(other))?.jobSpec
            }
            let scope = AppScope(caller)
            let foreign = Set(scope?.foreignJobs(before: job.spec, among: others) ?? [])
            var present = job.spec
            // Rota chose the anchor (where intervals count from), so it is not a user's change.
            if jobs[name]?["spec"]?[Self.anchorField] == nil {
                present.rules.bounds.anchor = nil
            }
            var merge = SpecMerge(
                former: jobs[name]?["spec"] ?? [:],
                next: spec.effective,
                present: JobDocument.encodeSpec(present),
                granted: foreign
            )
            merge.keepGranted(
                after: flow.after.filter { foreign.contains($0.key) },
                pool: scope?.foreignPool(of: job.spec),
                priority: flow.priority
            )
            let merged = try await editor.spec(merge.spec, replacing: record, tenant: caller.tenant)
            if merged != job.spec { changed = job.edited(with: merged, at: moment) }
            changed = changed.setting(.undeclared(by: app), to: false, at: moment)
            jobs[name] = spec.entry
            results.append(Outcome(name, changed == job ? .unchanged : .update, kept: merge.kept))
        } else if jobs[name]?["dropped"] == nil {
            changed = job.setting(.undeclared(by: app), to: true, at: moment)
            jobs[name] = jobs[name]?.with(["dropped": true])
            results.append(Outcome(name, .pause))
        }
        if changed != job {
            edits.append(Editor.put(changed, over: record))
        }
    }
}
