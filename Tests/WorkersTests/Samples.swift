// Polls and reports, as workers would send them.

import Vocabulary
import Workers

let billing = AppName("billing", in: "acme")

func at(_ seconds: Double) -> MonotonicInstant { MonotonicInstant(sinceBoot: .seconds(seconds)) }

func poll(
    _ worker: String,
    free: Int = 1,
    build: Int = 1,
    handler: String = "close"
) throws -> WorkPoll {
    try WorkPoll(
        [
            "app": "billing", "worker": .string(worker), "build": .of(build), "free": .of(free),
            "handlers": [.string(handler)],
        ],
        tenant: "acme"
    )
}

/// Returns a report on the run `R` with the fence 42; `more` adds or replaces fields of that run.
func report(
    _ worker: String,
    _ state: String,
    _ more: [String: Value] = [:],
    tenant: String = "acme",
    leaving: Bool = false
) throws -> WorkReport {
    let item: Value = ["run": "R", "fence": 42, "state": .string(state)]
    return try WorkReport(
        [
            "app": "billing", "worker": .string(worker), "leaving": .bool(leaving),
            "runs": [item.with(more)],
        ],
        tenant: tenant
    )
}
