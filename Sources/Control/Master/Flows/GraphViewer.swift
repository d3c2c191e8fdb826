// Finds out what became of one instant in a graph of jobs.

internal import API
internal import Verdicts
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Vocabulary

/// Adds to a graph what the store knows of the steps of its jobs.
struct GraphViewer {
    let master: MasterParts
    let graph: JobGraph

    /// `asked`: An instant of the chain that `name` is in; `nil`: its newest.
    func view(around name: String, at asked: Instant?) async throws(Problem) -> GraphView {
        let chain = graph.order.filter { graph.firsts[$0] == graph.firsts[name] }
        let jobs = chain.compactMap { graph.members[$0]?.uid }
        let instants = try await master.ask { store async throws(StoreError) in
            try await store.stepInstants(of: jobs[0])
        }
        var view = GraphView()
        view.instant = asked ?? instants.last
        view.instants = instants.suffix(100)
        var items = places()
        if let instant = view.instant {
            let steps = try await master.ask { store async throws(StoreError) in
                try await store.steps(of: jobs.map { RunKey(job: $0, instant: instant) })
            }
            let goesOn = steps.contains { $0?.isOver == false && $0?.isAlone == false }
            for (name, step) in zip(chain, steps) {
                guard let item = items[name] else { continue }
                items[name] = try await adding(step, at: instant, isToCome: goesOn, to: item)
            }
        }
        view.items = graph.order.compactMap { items[$0] }.map(Written.init)
        view.isOver = !items.values.contains(where: \.goesOn)
        return view
    }

    /// Each job without a state, by its name.
    private func places() -> [String: GraphView.Step] {
        var items: [String: GraphView.Step] = [:]
        for (name, place) in graph.places() {
            guard let spec = graph.members[name]?.job.spec else { continue }
            items[name] = GraphView.Step { item in
                item.name = name
                item.after = spec.flow.after.mapValues(Word.init)
                item.first = graph.firsts[name]
                item.schedule = spec.schedule
                item.column = place.column
                item.row = place.row
            }
        }
        return items
    }

    /// `isToCome`: Whether the chain goes on, and so may yet reach a job that has no `step`.
    private func adding(
        _ step: FlowStep?,
        at instant: Instant,
        isToCome: Bool,
        to item: GraphView.Step
    ) async throws(Problem) -> GraphView.Step {
        guard let (uid, job) = graph.members[item.name] else { return item }
        var step = step
        if step == nil, job.spec.flow.shards != nil {
            step = try await master.ask { store async throws(StoreError) in
                try await store.dividedStep(of: RunKey(job: uid, instant: instant))
            }
        }
        var filter = RunFilter()
        filter.job = uid
        filter.from = instant
        filter.through = instant
        filter.limit = 1
        // Of parts, one that says why the whole has failed.
        if let step, step.phase == .ended, step.parts.count > 0 { filter.states = [step.state] }
        let run = try await master.runs(filter).first
        var item = item
        item.run = .some(
            run.map { run in
                var view = RunView(run)
                view.approval = RunView.Approval(run, of: job.spec)
                return view
            }
        )
        guard let step else {
            item.state = Word(run.map { .run($0.state) } ?? (isToCome ? .waiting : .notRun))
            return item
        }
        let state: StepState =
            switch step.phase {
            case .waiting: .waiting
            case .begun: run?.state == .open || step.parts.ended > 0 ? .run(.open) : .waiting
            case .ended: .run(step.state)
            case .passed: .notRun
            }
        item.state = Word(state)
        item.reasons =
            run?.approvalWait(job.spec).map { [$0] } ?? step.reasons(under: job.spec.flow)
        if let run, step.phase == .passed {
            item.run = .some(nil)
            item.reasons.append(Reasons.waits.ranBeforeRetry(run.id))
        }
        item.note = item.reasons.map(\.text).joined(separator: "; ")
        item.results = step.results
        item.cutAt = step.cutAt
        if step.parts.count > 0 { item.parts = GraphView.Parts(step.parts) }
        return item
    }
}

extension GraphView {
    /// A run that belongs to no step, as that of a timer: others may share its job and its instant.
    init(alone run: RunRecord) {
        self.init()
        let item = Step { item in
            item.name = run.name.name
            item.first = run.name.name
            item.state = Word(.run(run.state))
            item.run = .some(RunView(run))
        }
        instant = run.key.instant
        items = [Written(item)]
        isOver = !run.state.isOpen
    }
}
