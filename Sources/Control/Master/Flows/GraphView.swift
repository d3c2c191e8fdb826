// A graph of jobs as a document, with what became of one instant.

internal import API
internal import Verdicts
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Vocabulary

/// Answers what `rota job graph`, `rota run tree` and the console draw.
struct GraphView {
    let master: MasterParts
    let graph: JobGraph

    /// `asked`: An instant of the chain that `name` is in; `nil`: its newest.
    func value(around name: String, at asked: Instant?) async throws(Problem) -> Value {
        let chain = graph.order.filter { graph.firsts[$0] == graph.firsts[name] }
        let jobs = chain.compactMap { graph.members[$0]?.uid }
        let instants = try await master.ask { store async throws(StoreError) in
            try await store.stepInstants(of: jobs[0])
        }
        let instant = asked ?? instants.last
        var states: [String: [String: Value]] = [:]
        if let instant {
            let steps = try await master.ask { store async throws(StoreError) in
                try await store.steps(of: jobs.map { RunKey(job: $0, instant: instant) })
            }
            let goesOn = steps.contains { $0?.isOver == false && $0?.isAlone == false }
            for (name, step) in zip(chain, steps) {
                states[name] = try await state(of: name, step, instant, isToCome: goesOn)
            }
        }
        let isOver = !states.values.contains {
            $0["state"] == "waiting" || $0["state"] == "running"
        }
        return [
            "instant": .of(instant), "instants": .of(instants.suffix(100).map(\.description)),
            "over": .bool(isOver),
            "items": .array(places().map { $0.with(states[$0.text("name")] ?? [:]) }),
        ]
    }

    private func places() -> [Value] {
        let places = graph.places()
        return graph.order.compactMap { name in
            guard let spec = graph.members[name]?.job.spec, let place = places[name] else {
                return nil
            }
            return [
                "name": .string(name),
                "after": .object(spec.flow.after.mapValues { .string($0.rawValue) }),
                "first": .of(graph.firsts[name]), "schedule": .of(spec.schedule),
                "column": .of(place.column), "row": .of(place.row),
            ]
        }
    }

    private func state(
        of name: String,
        _ step: FlowStep?,
        _ instant: Instant,
        isToCome: Bool
    ) async throws(Problem) -> [String: Value] {
        guard let (uid, job) = graph.members[name] else { return [:] }
        var filter = RunFilter()
        (filter.job, filter.from, filter.through, filter.limit) = (uid, instant, instant, 1)
        // Of parts, one that says why the whole has failed.
        if let step, step.phase == .ended, step.parts.count > 0 { filter.states = [step.state] }
        let record = try await master.runs(filter).first
        let run = record.map { RunView($0).value }
        guard let step else {
            return [
                "state": run?["state"] ?? (isToCome ? "waiting" : "not-run"), "run": run ?? .null,
            ]
        }
        let state =
            switch step.phase {
            case .waiting: "waiting"
            case .begun: run?["state"] == "running" || step.parts.ended > 0 ? "running" : "waiting"
            case .ended: step.state.rawValue
            case .passed: "not-run"
            }
        var fields: [String: Value] = [
            "state": .string(state),
            "note": .string(
                record?.approvalWords(job.spec)
                    ?? step.words(under: job.spec.flow).joined(separator: "; ")
            ),
            "run": run ?? .null,
            "results": .object(step.results.mapValues { .string($0) }),
        ]
        if step.parts.count > 0 {
            fields["parts"] = [
                "count": .of(step.parts.count), "ended": .of(step.parts.ended),
                "failed": .of(step.parts.failed.count),
            ]
        }
        return fields
    }
}
