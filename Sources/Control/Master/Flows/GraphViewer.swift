// Builds the view of a graph of jobs at one scheduled time.

internal import API
internal import Platform
internal import Verdicts
internal import LockLease
internal import Manifests
internal import Vocabulary

/// Combines a job dependency graph with its steps: each job's stored state at one scheduled time.
struct GraphViewer {
    /// How many of the latest scheduled times a graph lists.
    private static let timeLimit = 100
    /// The time limit after which a grid leaves its older columns blank.
    private static let timeout = Duration.seconds(3)

    let master: MasterContext
    let graph: JobGraph
    /// The jobs that are shown; others appear only in the `after` of those.
    let filter: AppFilter

    /// The jobs linked to `name`, with their states at `requested` or the newest scheduled time.
    func view(around name: String, at requested: Instant?) async throws -> GraphView {
        let (chain, jobs, scheduledTimes) = try await chain(of: name)
        var view = GraphView()
        view.scheduledTime = requested ?? scheduledTimes.last
        view.scheduledTimes = scheduledTimes.suffix(Self.timeLimit)
        var items = layout()
        if let scheduledTime = view.scheduledTime {
            let (steps, isInProgress) = try await steps(of: jobs, at: scheduledTime)
            for (name, step) in zip(chain, steps) {
                guard let item = items[name] else { continue }
                items[name] = try await adding(
                    step,
                    at: scheduledTime,
                    isChainActive: isInProgress,
                    to: item
                )
            }
        }
        view.items = graph.order.compactMap { items[$0] }.map(Encoded.init)
        view.isOver = !items.values.contains(where: \.isInProgress)
        return view
    }

    /// The states that ``view(around:at:)`` shows at each of the last `count` scheduled times.
    func grid(around name: String, count: Int) async throws -> GridView {
        let (chain, jobs, scheduledTimes) = try await chain(of: name)
        var grid = GridView()
        grid.scheduledTimes = scheduledTimes.suffix(count)
        grid.items = chain.map { name in
            GridView.Row { row in
                row.name = name
                row.states = grid.scheduledTimes.map { _ in nil }
            }
        }
        let deadline = SystemClock.monotonic + Self.timeout
        for (column, scheduledTime) in grid.scheduledTimes.enumerated().reversed()
        where SystemClock.monotonic < deadline {
            let (steps, isInProgress) = try await steps(of: jobs, at: scheduledTime)
            for (row, step) in steps.enumerated() {
                // Most steps are finished, and need no further read.
                grid.items[row].states[column] =
                    if let step, step.phase != .begun {
                        OpenEnum(StepState(step, run: nil))
                    } else {
                        try await adding(
                            step,
                            at: scheduledTime,
                            isChainActive: isInProgress,
                            to: GraphView.Step { $0.name = chain[row] }
                        ).state
                    }
            }
        }
        grid.items.removeAll { !filter.admits($0.name) }
        return grid
    }

    /// The number of downstream jobs that were skipped because `run` failed.
    func countNotRun(after run: RunRecord) async throws -> Int {
        let name = run.name.name
        // A downstream job counts only if it would have run had every run succeeded.
        let expected = graph.followers(onSuccessOf: graph.chainRoots[name] ?? name)
        let names = graph.followers(of: name).filter(expected.contains).filter(filter.admits)
        let jobs = names.compactMap { graph.members[$0]?.uid }
        return try await steps(of: jobs, at: run.key.scheduledTime).steps.count {
            guard let step = $0 else { return false }
            return step.endedWithoutRun && !step.isSkippedByPause
        }
    }

    /// The jobs in the same chain as `name`, in order, and the chain's scheduled times.
    private func chain(
        of name: String
    ) async throws -> (names: [String], jobs: [UID], scheduledTimes: [Instant]) {
        let chain = graph.order.filter { graph.chainRoots[$0] == graph.chainRoots[name] }
        let jobs = chain.compactMap { graph.members[$0]?.uid }
        let scheduledTimes = try await master.store.stepInstants(of: jobs[0])
        return (chain, jobs, scheduledTimes)
    }

    /// Reads the step of each of `jobs` at `scheduledTime`, and whether the chain is still running.
    private func steps(
        of jobs: [UID],
        at scheduledTime: Instant
    ) async throws -> (steps: [FlowStep?], isInProgress: Bool) {
        let steps = try await master.store.steps(
            of: jobs.map { RunKey(job: $0, scheduledTime: scheduledTime) }
        )
        let isInProgress = steps.compactMap(\.self).contains { !$0.isFinished && !$0.isStandalone }
        return (steps, isInProgress)
    }

    /// Whether the app that defined this job has stopped declaring it and all jobs after it.
    private func isDroppedTail(_ name: String) -> Bool {
        func isDropped(_ name: String) -> Bool { graph.members[name]?.job.isUndeclared == true }
        return isDropped(name) && graph.followers(of: name).allSatisfy(isDropped)
    }

    /// The layout of each job by name, without its state.
    private func layout() -> [String: GraphView.Step] {
        var items: [String: GraphView.Step] = [:]
        for (name, position) in graph.layout() where filter.admits(name) {
            guard let spec = graph.members[name]?.job.spec else { continue }
            items[name] = GraphView.Step { item in
                item.name = name
                item.after = spec.flow.after.mapValues(OpenEnum.init)
                // If the caller may not see the chain's first job, this job is named instead.
                item.first = graph.chainRoots[name].map { filter.admits($0) ? $0 : name }
                item.schedule = spec.schedule
                item.column = position.column
                item.row = position.row
            }
        }
        return items
    }

    /// Adds `step` to `item`; while `isChainActive`, a job without step or run is shown as waiting.
    private func adding(
        _ step: FlowStep?,
        at scheduledTime: Instant,
        isChainActive: Bool,
        to item: GraphView.Step
    ) async throws -> GraphView.Step {
        guard let (uid, job) = graph.members[item.name] else { return item }
        var step = step
        if step == nil, job.spec.flow.shards != nil {
            step = try await master.store.shardedStep(
                of: RunKey(job: uid, scheduledTime: scheduledTime)
            )
        }
        var states: Set<RunState> = []
        // For a sharded step, pick a run that explains why the whole step failed.
        if let step, step.phase == .ended, step.shards.count > 0 { states = [step.state] }
        let run = try await master.runs(of: uid, at: scheduledTime, states: states, limit: 1).first
        var item = item
        var view = run.map { RunView($0) }
        view?.approval = run.flatMap { RunView.Approval($0, of: job.spec) }
        item.run = .some(view)
        guard let step else {
            item.state = OpenEnum(
                run.map { .run($0.state) } ?? (isChainActive ? .waiting : .notRun)
            )
            return item
        }
        item.state = OpenEnum(StepState(step, run: run))
        item.reasons =
            run?.approvalWait(job.spec).map { [$0] } ?? step.reasons(under: job.spec.flow)
        if let run, step.endedWithoutRun {
            // The run is from before the chain was retried, so the step is shown as having none.
            item.run = .some(nil)
            item.reasons.append(Reasons.waits.ranBeforeRetry(run.id))
        }
        item.note = item.reasons.map(\.text).joined(separator: "; ")
        item.results = step.results
        item.pausedAt = isDroppedTail(item.name) ? nil : step.pausedAt
        if step.shards.count > 0 { item.shards = GraphView.Parts(step.shards) }
        return item
    }
}

extension GraphView {
    /// Creates the graph of a run that belongs to no step, such as a timer's.
    ///
    /// Other runs may have the same job and scheduled time.
    init(alone run: RunRecord) {
        self.init()
        let item = Step { item in
            item.name = run.name.name
            item.first = run.name.name
            item.state = OpenEnum(.run(run.state))
            item.run = .some(RunView(run))
        }
        scheduledTime = run.key.scheduledTime
        items = [Encoded(item)]
        isOver = !run.state.isOpen
    }
}

extension FlowStep {
    fileprivate var endedWithoutRun: Bool { phase == .passed }
}

extension StepState {
    /// Derives the state of `step`; its newest `run` matters only while the step is running.
    fileprivate init(_ step: FlowStep, run: RunRecord?) {
        self =
            switch step.phase {
            case .waiting: .waiting
            case .begun: run?.state == .open || step.shards.ended > 0 ? .run(.open) : .waiting
            case .ended: .run(step.state)
            case .passed: .notRun
            }
    }
}
