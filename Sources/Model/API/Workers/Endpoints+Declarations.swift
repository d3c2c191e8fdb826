// The endpoints for jobs that are defined in an application's code.
//
// Each process of the application (a worker) periodically sends its list of jobs, called a
// declaration, to a node. The node creates, updates or pauses jobs to match it.

package import Fields
internal import Manifests
package import Vocabulary

extension Endpoints {
    package static let declareJobs = Endpoint<
        Nothing, DeclarationQuery, DeclarationRequest, DeclarationView
    >(
        method: .post,
        "/v1/apply",
        "Applies the jobs that an app declares in its code",
        headers: [.workerHeader]
    )
    package static let declarations = GetEndpoint<
        Nothing, WorkersQuery, Listing<AppDeclarationView, Nothing>
    >("/v1/declarations", "Lists which workers have declared which jobs, and the outcomes")
}

/// The application and build that declare the jobs.
package struct DeclarationQuery: PayloadStruct {
    package var app = ""
    package var build = 0

    package static let table = FieldTable<Self>([
        .always("from", \.app, "The application.", as: "billing"),
        .defaulted(
            "build",
            \.build,
            "The application's build number; if several builds are running, only the jobs "
                + "declared by the highest apply.",
            as: 417,
            format: .integer(in: AppBuilds.range)
        ),
    ])
}

/// All jobs that one application process declares.
package struct DeclarationRequest: PayloadStruct {
    /// The header in which a process gives its name as a worker.
    package static let workerHeader = "Rota-Worker"

    /// The undecoded manifests, which are checked against what code is allowed to declare.
    package var manifests: [Value]?

    package static let table = FieldTable<Self>([
        Field.optional(
            "items",
            \.manifests,
            "The declared jobs, each with its name and spec.",
            as: [["name": "close-month", "spec": ["worker": ["handler": "close-month"]]]],
            format: .list(of: Value.wireFormat.described(as: job), count: .max)
        )
        .markedRequired
    ])

    private static let job = Shape.mapping([
        FieldDescription(
            "name",
            .text(bytes: .max),
            .required,
            help: "The job's name, unique in the tenant."
        ),
        FieldDescription(
            "formerly",
            [String].wireFormat.shape,
            help: "Up to 8 former names; a job with such a name is renamed to this one."
        ),
        FieldDescription(
            "spec",
            JobSpec.subject.specInAPI,
            help: "The job's spec, limited to the fields that code may set."
        ),
    ])
}

package struct DeclarationView: PayloadStruct {
    package enum Action: String, WireEnum { case create, update, pause, unchanged, refused }

    package struct Outcome: PayloadStruct {
        package var name = ""
        package var action = OpenEnum(Action.unchanged)
        package var kept: [String] = []
        package var detail: String?
        package var codedDetail: Reason?
        package var warnings: [String] = []
        package var codedWarnings: [Reason] = []

        package init() {}

        package init(_ name: String, _ action: Action, kept: [String] = []) {
            self.name = name
            self.action = OpenEnum(action)
            self.kept = kept
        }

        package static let table = FieldTable<Self>([
            .always("name", \.name, "The job's name.", as: "close-month"),
            .always(
                "action",
                \.action,
                "The action taken; a job that is no longer declared is paused."
            ),
            .always(
                "kept",
                \.kept,
                "The declared fields that were not applied, because a user or another "
                    + "process has set them differently.",
                as: ["schedule"]
            ),
            .optional("detail", \.detail, "Why the job is refused.", as: "a is declared twice"),
            .coded("detail", \.codedDetail),
            .warnings(\.warnings),
            .coded("warnings", \.codedWarnings),
        ])
    }

    package var results: [Outcome] = []
    package var supersededBy: Int?
    package var repeatMilliseconds: Int?

    package init() {}

    package init(_ results: [Outcome]) {
        self.results = results
    }

    package static let table = FieldTable<Self>([
        .always("results", \.results, "One result per job."),
        .optional(
            "superseded_by",
            \.supersededBy,
            "The number of a newer build of the app, whose declared jobs apply instead of these.",
            as: 418
        ),
        .optional(
            "repeat_ms",
            \.repeatMilliseconds,
            "The milliseconds after which to declare again, if sooner than in a minute.",
            as: 5_000
        ),
    ])
}

/// A list of jobs that one or more processes of an app have declared, and what came of it.
package struct AppDeclarationView: PayloadStruct {
    /// Whether the declared definition of a job is in effect.
    ///
    /// `superseded` means that another definition has replaced it, and `contested` that it waits
    /// for a worker with a conflicting definition to stop.
    package enum State: String, WireEnum { case applied, superseded, contested, refused }

    package var app = ""
    package var id = ""
    package var build = 0
    package var state = OpenEnum(State.applied)
    package var workers: [String] = []
    package var hasOtherWorkers = false
    package var since = Instant.epoch
    package var lastSeen = Instant.epoch
    package var jobs: [DeclaredJobView] = []

    /// The position in the list of declarations.
    package var cursor: String { "\(app) \(since) \(id)" }

    package static let table = FieldTable<Self>([
        .always("app", \.app, "The application.", as: "billing"),
        .always("id", \.id, "A hash of the build and the declared jobs.", as: "1x9k2m4q7c0fz"),
        .always("build", \.build, "The build of the workers' code.", as: 417),
        .always("state", \.state, "The most serious state among the jobs."),
        .always(
            "workers",
            \.workers,
            "Up to 16 workers that have sent this declaration, the most recent first.",
            as: ["web3/2117/8f3c"]
        ),
        .defaulted(
            "other_workers",
            \.hasOtherWorkers,
            "Whether further workers, or workers that gave no name, have sent it too.",
            as: true
        ),
        .always("since", \.since, "When the declaration was first sent."),
        .always("seen", \.lastSeen, "When it was last sent, to within 30 seconds."),
        .always("jobs", \.jobs, "The declared jobs."),
    ])
}

/// What came of one declared job.
package struct DeclaredJobView: PayloadStruct {
    package var name = ""
    package var state = OpenEnum(AppDeclarationView.State.applied)
    package var detail: String?
    package var codedDetail: Reason?

    package static let table = FieldTable<Self>([
        .always("name", \.name, "The job's name.", as: "close-month"),
        .always(
            "state",
            \.state,
            "Whether this definition applies, was replaced by another, waits for a worker that "
                + "disagrees to stop, or is refused."
        ),
        .optional(
            "detail",
            \.detail,
            "Why the job is contested or refused; given for the first ten such jobs.",
            as: "a is declared twice"
        ),
        .coded("detail", \.codedDetail),
    ])
}
