// The API representation of a run.

package import Fields
package import Vocabulary

extension RunState: WireEnum {
    /// The state's name in the API; an open run is shown as "running", which is never stored.
    package var word: String { isOpen ? Self.runningName : rawValue }
    /// The stored name of the state, if it differs from that in the API.
    package var synonym: String? { isOpen ? rawValue : nil }
}

extension UnconfirmedEnd: WireEnum {}

/// One run, in lists, in the feed of events and by itself.
package struct RunView: PayloadStruct {
    package var id = RunID("")
    package var job = ""
    package var tenant = ""
    package var scheduledTime = Instant.epoch
    package var attempt = 1
    package var shard = Shard.whole.description
    package var origin = CauseView()
    package var fence: Int64 = 0
    package var revision = Revision.zero
    package var node = NodeName("")
    package var state = OpenEnum<RunState>(text: "")
    package var claimed = Instant.epoch
    package var finished: Instant?
    package var durationMilliseconds: Int64?
    package var exit: Exit?
    package var reason = ""
    /// The text in `reason` as a code with values, which clients can translate.
    package var ending: Reason?
    package var kill: Kill?
    package var isLost = false
    /// Why the run's work may still be running.
    ///
    /// It is `nil` if not reported (in lists, or by 0.2.0), and `.some(nil)` if there is no doubt.
    package var unconfirmedEnd: Doubt??
    package var progress: Progress?
    package var results: [String: String] = [:]
    package var dropped: [DroppedResult] = []
    package var parameters: [String: String] = [:]
    /// The results received from other jobs, keyed by job name, a dot, and result name.
    package var givenResults: [String: String] = [:]
    package var startParameters: [String: String] = [:]
    package var shards: Parts?
    package var approval: Approval?
    package var mark: Mark?
    package var lastLine: String?
    package var traceID: String?
    package var pod: String?
    package var successor: RunID?

    package init() {}

    /// Creates the view; pass `isLost` if the run is unfinished and its node's lease has ended.
    ///
    /// The run is then shown as lost, unless its work can continue without that node.
    package init(_ run: RunRecord, isLost: Bool = false) {
        let isLost = isLost && !run.outlivesNode
        id = run.id
        job = run.name.name
        tenant = run.name.tenant
        scheduledTime = run.key.scheduledTime
        attempt = run.key.attempt
        shard = run.key.shard.description
        origin = CauseView(run.cause)
        fence = run.fence.rawValue
        revision = run.revision
        node = run.node
        state = OpenEnum(run.state.isOpen && isLost ? .lost : run.state)
        claimed = run.claimedAt
        finished = run.finishedAt
        durationMilliseconds = run.finishedAt.map { run.claimedAt.duration(to: $0).milliseconds }
        exit = run.exit.map { status in
            switch status {
            case .code(let code): Exit(kind: OpenEnum(.code), number: Int(code))
            case .signal(let signal): Exit(kind: OpenEnum(.signal), number: Int(signal))
            case .httpStatus(let status): Exit(kind: OpenEnum(.http), number: status)
            }
        }
        reason = run.reason
        ending = run.ending.reason
        kill = run.kill.map { Kill(author: $0.author, ordered: $0.requestedAt, grace: $0.grace) }
        self.isLost = isLost
        mark = Mark(run)
        pod = run.values.pod.map { "\($0.site)/\($0.name)" }
        successor = run.values.pod?.successor
        // A Pod that waits for a node to take it over shows that as its reason.
        guard run.isUnwatched else { return }
        ending = Reasons.endings.podUnwatched()
        reason = Reasons.endings.podUnwatched().text
    }

    /// Whether the run has ended in a state that lets downstream jobs proceed.
    package var wentWell: Bool { state.known?.isSuccessful == true }

    package static let table = FieldTable<Self>(
        [
            .always("id", \.id, "The run's id; it starts with a timestamp, so ids sort by age."),
            .job(\.job),
            .tenant(\.tenant),
            .always("instant", \.scheduledTime, "The run's scheduled time."),
            .always("attempt", \.attempt, "The attempt number, starting at 1."),
            .always("shard", \.shard, "The shard number and the shard count.", as: "1/1"),
        ],
        .fields(of: \.origin),
        [
            .always(
                "fence",
                \.fence,
                "The fencing token, which increases with every run of the job.",
                as: 41
            ),
            .always("rev", \.revision, "The revision of the job definition that the run uses."),
            .always("node", \.node, "The node that claimed the run."),
            .always("state", \.state, "The run's state.", as: "failed"),
            .always("claimed", \.claimed, "When the run started."),
            .always("finished", \.finished, "When the run ended."),
            .always("duration_ms", \.durationMilliseconds, "The run's duration.", as: 1_250),
            .always("exit", \.exit, "The task's exit code, signal or HTTP status."),
            .always("reason", \.reason, "The reason for the outcome, if any.", as: ""),
            .coded("reason", \.ending),
            .always("kill", \.kill, "The request to kill the run, if any."),
            .always("lost", \.isLost, "Whether the run's node has lost its session in the store."),
        ],
        [
            .optional(
                "pod",
                \.pod,
                "The run's Kubernetes Pod, as `CLUSTER/NAMESPACE/NAME`.",
                as: "prod/shop/a-01m"
            ),
            .optional("successor", \.successor, "The run that took over this run's Pod."),
            .optional(
                "unconfirmed",
                \.unconfirmedEnd,
                "Why the task may still be running although the run is recorded as ended; "
                    + "omitted in lists."
            ),
            .optional(
                "trace_id",
                \.traceID,
                "The run's trace id; omitted in lists.",
                as: "5b8aa5a2d2c872e8321cf37308d69df2"
            ),
            .optional(
                "progress",
                \.progress,
                "The progress printed with `::progress`; omitted in lists."
            ),
            .defaulted(
                "results",
                \.results,
                "The results printed with `::set`; omitted in lists.",
                as: ["rows": "1200"]
            ),
        ],
        [
            .defaulted(
                "dropped",
                \.dropped,
                "The results that were not passed to downstream jobs; omitted in lists."
            ),
            .defaulted(
                "parameters",
                \.parameters,
                "The run's parameter values; omitted in lists.",
                as: ["day": "2026-12-01"]
            ),
            .defaulted(
                "given",
                \.givenResults,
                "The results received from other jobs; omitted in lists.",
                as: ["load.rows": "1200"]
            ),
            .defaulted(
                "start_parameters",
                \.startParameters,
                "The parameters that the chain was started with; omitted in lists.",
                as: ["day": "2026-12-01"]
            ),
            .optional(
                "said",
                \.lastLine,
                "The run's last output line, if requested.",
                as: "no such file"
            ),
            .optional(
                "parts",
                \.shards,
                "For a shard: the status of all shards of its scheduled time."
            ),
            .optional("approval", \.approval, "The approval that the run is waiting for, if any."),
            .optional(
                "marked",
                \.mark,
                "Who manually marked this scheduled time as done. Lists show this only on "
                    + "the run record that the marking created."
            ),
        ]
    )
}

extension RunView {
    package struct Exit: PayloadStruct {
        package enum Kind: String, WireEnum { case code, signal, http }

        package var kind = OpenEnum(Kind.code)
        package var number = 0

        package static let table = FieldTable<Self>([
            .always("kind", \.kind, "Whether `value` is an exit code, a signal or an HTTP status."),
            .always("value", \.number, "The exit code, signal or HTTP status."),
        ])
    }

    package struct Kill: PayloadStruct {
        package var author = ""
        package var ordered = Instant.epoch
        package var grace: Duration?

        package static let table = FieldTable<Self>([
            .always("by", \.author, "Who requested the kill.", as: "ada"),
            .always("at", \.ordered, "When the kill was requested."),
            .always(
                "grace",
                \.grace,
                "The grace period between TERM and KILL; null means the job's setting."
            ),
        ])
    }

    /// The reason that work may still be running although its run is no longer open.
    package struct Doubt: PayloadStruct {
        package var cause = OpenEnum(UnconfirmedEnd.nodeSilent)
        package var detail = ""
        package var hint = ""

        package init() {}

        package init(_ cause: UnconfirmedEnd, on node: NodeName) {
            self.cause = OpenEnum(cause)
            detail = cause.detail(on: node.text)
            hint = cause.hint(on: node.text)
        }

        package static let table = FieldTable<Self>([
            .always("cause", \.cause, "Why the end of the run is unconfirmed."),
            .always(
                "detail",
                \.detail,
                "A human-readable explanation of `cause`.",
                as: .of(sample.detail)
            ),
            .always("hint", \.hint, "The suggested next step.", as: .of(sample.hint)),
        ])

        private static let sample = Self(.nodeSilent, on: NodeName("web1"))
    }

    package struct Progress: PayloadStruct {
        package var percent = 0
        package var text = ""

        package init() {}

        package init(percent: Int, text: String) {
            self.percent = percent
            self.text = text
        }

        package static let table = FieldTable<Self>([
            .always("percent", \.percent, "The percentage done, from 0 to 100.", as: 40),
            .always("text", \.text, "A description of the current step.", as: "copying"),
        ])
    }
}

/// The cause of a run or a start, inlined into the enclosing response.
package struct CauseView: PayloadStruct {
    package var word = ""
    package var detail = ""

    package init() {}

    package init(_ cause: Cause) {
        word = cause.word
        detail = cause.detail
    }

    /// The parsed cause, or `nil` for one that a later release added.
    package var cause: Cause? { Cause(word: word, detail: detail) }

    package static let table = FieldTable<Self>([
        .always(
            "cause",
            \.word,
            "Why the run starts, such as `schedule`, `manual`, `retry` or `after`.",
            as: "manual"
        ),
        .always(
            "cause_detail",
            \.detail,
            """
            Depending on `cause`: the user who requested the run, the id of the run being \
            retried, the timer's key, or the node that a shard is meant for; otherwise empty.
            """,
            as: "ada"
        ),
    ])
}
