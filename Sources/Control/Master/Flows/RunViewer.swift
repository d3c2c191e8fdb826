// Builds the API's views of runs, with details that their records lack.

internal import API
internal import LockLease
internal import Operations
internal import Verdicts
internal import Vocabulary

/// Adds shard counts, approvals, inputs, results and manually set outcomes to the views of runs.
struct RunViewer {
    let master: MasterContext

    /// The views of `runs` for a listing.
    ///
    /// - Complexity: With shards, one store read, plus one for each scheduled time that failed.
    func views(of runs: [RunRecord]) async throws -> [RunView] {
        let live = runs.contains(where: \.state.isOpen) ? try await master.liveSessions() : []
        let shards = try await shards(of: runs)
        var specs: [UID: JobSpec?] = [:]
        var views: [RunView] = []
        for run in runs {
            var view = RunView(run, liveSessions: live)
            if view.state == .lost, run.state.isOpen, run.values.outageGrace > .zero {
                let reason = Reasons.why.inOutageGrace(run.values.outageGrace)
                view.ending = reason
                view.reason = reason.text
            }
            if run.cause.isShard { view.shards = shards[run.key.unsharded] }
            if view.state == .open {
                let job = run.key.job
                if specs[job] == nil {
                    specs[job] = .some(
                        await ifAvailable { try await master.replica.jobSpec(of: job) }
                    )
                }
                view.approval = specs[job]?.flatMap { RunView.Approval(run, of: $0) }
            }
            views.append(view)
        }
        return views
    }

    /// The overall state of each scheduled time that `runs` are shards of, where it is known.
    func shards(of runs: [RunRecord]) async throws -> [RunKey: RunView.Parts] {
        let keys = Array(Set(runs.filter(\.cause.isShard).map(\.key.unsharded)))
        guard !keys.isEmpty else { return [:] }
        var found: [RunKey: RunView.Parts] = [:]
        for (key, kept) in zip(keys, try await master.store.steps(of: keys)) {
            let step = kept == nil ? try await master.store.shardedStep(of: key) : kept
            guard let step, step.shards.count > 0 else { continue }
            let failed = try await master.store.failedPart(of: step, key)
            found[key] = RunView.Parts(step, failedRun: failed?.id)
        }
        return found
    }

    /// Adds a run's inputs and results to `view`, and any outcome that a user set afterwards.
    func addValues(of run: RunRecord, to view: inout RunView) async throws {
        var values = run.values
        if values.inputs.isEmpty, run.cause.isShard,
            let step = try await master.store.steps(of: [run.key])[0]
        {
            values.inputs = step.inputs
            values.startParameters = step.startParameters
        }
        view.parameters = values.inputs.under(InputName.parameterPrefix)
        view.givenResults = values.inputs.under(InputName.resultPrefix)
        view.traceID = run.trace.traceID
        view.startParameters = values.startParameters
        view.results.merge(values.results) { $1 }
        // `view` has results from the log. Hide those dropped for any reason but the total size.
        view.results = view.results.filter { [nil, .total].contains(values.dropped[$0.key]) }
        view.dropped = values.dropped.sorted { $0.key < $1.key }.map(RunView.DroppedResult.init)
        guard !run.state.isOpen, !run.state.isSuccessful else { return }
        let latest = try await master.runs(of: run.key.job, at: run.key.scheduledTime, limit: 1)
        view.mark = latest.first.flatMap(RunView.Mark.init)
    }
}

extension RunView {
    /// Creates the view of `run`, which is lost if it is open outside `liveSessions`.
    init(_ run: RunRecord, liveSessions: Set<SessionID>) {
        let isOrphan = run.state.isOpen && !liveSessions.contains(run.session)
        self.init(run, isLost: run.state == .lost || isOrphan)
    }
}

extension GraphView.Parts {
    init(_ shards: StepShards) {
        self.init()
        count = shards.count
        ended = shards.ended
        failed = shards.failed.count
    }
}

extension RunKey {
    /// The key of the first attempt at the same scheduled time, without a shard.
    var unsharded: Self { Self(job: job, scheduledTime: scheduledTime) }
}

extension RunView.Parts {
    init(_ step: FlowStep, failedRun: RunID?) {
        self.init()
        counts = GraphView.Parts(step.shards)
        state = OpenEnum(step.isFinished ? step.state : .open)
        self.failedRun = failedRun
    }
}
