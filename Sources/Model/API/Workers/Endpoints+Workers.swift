// The endpoints with which operators manage workers and their apps.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let workers = Endpoint<Nothing, WorkersQuery, Nothing, WorkerListing>(
        .get,
        "/v1/workers",
        "Lists workers, executors and drained hosts, by app"
    )
    package static let pauseApp = Endpoint<String, Nothing, Nothing, AppView>(
        .post,
        "/v1/apps/{app}:pause",
        "Pauses all jobs of an app"
    )
    package static let resumeApp = Endpoint<String, Nothing, Nothing, AppView>(
        .post,
        "/v1/apps/{app}:resume",
        "Takes that pause back"
    )
    package static let drainWorkers = Endpoint<String, Nothing, Nothing, WorkerHostView>(
        .post,
        "/v1/workers/{id}:drain",
        "Has the workers of a host take no more runs"
    )
    package static let undrainWorkers = Endpoint<String, Nothing, Nothing, WorkerHostView>(
        .post,
        "/v1/workers/{id}:undrain",
        "Has them take runs again"
    )
}

/// A page of workers.
package typealias WorkerListing = Listing<WorkerView, Nothing>

/// The filters for listing workers.
package struct WorkersQuery: Payload {
    package var app: String?
    package var page = PageQuery()

    package init() {}

    package static let table = FieldTable<Self>(
        [.optional("app", \.app, "Only this application's.", as: "billing")],
        .fields(of: \.page)
    )
}

/// A worker, an executor of XXL-JOB, or a host that is drained.
package struct WorkerView: Payload {
    /// The kind of an entry in the list of workers.
    package enum Kind: String, WireEnum { case worker, executor, drain }

    /// The current state of a worker, executor or host.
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

    package init() {}

    /// Whether this entry runs on `host`, or has that name itself.
    package func isOn(_ host: String) -> Bool {
        name == host || name.hasPrefix(host + "/") || name.contains("//\(host):")
    }

    package static let table = FieldTable<Self>([
        .always("kind", \.kind, "A worker, an executor of XXL-JOB, or a host that is drained."),
        .always("app", \.app, "Its application; empty for a drain.", as: "billing"),
        .always("name", \.name, "Of an executor, its address.", as: "web3/2117/8f3c"),
        .always("state", \.state, "What it is doing."),
        .optional("build", \.build, "The build of a worker's code.", as: 417),
        .optional("node", \.node, "The node that has heard a worker last."),
        .optional("handlers", \.handlers, "What a worker can run.", as: ["close-month"]),
        .optional("runs", \.runs, "Those that a worker has under way."),
        .optional("slots", \.slots, "How many it can have at once, if it says so.", as: 8),
        .defaulted("app_paused", \.isAppPaused, "Whether its application is paused.", as: true),
        .optional("seen", \.lastSeen, "When it was heard last."),
    ])
}

/// An application whose jobs were paused or resumed.
package struct AppView: Payload {
    package var name = ""
    package var jobs: [String] = []

    package init() {}

    package static let table = FieldTable<Self>([
        .always("name", \.name, "That of the application.", as: "billing"),
        .always("jobs", \.jobs, "The names of all its jobs.", as: ["close-month"]),
    ])
}

/// A host whose workers were drained or undrained.
package struct WorkerHostView: Payload {
    package var name = ""
    package var workers: [WorkerView] = []

    package init() {}

    package static let table = FieldTable<Self>([
        .always("name", \.name, "That of the host, or of one worker.", as: "web3"),
        .always("workers", \.workers, "Those on it, with the runs that they still have."),
    ])
}
