// The endpoints at which masters and nodes report on themselves.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let health = text("/healthz", "Reports whether the process is alive")
    package static let readiness = text("/readyz", "Reports whether the member is ready")
    package static let metrics = GetEndpoint<Nothing, MetricsQuery, Nothing>(
        "/metrics",
        "Returns Prometheus metrics",
        media: [EndpointDescription.text]
    )
    package static let openAPI = GetEndpoint<Nothing, Nothing, Nothing>(
        "/v1/openapi.json",
        "Describes the API",
        media: ["application/json"]
    )
    /// Returns the release; served by masters only.
    package static let release = GetEndpoint<Nothing, Nothing, ReleaseView>(
        "/version",
        "Shows the release version"
    )
    /// Lists routes and limits; served by masters only.
    package static let index = GetEndpoint<Nothing, Nothing, IndexView>(
        "/v1",
        "Lists routes and limits"
    )
    /// Returns a node's status; served by nodes only.
    package static let nodeStatus = GetEndpoint<Nothing, Nothing, NodeStatusView>(
        "/v1/node",
        "Shows this node's status"
    )

    static func text(
        _ pattern: String,
        _ summary: String
    ) -> Endpoint<Nothing, Nothing, Nothing, Nothing> {
        Endpoint(pattern, summary, media: [EndpointDescription.text])
    }
}

/// The jobs that a scrape has metrics of; nodes accept it too, so that all targets can share a URL.
package struct MetricsQuery: PayloadStruct {
    package var terms = ""

    package static let table = FieldTable<Self>([.jobTerms(\.terms)])
}

/// The release of a master.
package struct ReleaseView: PayloadStruct {
    package var version = rotaVersion

    package static let table = FieldTable<Self>([.release("version", \.version)])
}

/// All routes of a master, and its limits.
package struct IndexView: PayloadStruct {
    package struct Input: PayloadStruct {
        package var parameters: [String] = []
        package var body: [String]?

        package static let table = FieldTable<Self>([
            .always(
                "parameters",
                \.parameters,
                "The names of the route's query parameters.",
                as: ["limit"]
            ),
            .optional(
                "body",
                \.body,
                "The fields of the route's request body, if it takes one.",
                as: ["reason"]
            ),
        ])
    }

    package var version = rotaVersion
    package var api = "v1"
    package var limits: [String: Int] = [:]
    package var routes: [String] = []
    package var inputs: [String: Input] = [:]

    package static let table = FieldTable<Self>([
        .release("version", \.version),
        .always("api", \.api, "The version of the API.", as: "v1"),
        .always(
            "limits",
            \.limits,
            "The server's limits by name; names of sizes end in `_bytes`.",
            as: ["page": 1_000]
        ),
        .always("routes", \.routes, "The method and path of each route.", as: ["GET /v1/nodes"]),
        .always(
            "takes",
            \.inputs,
            "The parameters and body fields that each route accepts.",
            as: ["GET /v1/nodes": ["parameters": ["limit", "cursor"]]]
        ),
    ])
}

/// A node's status, as reported by the node itself.
package struct NodeStatusView: PayloadStruct {
    package var name = NodeName("")
    package var version = rotaVersion
    package var revision = Revision.zero
    package var jobs = 0
    package var openRuns = 0
    package var slots = 0
    package var isDraining = false
    package var unreported = 0
    package var zoneData = ""

    package static let table = FieldTable<Self>([
        .memberName(\.name),
        .release("version", \.version),
        .always("revision", \.revision, "The revision of the node's copy of the job list."),
        .always("jobs", \.jobs, "The number of jobs in the node's scheduler.", as: 120),
        .always("open_runs", \.openRuns, "The number of runs in progress on the node."),
        .always("slots", \.slots, "The number of slots for concurrent runs.", as: 64),
        .draining(\.isDraining),
        .always(
            "unreported",
            \.unreported,
            "The number of run results not yet reported to the store.",
            as: 0
        ),
        .zoneData("tzdata", \.zoneData),
    ])
}

extension Field where Owner: Payload {
    static func memberName(_ path: Path<NodeName>) -> Self {
        .always("name", path, "The member's name, which is unique in its cluster.")
    }

    static func release(_ name: String, _ path: Path<String>) -> Self {
        .always(name, path, "The Rota release that the member runs.", as: "0.2.0")
    }

    static func zoneData(_ name: String, _ path: Path<String>) -> Self {
        .always(name, path, "The member's tzdata (time zone data) version.", as: "2026a")
    }

    static func draining(_ path: Path<Bool>) -> Self {
        .always("draining", path, "Whether the node is draining, and so accepts no new runs.")
    }
}
