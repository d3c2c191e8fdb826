// A run as the document that people and programs see.

package import Vocabulary

/// Makes the object that `/v1/runs` and the feed of events answer for a run.
package enum RunView {
    /// `isLost`: Whether the run is open and its session is gone.
    package static func value(of run: RunRecord, isLost: Bool = false) -> Value {
        let duration = run.finishedAt.map { run.claimedAt.duration(to: $0).milliseconds }
        return [
            "id": .string(run.id.text), "job": .string(run.name.name),
            "tenant": .string(run.name.tenant), "instant": .string(run.key.instant.description),
            "attempt": .integer(Int64(run.key.attempt)),
            "shard": .string(run.key.shard.description), "cause": .string(run.cause.word),
            "cause_detail": .string(run.cause.detail), "fence": .integer(run.fence.rawValue),
            "rev": .string(run.revision.description), "node": .string(run.node.text),
            "state": .string(word(run, isLost: isLost)),
            "claimed": .string(run.claimedAt.description),
            "finished": run.finishedAt.map { .string($0.description) } ?? .null,
            "duration_ms": duration.map { .integer($0) } ?? .null, "exit": exit(run.exit),
            "reason": .string(run.reason), "kill": kill(run.kill), "lost": .bool(isLost),
        ]
    }

    /// An open run is running; "running" is never stored.
    private static func word(_ run: RunRecord, isLost: Bool) -> String {
        guard run.state.isOpen else { return run.state.rawValue }
        return isLost ? RunState.lost.rawValue : RunState.runningWord
    }

    private static func exit(_ status: ExitStatus?) -> Value {
        switch status {
        case nil: .null
        case .code(let code): ["kind": "code", "value": .integer(Int64(code))]
        case .signal(let number): ["kind": "signal", "value": .integer(Int64(number))]
        case .httpStatus(let status): ["kind": "http", "value": .integer(Int64(status))]
        }
    }

    private static func kill(_ order: KillOrder?) -> Value {
        guard let order else { return .null }
        return [
            "by": .string(order.author), "at": .string(order.requestedAt.description),
            "grace": order.grace.map { .string(DurationText.format($0)) } ?? .null,
        ]
    }
}
