// The endpoints for the cluster summary and for the problems that need attention.

package import Fields
package import Gossip
package import Messages
package import Vocabulary

extension Endpoints {
    package static let cluster = GetEndpoint<Nothing, Nothing, ClusterView>(
        "/v1/cluster",
        "Shows a summary of the cluster",
        [.listsAllTenants]
    )
    package static let attention = GetEndpoint<Nothing, AttentionQuery, AttentionListView>(
        "/v1/attention",
        "Lists the problems that need attention",
        [.listsAllTenants]
    )
}

/// A summary of the cluster, as one tenant sees it.
package struct ClusterView: PayloadStruct {
    package var tenant = ""
    package var revision = Revision.zero
    package var digest = ""
    package var nodesByState: [String: Int] = [:]
    package var behind: [NodeName] = []
    package var jobs = 0
    package var running = 0
    package var busiestJobs: [String: Int] = [:]
    package var masters = 0
    package var attention: [AttentionView] = []
    package var otherTenants: [String: Int] = [:]
    package var isLoadingJobs = false

    package var aliveNodes: Int { nodesByState[MemberState.alive.word] ?? 0 }
    /// The number of nodes, including those in states that a later release added.
    package var allNodes: Int { nodesByState.values.reduce(0, &+) }

    package static let table = FieldTable<Self>([
        .always("tenant", \.tenant, "The tenant whose jobs and runs are counted.", as: "default"),
        .always("revision", \.revision, "The job list revision on the responding master."),
        .always(
            "digest",
            \.digest,
            "A short hash of all edits to the job list; members with the same edits have "
                + "the same hash.",
            as: "9f3c1a"
        ),
        .always(
            "nodes",
            \.nodesByState,
            "How many nodes are in each state.",
            as: ["alive": 3, "suspect": 0, "failed": 0, "left": 1]
        ),
        .always("behind", \.behind, "The live nodes whose job list differs from the master's."),
        .always("jobs", \.jobs, "The number of jobs.", as: 120),
        .always("running", \.running, "The number of runs in progress."),
        .defaulted(
            "busiest_jobs",
            \.busiestJobs,
            "Up to three jobs with 16 or more runs in progress, with their numbers. In an answer "
                + "about all tenants, a name begins with the tenant and a colon.",
            as: ["reminders": 45]
        ),
        .always("masters", \.masters, "The number of live masters."),
        .always("attention", \.attention, "The problems that need attention."),
        .otherTenants(\.otherTenants),
        .defaulted("reading", \.isLoadingJobs, "True if the master is still loading jobs."),
    ])
}

/// One problem that needs attention.
package struct AttentionView: PayloadStruct {
    /// The category of a problem.
    ///
    /// `homeless`: no node can run a job. `blocking`: a run holds up its job's later starts.
    /// `sealed`: an encrypted value is missing. `waiting`: a run is late, was refused or takes too
    /// long. `messages`: notifications cannot be delivered.
    package enum Kind: String, WireEnum {
        case failing, homeless, blocking, unreadable, member, messages, restore, sealed
        case waiting, approval, worker, store, timers, hold

        package init(_ incidentKind: Incident.Kind) {
            self =
                switch incidentKind {
                case .failed, .lost, .leftovers, .succeeded, .killed: .failing
                case .noNode: .homeless
                case .unreadable: .unreadable
                case .notStarted, .late, .tooLong, .overdue, .refused, .decidedAhead: .waiting
                case .approval: .approval
                case .timers: .timers
                case .noWorker, .declarationRefused: .worker
                case .nodeDown, .runnerSilent, .sessionLost, .clockOff, .listDiverged, .diskFull,
                    .endsLate, .checkFailed,
                    .memberTrouble:
                    .member
                case .storeTrouble: .store
                case .channelTrouble, .notifierTrouble, .unsentMail: .messages
                case .valueMissing: .sealed
                case .restore: .restore
                case .hold: .hold
                }
        }
    }

    package var kind = OpenEnum<Kind>(text: "")
    package var job = ""
    package var summary = ""
    /// `summary` as a code with values, which clients can translate.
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
    package var scheduledTime: Instant?
    package var causeKey: String?
    package var cause: OpenEnum<Incident.Kind>?
    package var jobs: [String] = []
    package var channel: String?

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
            .always("kind", \.kind, "The category of the problem."),
            .always(
                "job",
                \.job,
                "The affected job; empty if the problem is not about a job.",
                as: "report"
            ),
            .always(
                "what",
                \.summary,
                "A description of the problem.",
                as: "failed at 2026-12-01T06:00:00Z"
            ),
            .coded("what", \.reason),
            .always("hint", \.hint, "The suggested next command.", as: "rota run logs report"),
            .optional("run", \.run, "The run that failed or is blocking its job."),
            .optional(
                "obstacle",
                \.ineligibility,
                "Why no node can run the job.",
                as: "web1 drains"
            ),
        ],
        [
            .optional("name", \.member, "The affected member."),
            .optional("state", \.memberState, "The affected member's state."),
            .optional(
                "count",
                \.failuresInARow,
                "The number of failures in the incident; only in `/v1/attention`."
            ),
            .optional(
                "said",
                \.lastLine,
                "The last output line of the failed run.",
                as: "no such file"
            ),
            .optional("last", \.lastRun, "The failed run."),
        ],
        [
            .optional(
                "tenant",
                \.tenant,
                "The affected tenant; omitted for cluster-wide problems.",
                as: "default"
            ),
            .optional(
                "incident",
                \.incident,
                "The id of the incident that tracks this problem.",
                as: IncidentView.exampleID
            ),
            .defaulted(
                "troubles",
                \.incidentKinds,
                "The kinds of all incidents grouped into this problem; the first is the "
                    + "kind of the one in the field `incident`."
            ),
            .optional(
                "silence",
                \.silence,
                "The acknowledgement or silence that covers the problem."
            ),
            .defaulted("unstable", \.isUnstable, "Whether the problem is flapping.", as: true),
            .defaulted("paused", \.isPaused, "Whether the affected job is paused.", as: true),
            .healthySince(\.healthySince),
        ],
        [
            .optional(
                "since",
                \.since,
                "When the problem began. Only `/v1/attention` returns this field, "
                    + "`notices`, `not_run` and `approval`."
            ),
            .optional(
                "notices",
                \.notices,
                "Who has been notified of the problem and who will be notified next, if known."
            ),
            .defaulted(
                "not_run",
                \.notRun,
                "The number of downstream jobs that did not run because of this problem.",
                as: 4
            ),
            .optional("approval", \.approval, "The approval that the job is waiting for, if any."),
            .optional("instant", \.scheduledTime, "The scheduled time that the problem is about."),
            .defaulted(
                "jobs",
                \.jobs,
                "The first 100 of the jobs, if the problem stands for many that no node can run.",
                as: ["backup"]
            ),
            .optional("channel", \.channel, "The channel that fails, if any.", as: "ops"),
            .optional(
                "cause_key",
                \.causeKey,
                "An opaque key that problems with the same cause share; only in `/v1/attention`.",
                as: "9f3c1a"
            ),
            .optional(
                "cause",
                \.cause,
                "The kind of the incident that has caused this one, if known."
            ),
        ]
    )
}

package struct AttentionQuery: PayloadStruct {
    package var limit: Int?
    package var job: String?
    package var incident: String?

    package static let table = FieldTable<Self>([
        .limit(\.limit, "The maximum number of items; 50 by default."),
        .optional("job", \.job, "Return only the problems of this job and its app.", as: "report"),
        .optional(
            "incident",
            \.incident,
            "Return only this incident, or nothing if it is resolved.",
            as: IncidentView.exampleID
        ),
    ])
}

/// The first problems that need attention, and their total number.
package struct AttentionListView: PayloadStruct {
    package var items: [AttentionView] = []
    package var total = 0
    package var otherTenants: [String: Int] = [:]

    package static let table = FieldTable<Self>([
        .always(
            "items",
            \.items,
            "The problems; those of nodes and masters come first, and failed jobs last."
        ),
        .always("total", \.total, "The total number of problems."),
        .otherTenants(\.otherTenants),
    ])
}

extension Field where Owner: Payload {
    static func recipient(_ path: Path<String>) -> Self {
        .defaulted("to", path, "The recipient, if not the channel's default.", as: "ada")
    }

    static func healthySince(_ path: Path<Instant?>) -> Self {
        .optional(
            "well_since",
            path,
            "When the problem stopped occurring; set while Rota waits to see if it returns "
                + "before resolving the incident."
        )
    }

    fileprivate static func otherTenants(_ path: Path<[String: Int]>) -> Self {
        let help =
            "The number of problems in each other tenant; shown only to callers with a "
            + "cluster-wide role."
        return .defaulted("elsewhere", path, help, as: ["shop": 2])
    }
}
