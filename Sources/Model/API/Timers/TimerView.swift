// The responses about timers, and about the webhook requests that create timers.

package import Fields
package import Vocabulary

package typealias TimerListing = Listing<TimerView, TimerCounts>

/// How many timers a job has.
package struct TimerCounts: PayloadStruct {
    /// The number of timers in each ``TimerState``, keyed by its `word`.
    package var counts: [String: Int] = [:]

    package static let table = FieldTable<Self>([
        .always(
            "counts",
            \.counts,
            "The number of the job's timers in each state.",
            as: ["waiting": 1200]
        )
    ])
}

package struct TimerView: PayloadStruct {
    package var job = ""
    package var key = ""
    package var state = OpenEnum(TimerState.waiting)
    package var due = Instant.epoch
    package var at = Instant.epoch
    package var latest: Instant?
    package var nextDue: Instant?
    package var payload: Value?
    package var payloadText: String?
    package var omittedPayloadBytes: Int?
    package var parameters: [String: String] = [:]
    package var group: String?
    package var attempts = 0
    package var run: RunID?
    package var reason: String?
    package var mayHaveRun = false
    package var progress: RunView.Progress?
    package var results: [String: String] = [:]
    package var hasIncompleteResults = false
    package var verdict = ""
    package var reasons: [Reason] = []
    package var runs: [RunView]?

    package static let table = FieldTable<Self>([
        .job(\.job),
        .always("key", \.key, "The timer's key, chosen by the caller.", as: "4711"),
        .always("state", \.state, "The timer's current state."),
        .always("due", \.due, "The time that the timer was set for."),
        .always(
            "at",
            \.at,
            "For a waiting timer, when it may start; for any other, when it entered its "
                + "current state."
        ),
        .optional(
            "not_after",
            \.latest,
            "The latest time to which setting the timer again can postpone it."
        ),
        .optional(
            "next_due",
            \.nextDue,
            "If the timer was set again while running: when it is next due."
        ),
        .optional("payload", \.payload, "The payload that the task receives.", as: ["order": 4711]),
        .optional(
            "payload_text",
            \.payloadText,
            "The payload as it was sent, if `payload` is formatted differently.",
            as: #"{"order": 4711.0}"#
        ),
        .optional(
            "omitted_payload_bytes",
            \.omittedPayloadBytes,
            "The size of a payload above 64 KiB, which lists omit; read the timer to get it.",
            as: 250_000
        ),
        .defaulted(
            "parameters",
            \.parameters,
            "The parameters set on the timer.",
            as: ["day": "2026-12-01"]
        ),
        .optional("group", \.group, "The timer's group.", as: "customer-7"),
        .always("attempts", \.attempts, "The number of attempts since the timer was set.", as: 1),
        .always("run", \.run, "The timer's latest run."),
        .optional(
            "reason",
            \.reason,
            "Why the timer has failed or is being retried; timers with the same problem share it.",
            as: "HTTP 429"
        ),
        .defaulted(
            "may_have_run",
            \.mayHaveRun,
            "Whether the failed timer may already have run before a restore or upgrade."
        ),
        .optional("progress", \.progress, "How far a running timer is; omitted in lists."),
        .defaulted(
            "results",
            \.results,
            "The results that the last attempt has set, once it has ended.",
            as: ["rows": "12"]
        ),
        .defaulted(
            "results_incomplete",
            \.hasIncompleteResults,
            "Whether results may be missing: they exceed 4 KiB, or an earlier attempt did the work."
        ),
        .always(
            "verdict",
            \.verdict,
            "The timer's outcome, or what it is waiting for.",
            as: "done"
        ),
        .coded("verdict", \.reasons),
        .optional("runs", \.runs, "The last five runs, oldest first; omitted in lists."),
    ])
}

package struct TimerChangeView: PayloadStruct {
    /// What the store has done.
    package enum Result: String, WireEnum {
        case created, replaced, kept, cancelled, started, retried, moved, refused
        case wrongState = "wrong-state"
        case nothingToRetry = "nothing-to-retry"
        case overQuota = "over-quota"
    }

    package var key = ""
    package var result = OpenEnum(Result.created)
    package var state: OpenEnum<TimerState>?
    package var due: Instant?
    package var run: RunID?
    package var isUnknown = false
    package var isRepeated = false
    package var warnings: [Reason] = []

    package static let table = FieldTable<Self>([
        .always("key", \.key, "The timer's key.", as: "4711"),
        .always(
            "result",
            \.result,
            "What happened to the timer; `started` means that a cancellation came too late "
                + "to prevent its run, and `refused` that a webhook delivery is still unusable."
        ),
        .always("state", \.state, "The timer's current state; null if it does not exist."),
        .always("due", \.due, "The time that the timer is set for."),
        .always("run", \.run, "The timer's latest run, if it has started."),
        .defaulted(
            "unknown",
            \.isUnknown,
            "Whether there was no timer with this key; a cancellation then only blocks the key.",
            as: true
        ),
        .defaulted(
            "repeated",
            \.isRepeated,
            "With `kept`: whether an earlier request with this `Idempotency-Key` has set it.",
            as: true
        ),
        .defaulted(
            "warnings",
            \.warnings,
            "Warnings that an earlier run may still be running or that the payload's JSON "
                + "was reformatted, and what became of a refused webhook delivery."
        ),
    ])
}

package struct TimerBatchView: PayloadStruct {
    package var items: [TimerChangeView] = []

    package static let table = FieldTable<Self>([
        .always("items", \.items, "One result per change, in request order.")
    ])
}

/// The response to a webhook request.
package struct HookView: PayloadStruct {
    /// How a webhook request was handled.
    ///
    /// `repeated` means that it was delivered before, and `ignored` that the hook filters it out.
    package enum Result: String, WireEnum {
        case accepted, repeated, ignored
    }

    package var result = OpenEnum(Result.accepted)
    package var key: String?
    package var reason: String?

    package static let table = FieldTable<Self>([
        .always(
            "result",
            \.result,
            "How the webhook request was handled: `accepted` starts the job, `repeated` is "
                + "a duplicate, and `ignored` was filtered out."
        ),
        .always("timer", \.key, "The key of the timer that starts the job.", as: "evt_1"),
        .optional("reason", \.reason, "Why the request starts nothing.", as: "/ref is missing"),
    ])
}
