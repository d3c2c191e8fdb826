// Keeps an app's jobs running after its code is rolled back to an older build (version number).
// Here `code` is the list of jobs that a worker has sent, and `state` is the app's stored state.

internal import Manifests
internal import Vocabulary

extension DeclarationAttempt {
    /// Adapts jobs to the sender's build if they need a newer one and no live worker can run them.
    ///
    /// This also applies to jobs whose definition in `code` was refused, or was ignored because a
    /// newer build is active.
    ///
    /// - Returns: The jobs that have changed, each in a commit of its own.
    @discardableResult
    mutating func takeOverJobs(at now: Instant) async throws -> Set<String> {
        // Of the named processes that send one list, only the few on record ask the nodes.
        guard code.process == nil || state.log.lists(code) else { return [] }
        var reports: LiveWorkers?
        var changed: Set<String> = []
        for name in code.names.sorted() {
            guard let entry = state.jobs[name], entry["dropped"] == nil else { continue }
            let present = DeclaredSpec(entry: entry)
            let handler = DeclaredSpec.handler(of: present.spec)
            let ownHandler = code.specs[name].map(DeclaredSpec.handler) ?? handler
            let lacksHandler = code.build < state.build && ownHandler != handler
            let silence = state.log.lastDeclared(name, above: code.build).duration(to: now)
            guard present.minimumBuild > code.build || lacksHandler, silence >= Self.startupTime
            else { continue }
            if reports == nil { reports = await liveWorkers() }
            guard reports?.mayRun(handler, from: present.minimumBuild, after: silence) == false
            else { continue }
            // Try this build's own spec, and else the present one, changing only `worker.build`.
            for spec in [code.specs[name], present.spec].compactMap(\.self) {
                do {
                    if try await replace(entry, of: name, by: spec) { changed.insert(name) }
                    break
                } catch { try code.refuse(name, error.problem) }
            }
        }
        return changed
    }

    /// Applies `spec` to one job, leaving the app's build as it is; returns whether it has changed.
    private func replace(_ entry: Value, of name: String, by spec: Value) async throws -> Bool {
        var next = try await AppState(of: AppName(code.app, in: caller.tenant), in: editor.ledger)
        guard next.jobs[name] == entry else { throw Problem.concurrentChange }
        var plan = await newPlan(for: [name: entry])
        try await plan.planEdits([name: spec], sparing: [])
        if let refusal = plan.refusals.first { throw refusal.problem }
        next.jobs[name] = plan.jobs[name]
        next.log.supersede([name])
        try await commit(plan.edits, next, endsIncident: false)
        return !plan.edits.isEmpty
    }
}
