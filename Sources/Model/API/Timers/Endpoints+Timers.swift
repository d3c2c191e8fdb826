// The endpoints and requests for webhooks and timers.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let timers = GetEndpoint<String, TimersQuery, TimerListing>(
        "/v1/jobs/{name}/timers",
        "Lists a job's timers by state and time"
    )
    package static let changeTimers = Endpoint<String, Nothing, TimerBatchRequest, TimerBatchView>(
        method: .post,
        "/v1/jobs/{name}/timers:batch",
        "Sets or changes many timers, with a result for each",
        headers: [.buildHeader],
        [.keepsPayloads]
    )
    package static let timer = GetEndpoint<TimerPath, Nothing, TimerView>(
        "/v1/jobs/{name}/timers/{key}",
        "Shows a timer with its outcome and its runs"
    )
    package static let setTimer = Endpoint<TimerPath, Nothing, TimerRequest, TimerChangeView>(
        method: .put,
        "/v1/jobs/{name}/timers/{key}",
        "Sets a timer",
        statuses: [201, 200],
        headers: [.buildHeader],
        [.keepsPayloads]
    )
    package static let cancelTimer = Endpoint<TimerPath, Nothing, Nothing, TimerChangeView>(
        method: .delete,
        "/v1/jobs/{name}/timers/{key}",
        "Cancels a timer; if it has already started, returns 409 and names its run"
    )
    package static let retryTimer = Endpoint<TimerPath, Nothing, Nothing, TimerChangeView>(
        method: .post,
        "/v1/jobs/{name}/timers/{key}:retry",
        "Gives a timer that has failed or expired another attempt"
    )
    package static let moveTimer = Endpoint<TimerPath, Nothing, TimerMove, TimerChangeView>(
        method: .post,
        "/v1/jobs/{name}/timers/{key}:move",
        "Changes when a waiting timer starts, and keeps its payload and parameters"
    )
    package static let rerunTimer = Endpoint<TimerPath, Nothing, Nothing, TimerChangeView>(
        method: .post,
        "/v1/jobs/{name}/timers/{key}:rerun",
        "Runs a done or cancelled timer again, with the same payload and parameters"
    )
    package static let hook = Endpoint<HookPath, Nothing, Nothing, HookView>(
        method: .post,
        "/hooks/{owner}/{job}",
        "Accepts a signed webhook request for a job of the tenant `owner`",
        statuses: [202, 200],
        [.readsRawBody]
    )
}

/// A job's name, and the key of one of its timers.
package typealias TimerPath = PathPair<TimerView>

extension TimerPath {
    package init(_ key: String, of job: String) { segments = [job, key] }

    package var job: String { segments.first ?? "" }
    package var key: String { segments.last ?? "" }
}

/// A tenant, and the name of one of its jobs.
package typealias HookPath = PathPair<HookView>

extension HookPath {
    package var job: ObjectKey {
        ObjectKey(tenant: segments.first ?? "", kind: .job, name: segments.last ?? "")
    }
}

extension TimerState: WireEnum {}

/// Which of a job's timers are listed.
package struct TimersQuery: PayloadStruct {
    package var state: OpenEnum<TimerState>?
    package var since: Instant?
    package var until: Instant?
    package var reason: String?
    package var prefix: String?
    package var group: String?
    package var page = PageQuery()

    package static let table = FieldTable<Self>(
        [
            .optional("state", \.state, "Only timers in this state."),
            .optional("since", \.since, "Only timers whose `at` is this time or later."),
            .optional("until", \.until, "Only timers whose `at` is this time or earlier."),
            .optional(
                "reason",
                \.reason,
                "Only timers whose last failure contains these words.",
                as: "HTTP 429"
            ),
            .optional(
                "prefix",
                \.prefix,
                "Only timers whose key begins with this text.",
                as: "order-"
            ),
            .optional("group", \.group, "Only timers in this group.", as: "customer-7"),
        ],
        .fields(of: \.page)
    )

    /// Whether `timer` passes the filters for time, key, group and reason; an unset one passes.
    package func selects(_ timer: TimerRecord) -> Bool {
        since.isNil(orAtMost: timer.at) && until.isNil(orAtLeast: timer.at)
            && prefix.map { timer.id.key.text.utf8.starts(with: $0.utf8) } != false
            && group.map { timer.group == TimerKey($0) } != false
            && reason.map { timer.failure?.matches($0) == true } != false
    }
}

/// The new time of a waiting timer.
package struct TimerMove: PayloadStruct {
    package var at: Instant?
    package var delay: Duration?

    package static let table = FieldTable<Self>([
        .optional("at", \.at, "When the timer is due; a past time means now."),
        .optional(
            "in",
            \.delay,
            "How long from now the timer is due; an alternative to `at`.",
            as: "30m",
            format: Duration.delayFormat
        ),
    ])

    /// The same time, as the request of a ``TimerItem``.
    package var request: TimerRequest { TimerRequest { ($0.at, $0.delay) = (at, delay) } }
}

/// A request to set a timer: its due time, payload and parameters.
package struct TimerRequest: PayloadStruct {
    /// The policy for an existing timer with the same key.
    package enum Existing: String, WireEnum {
        case keep, replace
    }

    /// The limit on postponing a timer, as a time or as a delay from now.
    package enum Latest: Equatable, Sendable, WireValue {
        case at(Instant)
        case after(Duration)

        package static var wireFormat: Format<Self> {
            .parsed(.scalar(bytes: 64), advice: #"a timestamp, or a duration such as "2h""#) {
                text in
                Instant(iso8601: text).map(Self.at)
                    ?? DurationText.parseDelay(text).map(Self.after)
            } text: { latest in
                switch latest {
                case .at(let instant): instant.description
                case .after(let duration): DurationText.format(duration)
                }
            }
        }
    }

    package var at: Instant?
    package var delay: Duration?
    package var payload: Value?
    package var parameters: Value?
    package var group: String?
    package var existing: OpenEnum<Existing>?
    package var latest: Latest?

    package static let table = FieldTable<Self>([
        .optional("at", \.at, "When the timer is due; a past time means now."),
        .optional(
            "in",
            \.delay,
            "How long from now the timer is due, by the store's clock; an alternative to `at`.",
            as: "30m",
            format: Duration.delayFormat
        ),
        .optional(
            "payload",
            \.payload,
            "Any JSON up to 64 KiB; the task receives it unchanged.",
            as: ["order": 4711]
        ),
        .optional(
            "parameters",
            \.parameters,
            "The job's parameters, by name.",
            as: ["day": "2026-12-01"]
        ),
        .optional(
            "group",
            \.group,
            "The group in which the timer waits for its turn, under `timers.group_limit`.",
            as: "customer-7"
        ),
        .optional(
            "if_exists",
            \.existing,
            "Whether to keep (the default) or replace an existing timer with this key."
        ),
        .optional(
            "not_after",
            \.latest,
            "With `if_exists: replace`: the latest time to which setting the timer again "
                + "can postpone it.",
            as: "2h"
        ),
    ])
}

/// One operation in a batch of timer changes.
package struct TimerItem: PayloadStruct {
    /// What can be done to a timer.
    package enum Operation: String, WireEnum {
        case set, cancel, retry, move, rerun
    }

    package var key: String?
    package var operation = OpenEnum(Operation.set)
    package var expectedState: OpenEnum<TimerState>?
    package var request = TimerRequest()

    package init() {}

    package init(_ operation: Operation, _ key: String?, _ request: TimerRequest = TimerRequest()) {
        self.key = key
        self.operation = OpenEnum(operation)
        self.request = request
    }

    package static let table = FieldTable<Self>(
        [
            .optional(
                "key",
                \.key,
                "The timer's key; for `set`, Rota chooses one by default.",
                as: "4711"
            ),
            .defaulted(
                "op",
                \.operation,
                "What to do with the timer; `move` takes `at` or `in`, and `set` all fields."
            ),
            .optional("if_state", \.expectedState, "Change the timer only if it is in this state."),
        ],
        .fields(of: \.request)
    )
}

/// Changes to timers of one job; if any is invalid, none is applied.
package struct TimerBatchRequest: PayloadStruct {
    package static let limit = 1_000

    package var items: [TimerItem] = []

    package static let table = FieldTable<Self>([
        .always(
            "items",
            \.items,
            "Up to \(limit) changes, applied in order.",
            as: [["key": "4711", "in": "30m"]]
        ).markedRequired
    ])
}

extension TimerRequest {
    /// Where timer payloads are in a request body, as field names: for one timer, and for a batch.
    package static let payloadPaths = [
        [name(of: \.payload)], [TimerBatchRequest.name(of: \.items), name(of: \.payload)],
    ]
}
