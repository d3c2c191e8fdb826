// The worker protocol, which nodes serve: `docs/reference/worker-protocol.md`.
//
// `Workers` parses and handles polls and reports; it ignores unknown fields and clamps numbers to
// their bounds. These types only document them, and tests check that the two agree.

package import Fields
package import Vocabulary
package import Workers

extension Endpoints {
    package static let pollWork = Endpoint<Nothing, Nothing, PollRequest, OffersView>(
        .post,
        "/v1/work:poll",
        "Waits for runs that a worker may take",
        [.readsRawBody]
    )
    package static let reportWork = Endpoint<Nothing, Nothing, ReportRequest, LeasesView>(
        .post,
        "/v1/work:report",
        "Tells how all runs of a worker stand",
        [.readsRawBody]
    )
}

extension WorkReport.State: WireEnum {}

/// The identity of a worker, inlined into its polls and reports.
package struct WorkerHead: Payload {
    package var app = ""
    package var name = ""
    package var build = 0

    package init() {}

    package static let table = FieldTable<Self>([
        .always("app", \.app, "The application that its token is for.", as: "billing"),
        .always("worker", \.name, "`HOST/PID/RANDOM`, never used again.", as: "web3/2117/8f3c"),
        .defaulted("build", \.build, "Greater for newer code.", as: 417),
    ])
}

/// A worker's request for runs.
package struct PollRequest: Payload {
    package var worker = WorkerHead()
    package var handlers: [String] = []
    package var free = 1
    package var slots: Int?
    package var waitMilliseconds = 25_000

    package init() {}

    package static let table = FieldTable<Self>(
        .fields(of: \.worker),
        [
            .always("handlers", \.handlers, "What it can run.", as: ["close-month"]),
            .defaulted("free", \.free, "How many runs it can take now; 1,000 count.", as: 4),
            .optional("slots", \.slots, "How many it can have at once; only shown.", as: 8),
            .defaulted(
                "wait_ms",
                \.waitMilliseconds,
                "How long to wait for a run; 60,000 count.",
                as: 30_000
            ),
        ]
    )
}

/// The runs that a worker is offered.
package struct OffersView: Payload {
    /// An offered run, which may begin once the response to its `started` report says `go`.
    package struct Offer: Payload {
        /// What a worker does about a handler that ignores a cancellation.
        package enum Remedy: String, WireEnum { case exit }

        package var run = RunID("")
        package var fence: Int64 = 0
        package var job = ""
        package var handler = ""
        package var scheduledTime = Instant.epoch
        package var attempt = 1
        package var shard = ""
        package var key = ""
        package var payload = Value.null
        package var payloadText: String?
        package var localTime: String?
        package var timeZone: String?
        package var timer: String?
        package var traceparent: String?
        package var ifUnresponsive: OpenEnum<Remedy>?

        package init() {}

        package static let table = FieldTable<Self>([
            .always("run", \.run, "By which reports name it."),
            .always("fence", \.fence, "Grows with every run of its job.", as: 42),
            .job(\.job),
            .always("handler", \.handler, "What is to run.", as: "close-month"),
            .always("instant", \.scheduledTime, "When it was due."),
            .always("attempt", \.attempt, "1, and one more for each retry."),
            .always("shard", \.shard, "Which part of how many.", as: "1/1"),
            .always("key", \.key, "The same for all attempts at it.", as: "UID/INSTANT"),
            .always("payload", \.payload, "What the job gives its handler.", as: ["month": "last"]),
            .optional(
                "payload_text",
                \.payloadText,
                "The payload as text; that of a timer is as it was sent.",
                as: #"{"month": "last"}"#
            ),
            .optional(
                "local_time",
                \.localTime,
                "The scheduled time in the job's zone, without jitter.",
                as: "2026-12-01T02:00:00+01:00"
            ),
            .optional("time_zone", \.timeZone, "The name of that zone.", as: "Europe/Berlin"),
            .optional("timer", \.timer, "The key of the timer whose run it is.", as: "4711"),
            .optional(
                "traceparent",
                \.traceparent,
                "Its W3C trace context.",
                as: "00-5b8aa5a2d2c872e8321cf37308d69df2-051581bf3cb55c13-01"
            ),
            .optional(
                "deaf",
                \.ifUnresponsive,
                "End the process if the handler outlasts its grace."
            ),
        ])
    }

    package var offers: [Offer] = []

    package init() {}

    package static let table = FieldTable<Self>([
        .always("runs", \.offers, "Empty if none has come in time.")
    ])
}

/// A worker's report on the status of all its runs.
package struct ReportRequest: Payload {
    /// The reported status of one run.
    package struct Item: Payload {
        package var run = RunID("")
        package var fence: Int64 = 0
        package var state = OpenEnum(WorkReport.State.started)
        package var reason = ""
        package var retryMilliseconds: Int?
        package var text = ""
        package var offset = 0

        package init() {}

        package static let table = FieldTable<Self>([
            .always("run", \.run, "That of the offer."),
            .always("fence", \.fence, "That of the offer.", as: 42),
            .always("state", \.state, "`started` asks whether it may begin.", as: "failed"),
            .defaulted(
                "why",
                \.reason,
                "The reason of a skip or failure.",
                as: "the ledger is locked"
            ),
            .optional(
                "retry_ms",
                \.retryMilliseconds,
                "Of a failure: the delay of the next attempt, or -1 for none.",
                as: 60_000
            ),
            .defaulted("text", \.text, "New output.", as: "::progress 40 pages\n"),
            .defaulted("at", \.offset, "Where that begins, in bytes of UTF-8.", as: 120),
        ])
    }

    package var worker = WorkerHead()
    package var isLeaving = false
    package var runs: [Item] = []

    package init() {}

    package static let table = FieldTable<Self>(
        .fields(of: \.worker),
        [
            .defaulted("leaving", \.isLeaving, "Nothing more is to be offered.", as: true),
            .defaulted("runs", \.runs, "All that it has, or was offered."),
        ]
    )
}

/// The response to a report: the worker's lease, and instructions for its runs.
package struct LeasesView: Payload {
    /// The instructions for one run.
    package struct Order: Payload {
        package var mayContinue = false
        package var cancellation: String?
        package var graceMilliseconds: Int64?
        package var leaseMilliseconds: Int64?
        package var isResultAccepted = false

        package init() {}

        package static let table = FieldTable<Self>([
            .always("go", \.mayContinue, "Whether the run is the worker's; if not, it forgets it."),
            .optional("cancel", \.cancellation, "Why the handler is to stop.", as: "killed by ada"),
            .optional("grace_ms", \.graceMilliseconds, "How long it has for that.", as: 10_000),
            .optional("lease_ms", \.leaseMilliseconds, "Its own, if that is longer.", as: 5_900),
            .defaulted("taken", \.isResultAccepted, "True if this very report has ended the run."),
        ])
    }

    package var heartbeatMilliseconds: Int64 = 0
    package var leaseMilliseconds: Int64 = 0
    package var instructions: [String: Order] = [:]

    package init() {}

    package static let table = FieldTable<Self>([
        .always(
            "beat_ms",
            \.heartbeatMilliseconds,
            "When to report again at the latest.",
            as: 1_800
        ),
        .always("lease_ms", \.leaseMilliseconds, "From when the report was sent.", as: 5_400),
        .always(
            "runs",
            \.instructions,
            "By run; nobody can tell just now of one that is left out.",
            as: ["01JD8ZQ4V0R6T3N5K7M9P2XWYB": ["go": true]]
        ),
    ])
}
