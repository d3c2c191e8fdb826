package import Fields
internal import Messages
package import Vocabulary

/// The user-defined settings of a pool, which limits the runs of several jobs together.
package struct PoolSpec: Equatable, Sendable {
    /// How many runs of its jobs may be running at once.
    package var limit = 0
    package var rate: StartRate?
    package var description = ""
}

extension PoolSpec: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>([
        Field(
            "limit",
            \.limit,
            .integer(in: 0...100_000),
            help: "The maximum number of concurrent runs in the pool; 0 makes all runs wait.",
            example: 4
        )
        .required(write: "how many may run at once"),
        Field(
            "rate",
            \.rate,
            .parsed(
                .phrase(forms: ["N/s", "N/m", "N/h"], pattern: "^[0-9]+/[smh]$"),
                advice:
                    "1 to \(StartRate.counts.upperBound) per second, minute or hour, as in 500/s",
                parse: StartRate.init
            ),
            help:
                "The maximum number of starts per second, minute or hour in the pool, across the "
                + "cluster.",
            example: "500/s"
        ),
        Field(
            "description",
            \.description,
            .shortText,
            help: "What the pool protects.",
            example: "Connections to the warehouse."
        ),
    ])
}
