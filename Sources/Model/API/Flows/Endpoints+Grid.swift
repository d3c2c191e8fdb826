// The endpoint for a grid of a chain's jobs by its recent scheduled times.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let grid = Endpoint<String, GridQuery, Nothing, GridView>(
        .get,
        "/v1/jobs/{name}/grid",
        "Shows the jobs of a chain at each of its last instants"
    )
}

/// The number of scheduled times to show.
package struct GridQuery: Payload {
    package var count = 30

    package init() {}

    package static let table = FieldTable<Self>([
        .defaulted("n", \.count, "At most so many instants.", as: 10, format: .integer(in: 1...100))
    ])
}

/// The state of each job of a chain at its recent scheduled times.
package struct GridView: Payload {
    /// One job.
    package struct Row: Payload {
        package var name = ""
        package var states: [OpenEnum<StepState>?] = []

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

    package var scheduledTimes: [Instant] = []
    package var items: [Row] = []

    package init() {}

    package static let table = FieldTable<Self>([
        .always("instants", \.scheduledTimes, "Oldest first."),
        .always("items", \.items, "The jobs, each behind those that it comes after."),
    ])
}
