// The endpoints with which operators manage workers and their apps.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let workers = GetEndpoint<Nothing, WorkersQuery, WorkerListing>(
        "/v1/workers",
        "Lists workers, executors and drained hosts, by app"
    )
    package static let pauseApp = Endpoint<String, Nothing, Nothing, AppView>(
        method: .post,
        "/v1/apps/{app}:pause",
        "Pauses all jobs of an app"
    )
    package static let resumeApp = Endpoint<String, Nothing, Nothing, AppView>(
        method: .post,
        "/v1/apps/{app}:resume",
        "Resumes a paused app"
    )
    package static let drainWorkers = Endpoint<String, Nothing, Nothing, WorkerHostView>(
        method: .post,
        "/v1/workers/{id}:drain",
        "Stops offering runs to a host's workers"
    )
    package static let undrainWorkers = Endpoint<String, Nothing, Nothing, WorkerHostView>(
        method: .post,
        "/v1/workers/{id}:undrain",
        "Resumes offering runs to a host's workers"
    )
}

package typealias WorkerListing = Listing<WorkerView, Nothing>

package struct WorkersQuery: PayloadStruct {
    package var app: String?
    package var page = PageQuery()

    package static let table = FieldTable<Self>(
        [.optional("app", \.app, "Only workers of this application.", as: "billing")],
        .fields(of: \.page)
    )
}

/// A worker, an executor of XXL-JOB, or a host that is drained.
package struct WorkerView: PayloadStruct {
    package enum Kind: String, WireEnum { case worker, executor, drain }

    /// The current state of a worker, executor or host.
    ///
    /// A worker is `draining` if an operator stopped offers to it, `leaving` if it declined further
    /// offers itself, and `silent` if it has not made contact lately. An executor is `registered`
    /// or `draining`, and a host is `drained`.
    package enum State: String, WireEnum {
        case idle, working, draining, leaving, silent, registered, drained
    }

    package var kind = OpenEnum(Kind.worker)
    package var app = ""
    package var name = ""
    package var state = OpenEnum<State>(text: "")
    package var build: Int?
    package var node: NodeName?
    package var handlers: [String]?
    package var runs: [RunID]?
    package var slots: Int?
    package var lastSeen: Instant?
    package var isAppPaused = false

    /// Whether this is `host` itself, a worker named `host/…`, or an executor at `…//host:PORT`.
    package func isOn(_ host: String) -> Bool {
        name == host || name.hasPrefix(host + "/") || name.contains("//\(host):")
    }

    package static let table = FieldTable<Self>([
        .always("kind", \.kind, "A worker, an executor of XXL-JOB, or a host that is drained."),
        .always(
            "app",
            \.app,
            "The worker's application; empty if the entry is a drained host.",
            as: "billing"
        ),
        .always(
            "name",
            \.name,
            "The name of the worker or host; for an XXL-JOB executor, its address.",
            as: "web3/2117/8f3c"
        ),
        .always("state", \.state, "The current state."),
        .optional("build", \.build, "The build of a worker's code.", as: 417),
        .optional("node", \.node, "The node that the worker last contacted."),
        .optional(
            "handlers",
            \.handlers,
            "The handlers that the worker can run.",
            as: ["close-month"]
        ),
        .optional("runs", \.runs, "The worker's active runs."),
        .optional(
            "slots",
            \.slots,
            "The worker's maximum number of concurrent runs, if reported.",
            as: 8
        ),
        .defaulted("app_paused", \.isAppPaused, "Whether its application is paused.", as: true),
        .optional("seen", \.lastSeen, "When the worker or executor last made contact."),
    ])
}

/// An application whose jobs were paused or resumed.
package struct AppView: PayloadStruct {
    package var name = ""
    package var jobs: [String] = []

    package static let table = FieldTable<Self>([
        .always("name", \.name, "The application's name.", as: "billing"),
        .always("jobs", \.jobs, "The names of the app's jobs.", as: ["close-month"]),
    ])
}

/// A host whose workers were drained or undrained.
package struct WorkerHostView: PayloadStruct {
    package var name = ""
    package var workers: [WorkerView] = []

    package static let table = FieldTable<Self>([
        .always("name", \.name, "The name of the host, or of one worker.", as: "web3"),
        .always("workers", \.workers, "The host's workers, with their remaining runs."),
    ])
}
