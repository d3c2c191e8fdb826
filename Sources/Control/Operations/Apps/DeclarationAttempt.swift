internal import API
internal import Fields
internal import LockLease
internal import Manifests
internal import Vocabulary

/// One attempt to apply a declaration; it is repeated from the start after a concurrent change.
///
/// A declaration is the list of jobs that an app's code defines. Each worker process sends it
/// regularly, with its build (the code's version number). It is superseded while a newer build is
/// active. A job is contested if processes of the same build define it differently.
struct DeclarationAttempt {
    /// The most dry runs that one attempt spends on finding the jobs that a commit refuses.
    private static let dryRunLimit = 100
    /// How long after a declaration the nodes may not know its worker yet.
    static let startupTime = Duration.seconds(15)

    let service: AppService
    let caller: Caller
    /// Whether the app has just one live worker; this matters only if the sender gave no name.
    let isOnlyWorker: Bool
    /// Asks the nodes which of the app's workers are alive.
    let liveWorkers: @Sendable () async -> LiveWorkers
    /// How long processes may disagree before that is reported.
    let grace: Duration
    /// The declaration to apply, in which jobs are marked as refused as errors are found.
    var code: Declaration
    var state: AppState
    var dryRuns = 0

    var editor: Editor { service.editor }

    /// Applies the declaration, unless a newer build of the app is active.
    mutating func run(beside newestLiveBuild: Int) async throws -> DeclarationView {
        if state.isNew { try await service.ensureAppCapacity(in: caller.tenant) }
        let now = editor.clock.now
        let isRecent = state.changedAt.duration(to: now) < Self.startupTime
        // A build that was declared just now counts as active before the nodes know its workers.
        let activeBuild = max(newestLiveBuild, isRecent ? state.build : 0)
        if code.build >= activeBuild { try await renameJobs() }
        try await reviewFormerNames()
        try await usePresentNames()
        state.sets.adopt(Set(state.specs.keys), of: state.build, at: now)
        // A declaration is refused whole, superseded or applied. A round repeats only after `apply`
        // has refused at least one more job.
        while true {
            if let problem = code.totalRefusal {
                try await record(as: .refused, at: now)
                try await takeOverJobs(at: now)
                throw problem
            }
            guard code.build >= activeBuild else {
                try await record(as: .superseded, at: now)
                let changed = try await takeOverJobs(at: now)
                let results = code.specs.keys.map {
                    DeclarationView.Outcome($0, changed.contains($0) ? .update : .unchanged)
                }
                return modified(view(of: results, at: now)) { $0.supersededBy = activeBuild }
            }
            guard let results = try await apply(at: now) else { continue }
            try await takeOverJobs(at: now)
            return view(of: results, at: now)
        }
    }

    private func view(of results: [DeclarationView.Outcome], at now: Instant) -> DeclarationView {
        var view = DeclarationView(code.completing(results))
        view.repeatMilliseconds = state.log.repeatDelay(of: code, at: now).map {
            Int($0.milliseconds)
        }
        return view
    }

    /// Records a declaration that changes no job.
    private mutating func record(
        as outcome: AppDeclarationView.State,
        at now: Instant
    ) async throws {
        guard !state.isNew else { return }
        let hadReports = state.log.hasReports
        state.sets.recordSuperseded(code.names, at: now)
        state.log.enter(code, at: now)
        _ = state.log.settle(code, as: outcome, at: now)
        try await commit([], state, endsIncident: hadReports && !state.log.hasReports)
    }

    /// Commits the jobs that are not refused; returns `nil` if it has found more to refuse instead.
    private mutating func apply(at now: Instant) async throws -> [DeclarationPlan.Outcome]? {
        var next = state
        next.build = code.build
        next.sets.declare(code.names, of: code.build, at: now)
        next.log.enter(code, at: now)
        let present = state.specs
        let contested = await contestedJobs(among: present, in: &next, at: now)
        let kept = present.filter { contested[$0.key] != nil }
        var plan = await newPlan(for: state.jobs)
        try await plan.planEdits(code.specs.merging(kept) { $1 }, sparing: next.sets.names)
        let refusedBefore = code.refused.count
        for (job, problem) in plan.refusals { try code.refuse(job, problem) }
        guard code.refused.count == refusedBefore else { return nil }
        next.jobs = plan.jobs
        let specs = next.specs
        next.log.supersede(Set(present.keys.filter { present[$0] != specs[$0] }))
        let problem = next.log.settle(
            code,
            as: .applied,
            contested: contested,
            grace: grace,
            at: now
        )
        func hasReports(_ state: AppState) -> Bool {
            state.log.hasReports || !state.sets.contested(since: now - grace).isEmpty
        }
        let changesJobs = !plan.edits.isEmpty || next.jobs != state.jobs
        let endsReports = hasReports(state) && !hasReports(next)
        let isChanged = state.isNew || changesJobs || next.build != state.build || endsReports
        if isChanged { next.changedAt = editor.clock.now }
        do {
            try await commit(plan.edits, next, endsIncident: isChanged && !next.log.hasReports)
        } catch {
            // For a named process, a lasting error refuses only the jobs that cause it.
            guard code.process != nil, !error.problem.isTransient,
                try await refuseSome(of: plan.edits)
            else { throw error }
            return nil
        }
        state = next
        if let problem {
            let rejections = service.rejections
            rejections.recordRefusal(problem, from: .declaration, for: code.app, in: caller.tenant)
        }
        for (job, conflict) in contested {
            let fields = JobSpec.table.names.filter { kept[job]?[$0] != code.specs[job]?[$0] }
            code.warnings[job, default: []].append(
                Problems.apps.fieldsContested(fields.joined(separator: ", "), conflict.reason)
            )
        }
        return plan.results(keeping: kept, against: code.specs)
    }

    func newPlan(for jobs: [String: Value]) async -> DeclarationPlan {
        await DeclarationPlan(
            app: code.app,
            build: code.build,
            jobs: jobs,
            moment: editor.clock.timestamp(),
            editor: editor,
            caller: caller
        )
    }

    /// The jobs that must keep their `present` specs for another process, each with the reason.
    private func contestedJobs(
        among present: [String: Value],
        in next: inout AppState,
        at now: Instant
    ) async -> [String: Problem] {
        let present = code.build == state.build ? present : [:]
        let differing = Set(code.specs.filter { !present[$0].isNil(or: $1) }.keys)
        let needsLiveWorkers =
            !next.log.owners(of: differing, against: code, among: .unknown, at: now).isEmpty
            || next.log.records.contains { $0 != code.id && $1.isReported }
        // To limit the load, a process asks only if it is listed by name or has changed the log.
        let asks = needsLiveWorkers && (next.log.lists(code) || next.log != state.log)
        let live = asks ? await liveWorkers() : .unknown
        next.log.endReports(besides: code, among: live, at: now)
        var contested: [String: Problem] = [:]
        if code.process == nil {
            let kept = next.sets.specsToKeep(present, against: code.specs, at: now)
            if !isOnlyWorker {
                for job in kept.keys { contested[job] = Problems.apps.jobContested(job) }
            }
        }
        for (job, owner) in next.log.owners(of: differing, against: code, among: live, at: now) {
            contested[job] = Problems.apps.workersDisagree(job, owner, code.process)
        }
        return contested
    }

    /// Commits `edits` together with the app's `next` state.
    ///
    /// `endsIncident` also clears the count of refused declarations, on which alerts are based.
    func commit(_ edits: [ObjectEdit], _ next: AppState, endsIncident: Bool) async throws {
        let refusals = RefusedRequests.Source.declaration.key(of: code.app, in: caller.tenant)
        let writes = next.writes + (endsIncident ? [.remove(refusals)] : [])
        if !edits.isEmpty {
            _ = try await editor.change(edits, as: caller, .once, posting: writes)
        } else if !writes.isEmpty {
            try await editor.ledger.post(writes)
        }
    }

    /// Refuses the jobs whose `edits` fail in dry runs; returns whether it has found any.
    ///
    /// A group that fails is halved. Failed edits are tried again for as long as others pass, since
    /// a job may need the one that it runs after. Updates go first, since creations beyond a quota
    /// can use up the dry runs.
    private mutating func refuseSome(of edits: [ObjectEdit]) async throws -> Bool {
        var accepted: [ObjectEdit] = []
        var failures: [String: Problem] = [:]
        var pending = edits
        while !pending.isEmpty {
            let creations = pending.filter { $0.expecting == .absent }
            let updates = pending.filter { $0.expecting != .absent }
            var groups = [creations[...], updates[...]].filter { !$0.isEmpty }
            while let group = groups.popLast() {
                dryRuns += 1
                do {
                    _ = try await editor.change(accepted + group, as: caller, .dryRun)
                    accepted += group
                    for edit in group { failures[edit.key.name] = nil }
                } catch {
                    if error.problem.isTransient { throw error }
                    for edit in group { failures[edit.key.name] = error.problem }
                    guard group.count > 1, dryRuns < Self.dryRunLimit else { continue }
                    groups += [group.dropFirst(group.count / 2), group.prefix(group.count / 2)]
                }
            }
            guard failures.count < pending.count, dryRuns < Self.dryRunLimit else { break }
            pending.removeAll { failures[$0.key.name] == nil }
        }
        let count = code.refused.count
        for (name, problem) in failures where code.specs[name] != nil {
            try code.refuse(name, problem)
        }
        return code.refused.count > count
    }
}
