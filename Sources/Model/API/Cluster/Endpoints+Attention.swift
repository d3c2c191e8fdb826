// The endpoints for the cluster summary and for the problems that need attention.

package import Fields
package import Gossip
package import Messages
package import Vocabulary

extension Endpoints {
    package static let cluster = Endpoint<Nothing, Nothing, Nothing, ClusterView>(
        .get,
        "/v1/cluster",
        "Sums the cluster up",
        [.listsAllTenants]
    )
    package static let attention = Endpoint<Nothing, AttentionQuery, Nothing, AttentionListView>(
        .get,
        "/v1/attention",
        "Lists what needs somebody",
        [.listsAllTenants]
    )
}

/// A summary of the cluster, as one tenant sees it.
package struct ClusterView: Payload {
    package var tenant = ""
    package var revision = Revision.zero
    package var digest = ""
    package var nodesByState: [String: Int] = [:]
    package var behind: [NodeName] = []
    package var jobs = 0
    package var running = 0
    package var masters = 0
    package var attention: [AttentionView] = []
    package var otherTenants: [String: Int] = [:]
    package var isLoadingJobs = false

    package init() {}

    package var aliveNodes: Int { nodesByState[MemberState.alive.word] ?? 0 }
    /// The number of nodes, including those in states that a later release added.
    package var allNodes: Int { nodesByState.values.reduce(0, &+) }

    package static let table = FieldTable<Self>([
        .always("tenant", \.tenant, "Whose jobs and runs are counted.", as: "default"),
        .always("revision", \.revision, "That of the answering master's list."),
        .always("digest", \.digest, "The beginning of the digest of its history.", as: "9f3c1a"),
        .always(
            "nodes",
            \.nodesByState,
            "How many nodes are in each state.",
            as: ["alive": 3, "suspect": 0, "failed": 0, "left": 1]
        ),
        .always("behind", \.behind, "The living nodes whose list differs from that."),
        .always("jobs", \.jobs, "How many there are.", as: 120),
        .always("running", \.running, "How many runs are under way."),
        .always("masters", \.masters, "How many are alive."),
        .always("attention", \.attention, "What needs somebody."),
        .otherTenants(\.otherTenants),
        .defaulted("reading", \.isLoadingJobs, "The master has not read all jobs yet."),
    ])
}

/// One problem that needs attention.
package struct AttentionView: Payload {
    /// The category of a problem.
    package enum Kind: String, WireEnum {
        case failing, homeless, blocking, unreadable, member, messages, restore, sealed
        case waiting, approval, worker, store, timers

        package init(_ incidentKind: Incident.Kind) {
            self =
                switch incidentKind {
                case .failed, .lost, .succeeded, .killed: .failing
                case .noNode: .homeless
                case .unreadable: .unreadable
                case .notStarted, .late, .tooLong, .overdue, .refused: .waiting
                case .approval: .approval
                case .timers: .timers
                case .noWorker, .declarationRefused: .worker
                case .nodeDown, .runnerSilent, .sessionLost, .clockOff, .listDiverged, .diskFull,
                    .endsLate, .checkFailed,
                    .memberTrouble:
                    .member
                case .storeTrouble: .store
                case .channelTrouble, .notifierTrouble: .messages
                case .valueMissing: .sealed
                case .restore: .restore
                }
        }
    }

    package var kind = OpenEnum<Kind>(text: "")
    package var job = ""
    package var summary = ""
    package var reason: Reason?
    package var hint = ""
    package var run: RunID?
    package var ineligibility: String?
    package var member: NodeName?
    package var memberState: OpenEnum<MemberState>?
    package var failuresInARow: Int?
    /// The failed run's last log line; `.some(nil)` if it was not fetched, or there is none.
    package var lastLine: String??
    package var lastRun: RunView?
    package var tenant: String?
    package var incident: String?
    package var incidentKinds: [OpenEnum<Incident.Kind>] = []
    package var silence: SilenceView?
    package var isUnstable = false
    package var isPaused = false
    package var healthySince: Instant?
    package var since: Instant?
    package var notices: [Notice]?
    package var notRun = 0
    package var approval: RunView.Approval?

    package init() {}

    /// Creates an item; `job` is empty for a problem that concerns no job.
    package init(_ kind: Kind, job: String = "", _ reason: Reason, hint: String) {
        self.kind = OpenEnum(kind)
        self.job = job
        summary = reason.text
        self.reason = reason
        self.hint = hint
    }

    package static let table = FieldTable<Self>(
        [
            .always("kind", \.kind, "What sort of trouble it is."),
            .always("job", \.job, "The job that has it; empty if it is of none.", as: "report"),
            .always(
                "what",
                \.summary,
                "The trouble in words.",
                as: "failed at 2026-12-01T06:00:00Z"
            ),
            .coded("what", \.reason),
            .always("hint", \.hint, "What to type next.", as: "rota run logs report"),
            .optional("run", \.run, "The run that has failed, or holds its job up."),
            .optional("obstacle", \.ineligibility, "What keeps all nodes out.", as: "web1 drains"),
        ],
        [
            .optional("name", \.member, "The member that has the trouble."),
            .optional("state", \.memberState, "That member's state."),
            .optional(
                "count",
                \.failuresInARow,
                "In `/v1/attention`: failures in a row, as its incident counts them."
            ),
            .optional("said", \.lastLine, "The last line of the failed run.", as: "no such file"),
            .optional("last", \.lastRun, "The failed run."),
        ],
        [
            .optional("tenant", \.tenant, "Whose it is, unless it is everybody's.", as: "default"),
            .optional(
                "incident",
                \.incident,
                "The id of its incident.",
                as: IncidentView.exampleID
            ),
            .defaulted(
                "troubles",
                \.incidentKinds,
                "The kinds of all its incidents, that one's first."
            ),
            .optional("silence", \.silence, "Who has taken it on, or has asked for quiet."),
            .defaulted("unstable", \.isUnstable, "Whether it comes and goes.", as: true),
            .defaulted("paused", \.isPaused, "Whether its job is paused.", as: true),
            .optional("well_since", \.healthySince, "If it has been well for too short a time."),
        ],
        [
            .optional("since", \.since, "In `/v1/attention`, as the rest: when it began."),
            .optional("notices", \.notices, "Who was told, and who is next, if that is known."),
            .defaulted("not_run", \.notRun, "How many jobs after it have not run for it.", as: 4),
            .optional("approval", \.approval, "What it waits for, if that is a person."),
        ]
    )
}

/// The query parameters for listing the problems that need attention.
package struct AttentionQuery: Payload {
    package var limit: Int?
    package var incident: String?

    package init() {}

    package static let table = FieldTable<Self>([
        .limit(\.limit, "At most so many; 50 by default."),
        .optional(
            "incident",
            \.incident,
            "Only this one; nothing if it is over.",
            as: IncidentView.exampleID
        ),
    ])
}

/// The first problems that need attention, and their total number.
package struct AttentionListView: Payload {
    package var items: [AttentionView] = []
    package var total = 0
    package var otherTenants: [String: Int] = [:]

    package init() {}

    package static let table = FieldTable<Self>([
        .always("items", \.items, "Troubles of members come first, and failures last."),
        .always("total", \.total, "How many there are in all."),
        .otherTenants(\.otherTenants),
    ])
}

extension Field where Owner: Payload {
    fileprivate static func otherTenants(_ path: Path<[String: Int]>) -> Self {
        let help =
            "For a role in the whole cluster: how many things need somebody in other tenants."
        return .defaulted("elsewhere", path, help, as: ["shop": 2])
    }
}
