// The responses about timers and webhooks.

package import Fields
package import Vocabulary

/// A page of a job's timers.
package typealias TimerListing = Listing<TimerView, TimerCounts>

/// How many timers a job has.
package struct TimerCounts: Payload {
    /// The number of timers in each ``TimerState``, keyed by its `word`.
    package var counts: [String: Int] = [:]

    package init() {}

    package static let table = FieldTable<Self>([
        .always("counts", \.counts, "How many the job has in each state.", as: ["waiting": 1200])
    ])
}

/// One timer.
package struct TimerView: Payload {
    package var job = ""
    package var key = ""
    package var state = OpenEnum(TimerState.waiting)
    package var due = Instant.epoch
    package var at = Instant.epoch
    package var latest: Instant?
    package var nextDue: Instant?
    package var payload: Value?
    package var payloadText: String?
    package var parameters: [String: String] = [:]
    package var attempts = 0
    package var run: RunID?
    package var verdict = ""
    package var reasons: [Reason] = []
    package var runs: [RunView]?

    package init() {}

    package static let table = FieldTable<Self>([
        .job(\.job),
        .always("key", \.key, "The caller's name for it.", as: "4711"),
        .always("state", \.state, "Where it stands."),
        .always("due", \.due, "The time that it was set for."),
        .always(
            "at",
            \.at,
            "While it waits: when it may start. Else: since when it is in its state."
        ),
        .optional("not_after", \.latest, "The time beyond which no replacement moves it."),
        .optional("next_due", \.nextDue, "Of the replacement that follows the run under way."),
        .optional("payload", \.payload, "What its task gets.", as: ["order": 4711]),
        .optional(
            "payload_text",
            \.payloadText,
            "The payload as it was sent, if `payload` is written otherwise.",
            as: #"{"order": 4711.0}"#
        ),
        .defaulted(
            "parameters",
            \.parameters,
            "Those that it was given.",
            as: ["day": "2026-12-01"]
        ),
        .always("attempts", \.attempts, "How many it has had since it was set.", as: 1),
        .always("run", \.run, "The newest of them."),
        .always("verdict", \.verdict, "What has become of it, or what it waits for.", as: "done"),
        .coded("verdict", \.reasons),
        .optional("runs", \.runs, "Of a single timer: its last five runs, the oldest first."),
    ])
}

/// The result of one change to a timer.
package struct TimerChangeView: Payload {
    /// What the store has done.
    package enum Result: String, WireEnum {
        case created, replaced, kept, cancelled, started, retried
        case nothingToRetry = "nothing-to-retry"
        case overQuota = "over-quota"
    }

    package var key = ""
    package var result = OpenEnum(Result.created)
    package var state: OpenEnum<TimerState>?
    package var due: Instant?
    package var run: RunID?
    package var warnings: [Reason] = []

    package init() {}

    package static let table = FieldTable<Self>([
        .always("key", \.key, "The timer's.", as: "4711"),
        .always(
            "result",
            \.result,
            "Of a cancel: `cancelled` if it will never start, and `started` if it has."
        ),
        .always("state", \.state, "Where the timer stands now; null if there is none."),
        .always("due", \.due, "The time that it is set for."),
        .always("run", \.run, "Its newest run, if it has started."),
        .defaulted(
            "warnings",
            \.warnings,
            "Names an earlier run that may still be alive, or a payload that was made compact."
        ),
    ])
}

/// The results of a batch of timer changes.
package struct TimerBatchView: Payload {
    package var items: [TimerChangeView] = []

    package init() {}

    package static let table = FieldTable<Self>([
        .always("items", \.items, "One for each change, in their order.")
    ])
}

/// The response to a webhook request.
package struct HookView: Payload {
    /// How a webhook request was handled.
    ///
    /// `repeated` means that it was delivered before, and `ignored` that the hook filters it out.
    package enum Result: String, WireEnum {
        case accepted, repeated, ignored
    }

    package var result = OpenEnum(Result.accepted)
    package var key: String?

    package init() {}

    package static let table = FieldTable<Self>([
        .always("result", \.result, "Only `accepted` starts the job."),
        .always("timer", \.key, "The key of its timer.", as: "evt_1"),
    ])
}
