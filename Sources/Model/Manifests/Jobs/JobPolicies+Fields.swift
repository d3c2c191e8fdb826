// The fields of a job's `retries`, `alerts`, `where` and `keep`.

package import Fields
internal import Messages
package import Vocabulary

extension RetryPolicy: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>([
        Field("limit", \.limit, count, help: "The maximum number of retries of a failed run."),
        Field(
            "backoff",
            \.backoff,
            .duration(in: Limits.backoff),
            help: """
                The delay before the first retry. It doubles with each attempt, and each wait is \
                shortened at random by up to half. If it equals `backoff_limit`, every wait is \
                exactly this long.
                """
        )
        // This sets the default of `backoff_limit`, which is decoded next and may override it.
        .then { policy, _ in policy.backoffLimit = policy.defaultBackoffLimit },
        Field(
            "backoff_limit",
            \.backoffLimit,
            .duration(in: Limits.backoff),
            help: "The longest delay. If not given, it is at least `backoff`."
        )
        .encoded { $0.backoffLimit != $0.defaultBackoffLimit }
        .checked { policy, members in
            guard policy.backoff > policy.backoffLimit else { return }
            let least = DurationText.format(policy.backoff)
            members.report(\.backoffLimit, Reasons.jobs.backoffLimitTooLow(least))
        },
    ])

    /// Accepts the mapping, or a number that stands for `limit`, as in `retries: 3`.
    package static let format = table.format.or(count) {
        $0.object == nil
    } expand: { limit in
        modified(Self()) { $0.limit = limit }
    } shorten: { policy in
        policy == modified(Self()) { $0.limit = policy.limit } ? policy.limit : nil
    }

    private static let count = Format.integer(in: Limits.retries)

    /// The default for the longest delay, raised if needed so that it never shortens the first.
    private var defaultBackoffLimit: Duration { max(Self.blank.backoffLimit, backoff) }
}

extension JobAlerts: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>([
        Field(
            "after",
            \.failuresInARow,
            .integer(in: 1...1_000),
            help:
                "No policy alerts until this many runs in a row have failed, or as many were lost.",
            example: 3
        ),
        Field(
            "quiet",
            \.quiet,
            .quietHoursText,
            help: """
                The hours, in the job's time zone, in which no policy alerts on it. Incidents \
                still open afterwards are reported then.
                """,
            example: "22:00-07:00"
        ),
    ])
    .redirecting("channel", "to", "when") { Reasons.warnings.alertsByPolicy($0) }

    package static let format = table.format.reading { value, location in
        guard value.object == nil else { return table.format.read(value, location) }
        let advice = "a mapping such as {after: 3}; to choose a channel, use rota policy add"
        location.reportInvalid(value, write: advice)
        return nil
    }
}

extension NodeSelector: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>([
        Field(
            "tags",
            \.tags,
            .map(of: .looseText(bytes: Limits.tagBytes), count: Limits.tags) { name, _ in
                let isName = (1...Limits.tagBytes).contains(name.utf8.count)
                return isName ? nil : "a tag's name must have 1 to \(Limits.tagBytes) bytes"
            },
            help: "A node has to have each of these tags, with the same value.",
            example: ["zone": "eu"]
        ),
        Field(
            "nodes",
            \.nodes,
            nodeNames,
            help: "The nodes that may run the job.",
            example: ["n1", "n2"]
        ),
    ])

    private static let nodeNames = Format.strings(count: Limits.nodes, bytes: Limits.tagBytes)
        .mapped({ $0.map(NodeName.init) }, back: { $0.map(\.text) })
}

extension Retention: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>([
        Field("runs", \.runs, .integer(in: Limits.keptRuns), help: "How many runs are kept."),
        Field("age", \.age, .duration(in: Limits.keptAge), help: "How long a run is kept."),
        Field(
            "log",
            \.logBytes,
            .size(in: Limits.logBytes, suchAs: "1MB"),
            help: "The size limit of one run's log. A longer log keeps its beginning and end."
        ),
    ])
}
