// Jobs that an application's code declares at a node.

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
            format: .integer(in: 0...1 << 53)
        ),
    ])
}

/// All jobs that one application process declares.
package struct DeclarationRequest: PayloadStruct {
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
            "spec",
            JobSpec.subject.specInAPI,
            help: "The job's spec, limited to the fields that code may set."
        ),
    ])
}

/// The result of a declaration.
package struct DeclarationView: PayloadStruct {
    /// What was done to a job.
    package enum Action: String, WireEnum { case create, update, pause, unchanged }

    /// The result for one job.
    package struct Outcome: PayloadStruct {
        package var name = ""
        package var action = OpenEnum(Action.unchanged)
        package var kept: [String] = []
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
            .warnings(\.warnings),
            .coded("warnings", \.codedWarnings),
        ])
    }

    package var results: [Outcome] = []
    package var supersededBy: Int?

    package init() {}

    package init(_ results: [Outcome], supersededBy: Int? = nil) {
        self.results = results
        self.supersededBy = supersededBy
    }

    package static let table = FieldTable<Self>([
        .always("results", \.results, "One result per job."),
        .optional(
            "superseded_by",
            \.supersededBy,
            "The number of a newer build of the app, whose declared jobs apply instead of these.",
            as: 418
        ),
    ])
}
