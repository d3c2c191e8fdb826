// Plans the edits that make an application's stored jobs match the definitions in its code.

internal import API
internal import Fields
internal import LockLease
internal import Manifests
internal import Vocabulary

/// The edits that result from one declaration: the list of jobs that an app's process sends.
struct CodePlan {
    typealias Outcome = DeclarationView.Outcome

    static let anchorField = ScheduleRules.name(of: \.bounds.anchor)

    let app: String
    /// Each job's last declared `spec`, and whether the code has `dropped` the job since.
    var jobs: [String: Value]
    /// The time at which the edits take effect.
    let moment: Instant
    let editor: Editor
    let caller: Caller
    var edits: [ObjectEdit] = []
    var results: [Outcome] = []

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

    /// Plans to create or update the jobs in `specs`, and to pause those that are no longer
    /// declared.
    ///
    /// `named` has the jobs that any process of the app still declares, which are not paused.
    mutating func planEdits(
        _ specs: [String: Value],
        sparing named: Set<String>
    ) async throws(Problem) {
        let names = Set(specs.keys).union(jobs.keys).sorted()
        var present: [String: StoredJob] = [:]
        for name in names {
            if let record = try await editor.current(caller.job(name)) {
                present[name] = (record, try Editor.decode(record))
            }
        }
        let appPause = Pause.Part.ofApp(app)
        for name in names where specs[name] != nil || !named.contains(name) {
            if let stored = present[name] {
                try await planChange(of: stored, to: specs[name])
            } else if let spec = specs[name] {
                guard jobs.updateValue(["spec": spec], forKey: name) != ["spec": spec]
                else {
                    results.append(Outcome(name, .unchanged, kept: ["deleted"]))
                    continue
                }
                var job = Job(spec: try await editor.spec(spec, tenant: caller.tenant))
                if present.values.contains(where: { $0.job.isHeld(by: appPause.owner) }) {
                    job.pause = Pause([appPause], since: moment)
                }
                edits.append(Editor.put(job, as: caller.job(name), expecting: .absent))
                results.append(Outcome(name, .create))
            } else {
                jobs[name] = nil
            }
        }
    }

    /// Plans to merge `spec` into an existing job, keeping users' changes, or to pause it if `nil`.
    private mutating func planChange(of stored: StoredJob, to spec: Value?) async throws(Problem) {
        let (record, job) = stored
        let name = record.key.name
        guard case .worker(let task) = job.spec.task, task.app == app else {
            if spec == nil { jobs[name] = jobs[name]?.with(["dropped": true]) }
            guard jobs[name] != nil else {
                throw Problems.apps.jobNotOwnedByApp(name, app)
            }
            return results.append(Outcome(name, .unchanged, kept: ["worker"]))
        }
        var changed = job
        if let spec {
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
                next: spec,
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
            jobs[name] = ["spec": spec]
            results.append(
                Outcome(name, changed == job ? .unchanged : .update, kept: merge.kept)
            )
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
