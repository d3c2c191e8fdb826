// The endpoints that read, follow and search a run's log.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let log = Endpoint<RunID, LogQuery, Nothing, Nothing>(
        .get,
        "/v1/runs/{id}/log",
        "Reads or follows what a run has printed",
        statuses: [200, 204, 206],
        media: [EndpointDescription.text] + EndpointDescription.feed,
        lines: [LogLineView.self, LogEndView.self]
    )
    package static let searchLog = Endpoint<RunID, LogSearchQuery, Nothing, LogHitsView>(
        .get,
        "/v1/runs/{id}/log:search",
        "Finds a text in a log"
    )
}

/// Which of a log's lines are wanted.
package enum LogStreams: String, WireEnum {
    /// Both streams, and Rota's own notes.
    case both
    case out
    case err
}

/// Which part of a log is asked for.
package struct LogQuery: Payload {
    package var follows = false
    package var offset: Int?
    package var limit: Int?
    package var streams = OpenEnum(LogStreams.both)

    package init() {}

    package static let table = FieldTable<Self>([
        .defaulted("follow", \.follows, "Go on until the run ends."),
        .optional(
            "offset",
            \.offset,
            "Where to begin, in bytes; below zero, from the end.",
            as: -4_096,
            format: .integer(in: -Int.max ... .max)
        ),
        .optional(
            "limit",
            \.limit,
            "At most so many bytes of text, and one line at least.",
            as: 65_536,
            format: .integer(in: 0 ... .max)
        ),
        .defaulted("stream", \.streams, "Only standard output, or only standard error.", as: "err"),
    ])
}

/// The query parameters of a log search.
package struct LogSearchQuery: Payload {
    /// Whether the search is case-sensitive.
    package enum CaseMode: String, WireEnum { case exact, any }

    /// How many lines can be asked for.
    package static let limits = 0...10_000

    package var text = ""
    package var limit = 200
    package var caseMode = OpenEnum(CaseMode.exact)

    package init() {}

    package static let table = FieldTable<Self>([
        .always("q", \.text, "The text to look for.", as: "error"),
        .defaulted(
            "limit",
            \.limit,
            "At most so many lines are answered; all are counted.",
            as: 50,
            format: .integer(in: limits)
        ),
        .defaulted("letters", \.caseMode, "With `any`, capitals make no difference.", as: "any"),
    ])
}

/// The lines of a log that contain the search string.
package struct LogHitsView: Payload {
    package var hits: [Encoded<LogLineView>] = []
    package var count = 0
    package var end: Int64 = 0
    package var missing: Range<Int64>?

    package init() {}

    package static let table = FieldTable<Self>([
        .always("hits", \.hits, "The first of them."),
        .always("count", \.count, "How many there are in all that is kept."),
        .always("end", \.end, "Where the log ended when it was searched, in bytes.", as: 4_096),
        .missingBytes(\.missing),
    ])
}
