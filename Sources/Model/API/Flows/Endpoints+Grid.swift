// A chain's jobs against its last instants.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let grid = Endpoint<String, GridQuery, Nothing, GridView>(
        .get,
        "/v1/jobs/{name}/grid",
        "Shows the jobs of a chain at each of its last instants"
    )
}

/// How many instants are asked for.
package struct GridQuery: Payload {
    package var count = 30

    package init() {}

    package static let table = FieldTable<Self>([
        .standard("n", \.count, "At most so many instants.", as: 10, format: .integer(in: 1...100))
    ])
}

/// What became of the last instants of a chain.
package struct GridView: Payload {
    /// One job.
    package struct Row: Payload {
        package var name = ""
        package var states: [Word<StepState>?] = []

        package init() {}

        package static let table = FieldTable<Self>([
            .always("name", \.name, "That of the job.", as: "report"),
            .always(
                "states",
                \.states,
                "One for each instant; null if the store was too slow to tell.",
                as: ["succeeded"]
            ),
        ])
    }

    package var instants: [Instant] = []
    package var items: [Row] = []

    package init() {}

    package static let table = FieldTable<Self>([
        .always("instants", \.instants, "Oldest first."),
        .always("items", \.items, "The jobs, each behind those that it comes after."),
    ])
}
