// The endpoint for a table of states: a row per job linked by `after`, a column per scheduled time.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let grid = GetEndpoint<String, GridQuery, GridView>(
        "/v1/jobs/{name}/grid",
        "Shows the states of a chain's jobs at its recent scheduled times"
    )
}

/// The number of scheduled times to show.
package struct GridQuery: PayloadStruct {
    package var count = 30

    package static let table = FieldTable<Self>([
        .defaulted(
            "n",
            \.count,
            "The maximum number of scheduled times.",
            as: 10,
            format: .integer(in: 1...100)
        )
    ])
}

/// The state of each job of a chain at its recent scheduled times.
package struct GridView: PayloadStruct {
    package struct Row: PayloadStruct {
        package var name = ""
        package var states: [OpenEnum<StepState>?] = []

        package static let table = FieldTable<Self>([
            .always("name", \.name, "The job's name.", as: "report"),
            .always(
                "states",
                \.states,
                "The job's state at each scheduled time; null if the store timed out.",
                as: ["succeeded"]
            ),
        ])
    }

    package var scheduledTimes: [Instant] = []
    package var items: [Row] = []

    package static let table = FieldTable<Self>([
        .always("instants", \.scheduledTimes, "The scheduled times, oldest first."),
        .always("items", \.items, "The jobs in dependency order, upstream first."),
    ])
}
