package import API
internal import LockLease
internal import Manifests
internal import Messages
package import Vocabulary

/// Manages maintenance windows, and catches up on the starts that they held back.
package struct WindowService: OperationService {
    package let editor: Editor

    /// The most jobs that one commit releases from a window.
    private static let releasesPerCommit = 500

    /// The windows of `tenant` that are not over, earliest first, with only the jobs in `filter`.
    package func list(
        in tenant: String,
        within filter: AppFilter = .all
    ) async throws -> [MaintenanceWindow] {
        var found: [MaintenanceWindow] = []
        for window in try await editor.windows(in: tenant) {
            if filter.covers(window.selector) {
                found.append(window)
            } else if let part = try await part(of: window, within: filter) {
                found.append(part)
            }
        }
        return found
    }

    /// `window` as if it had been planned for its jobs in `filter` alone; `nil` if it has none.
    private func part(
        of window: MaintenanceWindow,
        within filter: AppFilter
    ) async throws -> MaintenanceWindow? {
        var part = window
        part.plan.jobs = try await jobNames(of: window).filter(filter.admits)
        // These describe the whole window, so they are reset; the starts are recounted below.
        (part.starts, part.catchUpFailure) = (0, nil)
        part.pendingJobs = window.pendingJobs?.filter(filter.admits)
        for name in part.plan.jobs {
            let key = ObjectKey(tenant: window.tenant, kind: .job, name: name)
            guard let record = try await editor.replica.object(key) else { continue }
            let timeline = try await editor.timeline(of: record, try Editor.decode(record))
            // The window's own pause is in the timeline by now.
            part.starts += window.countStarts(in: timeline, evenIfPaused: true)
        }
        return part.plan.jobs.isEmpty ? nil : part
    }

    /// Plans a window's pauses and silences in one commit; a repeat returns the same window.
    ///
    /// - Throws: If the request is invalid, a name matches no job, or the jobs exceed one commit.
    /// - Complexity: O(jobs of the tenant).
    package func add(
        _ request: WindowRequest,
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws -> WindowView {
        try caller.require(.pauseJob)
        try caller.requireWholeTenant()
        if request.catchesUp { try caller.require(.backfillJob) }
        if request.silencesAlerts { try caller.require(.silenceIncidents) }
        var window = MaintenanceWindow()
        if case .change(let id) = intent { window.id = shortID(of: id.text) }
        window.tenant = caller.tenant
        window.author = caller.name
        window.plan = request
        window.plan.reason = request.reason.sanitized
        let present = try await list(in: caller.tenant)
        if let same = present.first(where: { $0.id == window.id }) {
            return same.view(at: clock.now)
        }
        try TenantLimit.windows.requireCapacity(beside: present.count, in: caller.tenant)
        do {
            return try await editor.retryingConflicts(.anything) {
                try await Ledger.retrying { try await commit(window, as: caller, intent) }
            }
        } catch {
            throw error.problem.kind == .tooLarge ? Problems.windows.tooLarge() : error
        }
    }

    /// Ends the pauses and silences of a window, and no others.
    ///
    /// A window that has begun still does its planned catch-up, unless `givingUp` is set. It stays
    /// listed until everything is done, so after a failure a second call finishes the work.
    package func endWindow(
        _ id: String,
        givingUp: Bool = false,
        as caller: Caller
    ) async throws -> WindowView {
        try caller.require(.resumeJob)
        try caller.requireWholeTenant()
        guard var window = try await list(in: caller.tenant).first(where: { $0.id == id }) else {
            throw Problem.noSuch("window", id.shownAsID)
        }
        // A window that has already ended only awaits its catch-up, so it is left as it is.
        guard givingUp || clock.now < window.plan.until else { return window.view(at: clock.now) }
        for names in try await jobNames(of: window).slices(ofAtMost: Self.releasesPerCommit) {
            try await release(names, from: window, as: caller)
        }
        let now = clock.now
        let ends = window.silences.map { LedgerWrite.remove(Silence.key($0)) }
        // The window stays stored only if it has begun and its catch-up is still to be done.
        window.plan.catchesUp = window.plan.catchesUp && !givingUp && window.span.lowerBound <= now
        window.plan.until = min(window.plan.until, now)
        window.silences = []
        let rest = window.plan.catchesUp ? window.write : .remove(window.key)
        try await ledger.post(audit("window.delete", id, by: caller) + ends + [rest])
        return window.view(at: now)
    }

    /// The names of the jobs that `window` covers: those recorded in it, or else those it matches.
    func jobNames(of window: MaintenanceWindow) async throws -> [String] {
        let selector = window.selectedJobs == nil ? window.selector : JobSelector(["*"])
        return try await editor.candidates(for: [selector], in: window.tenant)
            .filter { window.selectedJobs?.contains($0.name) ?? selector.matches($0) }.map(\.name)
    }

    /// Validates the window and, unless it is a dry run, stores it with its pauses and silences.
    private func commit(
        _ wanted: MaintenanceWindow,
        as caller: Caller,
        _ intent: Intent
    ) async throws -> WindowView {
        var window = wanted
        let records = try await jobs(toPauseBy: &window)
        let moment = await clock.timestamp()
        window.plan.from = try beginning(of: window.plan, at: moment)
        var warnings: [Reason] = []
        var edits: [ObjectEdit] = []
        for record in records {
            let job = try Editor.decode(record)
            let starts =
                job.isPing
                ? 0 : window.countStarts(in: try await editor.timeline(of: record, job))
            if window.plan.catchesUp { try await checkCanCatchUp(of: starts, record, caller) }
            warnings += try await effects(of: window, onChainOf: record, job, caller)
            window.starts += starts
            let paused = try job.admitting(window.pause, as: record.key.name, at: moment)
            edits.append(Editor.put(paused, over: record))
        }
        let silences = try await silences(for: window)
        if intent != .dryRun {
            window.silences = silences.map(\.id)
            let diff = SpecDiff.lines(from: [:], to: window.plan.value)
            let entry = audit("window.create", window.id, by: caller, diff: diff)
            let writes = entry + silences.flatMap(\.writes) + [window.write]
            _ = try await editor.change(edits, as: caller, intent, posting: writes)
            if !silences.isEmpty { await fleet.announceMessage() }
        }
        var view = window.view(at: clock.now)
        var seen: Set<String> = []
        view.warnings = warnings.filter { seen.insert($0.text).inserted }
        view.paused = records.map(\.key.name)
        return view
    }

    private func beginning(of plan: WindowRequest, at moment: Instant) throws -> Instant {
        let start = max(plan.from ?? moment, moment + .milliseconds(1))
        guard start < plan.until else {
            throw Problem.field("until", Problems.starts.plannedPauseNeedsEnd(start))
        }
        guard start.duration(to: plan.until) <= .seconds(MaintenanceWindow.dayLimit * 86_400) else {
            throw Problem.field("until", Problems.windows.tooLong(MaintenanceWindow.dayLimit))
        }
        try editor.requirePlannable(start, for: plan.jobs.joined(separator: ", "))
        return start
    }

    /// Loads the jobs that `window` matches, holding at most one commit's worth in memory.
    private func jobs(toPauseBy window: inout MaintenanceWindow) async throws -> [ObjectRecord] {
        guard (1...MaintenanceWindow.nameLimit).contains(window.plan.jobs.count) else {
            throw Problem.field("jobs", Problems.windows.namesWrong(MaintenanceWindow.nameLimit))
        }
        let selector = window.selector
        try editor.requireSupport(for: selector, of: window.id)
        let jobs = try await editor.candidates(for: [selector], in: window.tenant)
        let names = Set(jobs.filter(selector.matches).map(\.name))
        let unmatchedTerm = selector.idleTerms(among: jobs).first?.description
        if unmatchedTerm != nil || names.isEmpty {
            let text = unmatchedTerm ?? window.plan.jobs.joined(separator: " ")
            throw Problems.windows.nameUnmatched(text.truncated(to: 200).sanitized)
        }
        if !selector.isByName { window.selectedJobs = names }
        var records: [ObjectRecord] = []
        var budget = CommitBudget()
        var fits = true
        try await editor.replica.forEach(.job, in: window.tenant) { record in
            guard fits, names.contains(record.key.name) else { return }
            fits = budget.spend(record.body.count, replacing: record)
            records.append(record)
        }
        guard fits else { throw Problems.windows.tooLarge() }
        return records
    }

    private func silences(for window: MaintenanceWindow) async throws -> [Silence] {
        guard window.plan.silencesAlerts else { return [] }
        // Earlier releases read only one term in a silence, but an exclusion needs the others.
        let terms = Set(window.plan.jobs).sorted()
        let subjects = window.selector.excluded.isEmpty ? terms : [terms.joined(separator: ",")]
        try await editor.requireCapacity(forSilences: subjects.count, in: window.tenant)
        return subjects.map { subject in
            var silence = Silence(subject: subject)
            silence.id = shortID(of: window.id + subject)
            silence.tenant = window.tenant
            silence.since = clock.now
            silence.start = window.span.lowerBound
            silence.until = window.span.upperBound
            silence.author = window.author
            silence.reason = window.pause.reason
            return silence
        }
    }

    /// Removes the window's pause from the jobs in one commit, splitting it in half if too large.
    private func release(
        _ names: ArraySlice<String>,
        from window: MaintenanceWindow,
        as caller: Caller
    ) async throws {
        do {
            try await editor.retryingConflicts(.anything) {
                let moment = await clock.timestamp()
                var budget = CommitBudget()
                var edits: [ObjectEdit] = []
                for name in names {
                    guard let record = try await editor.current(caller.job(name)),
                        let job = record.validJob, job.isHeld(by: window.owner)
                    else { continue }
                    try budget.add(record.body.count, replacing: record)
                    let released = job.released(by: window.owner, at: moment)
                    edits.append(Editor.put(released, over: record))
                }
                if !edits.isEmpty { _ = try await editor.change(edits, as: caller, .once) }
            }
        } catch  where error.problem.kind == .tooLarge && names.count > 1 {
            try await release(names.prefix(names.count / 2), from: window, as: caller)
            try await release(names.dropFirst(names.count / 2), from: window, as: caller)
        }
    }
}
