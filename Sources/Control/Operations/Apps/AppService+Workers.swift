// Pauses an app, and drains its hosts.

internal import LockLease
internal import Manifests
package import Vocabulary

extension AppService {
    package var registry: AppRegistry { AppRegistry(editor: editor) }

    /// Pauses all jobs of `app`, or lifts that pause while leaving other pauses in place.
    ///
    /// Uses one commit if the jobs fit. After a failure, a second call does the rest.
    ///
    /// - Returns: The names of the app's jobs.
    /// - Throws: If the app has no jobs.
    /// - Complexity: O(jobs of the tenant) for each `unpagedJobsBytes` of the app's jobs.
    package func setPaused(
        _ isPaused: Bool,
        app: String,
        as caller: Caller
    ) async throws -> [String] {
        try caller.require(isPaused ? .pauseJob : .resumeJob)
        try caller.requireWholeTenant()
        var names: [String] = []
        while true {
            let batch = try await editor.retryingConflicts(.anything) {
                try await setPaused(isPaused, app: app, besides: Set(names), as: caller)
            }
            names += batch.names
            guard batch.isLast else { continue }
            if names.isEmpty { throw Problems.apps.noSuchApp(app.sanitized) }
            return names
        }
    }

    /// Pauses or resumes the next batch of the app's jobs, in as few commits as possible.
    private func setPaused(
        _ isPaused: Bool,
        app: String,
        besides done: Set<String>,
        as caller: Caller
    ) async throws -> (names: [String], isLast: Bool) {
        let found = try await editor.firstJobs(in: caller.tenant) { name, spec in
            spec.task.app == app && !done.contains(name)
        }
        let moment = await clock.timestamp()
        var edits: [ObjectEdit] = []
        var budget = CommitBudget()
        for (record, job) in found.jobs {
            let changed = job.setting(.ofApp(app), to: isPaused, at: moment)
            guard changed != job else { continue }
            let edit = Editor.put(changed, over: record)
            let bytes = edit.body?.count ?? 0
            // If the edit does not fit, commit the earlier ones and begin a new commit with it.
            if !budget.spend(bytes, replacing: record) {
                _ = try await editor.change(edits, as: caller, .once)
                edits = []
                budget = CommitBudget()
                try budget.add(bytes, replacing: record)
            }
            edits.append(edit)
        }
        if !edits.isEmpty { _ = try await editor.change(edits, as: caller, .once) }
        return (found.jobs.map(\.record.key.name), found.fits)
    }

    /// Drains or undrains the workers and executors on `host`, which may also name one of them.
    ///
    /// - Throws: If asked to undrain a host that is not drained.
    package func setDrained(_ isDrained: Bool, host: String, as caller: Caller) async throws {
        try caller.require(.pauseJob)
        try caller.requireWholeTenant()
        guard Self.isValid(workerName: host) else { throw Problems.apps.workerNameInvalid() }
        let drained = try await registry.drained(in: caller.tenant)
        if !drained.contains(host) {
            guard isDrained else {
                throw Problems.apps.notDrained(host)
            }
            try TenantLimit.drains.requireCapacity(beside: drained.count, in: caller.tenant)
        }
        let key = LedgerKind.workerDrain.key(host, in: caller.tenant)
        let entry = audit(isDrained ? "worker.drain" : "worker.undrain", host, by: caller)
        try await ledger.post([.setting(key, to: isDrained ? .bool(true) : nil)] + entry)
    }

    /// The matching jobs of `tenant` in name order, reflecting every acknowledged edit.
    ///
    /// - Complexity: O(jobs of the tenant).
    package func jobs(
        in tenant: String,
        where isWanted: (JobSpec) -> Bool
    ) async throws -> [StoredJob] {
        let found = try await editor.firstJobs(in: tenant) { _, spec in isWanted(spec) }
        guard found.fits else {
            throw Problems.apps.jobsTooLarge(SizeText.format(Limits.unpagedJobsBytes))
        }
        return found.jobs
    }
}

extension Editor {
    /// The jobs whose name and spec match, up to and including the first over the size limit.
    ///
    /// - Returns: The jobs in name order, and whether they fit; if not, there may be more.
    /// - Complexity: O(jobs of the tenant).
    package func firstJobs(
        in tenant: String,
        where isWanted: (String, JobSpec) -> Bool
    ) async throws -> (jobs: [StoredJob], fits: Bool) {
        try await catchUp()
        var found: [StoredJob] = []
        var budget = ByteBudget(Limits.unpagedJobsBytes)
        var fits = true
        try await replica.forEach(.job, in: tenant) { record in
            guard fits, let job = record.validJob, isWanted(record.key.name, job.spec) else {
                return
            }
            fits = budget.spend(record.body.count)
            found.append((record, job))
        }
        return (found, fits)
    }
}
