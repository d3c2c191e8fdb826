// The endpoints that read, follow and search a run's log.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let log = GetEndpoint<RunID, LogQuery, Nothing>(
        "/v1/runs/{id}/log",
        "Reads or follows a run's output",
        statuses: [200, 204, 206],
        media: [EndpointDescription.text] + EndpointDescription.feed,
        lines: [LogLineView.self, LogEndView.self]
    )
    package static let searchLog = GetEndpoint<RunID, LogSearchQuery, LogHitsView>(
        "/v1/runs/{id}/log:search",
        "Searches a log for a string"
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
package struct LogQuery: PayloadStruct {
    package var follows = false
    package var offset: Int?
    package var limit: Int?
    package var streams = OpenEnum(LogStreams.both)

    package static let table = FieldTable<Self>([
        .defaulted("follow", \.follows, "Keep streaming until the run ends."),
        .optional(
            "offset",
            \.offset,
            "The byte offset to start at; a negative value counts from the end.",
            as: -4_096,
            format: .integer(in: -Int.max ... .max)
        ),
        .optional(
            "limit",
            \.limit,
            "The maximum number of bytes of text; at least one line is returned.",
            as: 65_536,
            format: .integer(in: 0 ... .max)
        ),
        .defaulted(
            "stream",
            \.streams,
            "The streams to return: standard output, standard error, or both.",
            as: "err"
        ),
    ])
}

package struct LogSearchQuery: PayloadStruct {
    package enum CaseMode: String, WireEnum { case exact, any }

    /// How many lines can be asked for.
    package static let limits = 0...10_000

    package var text = ""
    package var limit = 200
    package var caseMode = OpenEnum(CaseMode.exact)

    package static let table = FieldTable<Self>([
        .always("q", \.text, "The text to look for.", as: "error"),
        .defaulted(
            "limit",
            \.limit,
            "The maximum number of lines to return; all matches are counted.",
            as: 50,
            format: .integer(in: limits)
        ),
        .defaulted("letters", \.caseMode, "Case sensitivity; `any` ignores case.", as: "any"),
    ])
}

/// The lines of a log that contain the search string.
package struct LogHitsView: PayloadStruct {
    package var hits: [Encoded<LogLineView>] = []
    package var count = 0
    package var end: Int64 = 0
    package var missing: Range<Int64>?

    package static let table = FieldTable<Self>([
        .always("hits", \.hits, "The first matching lines."),
        .always("count", \.count, "The number of matching lines in the retained log."),
        .always("end", \.end, "The log's length in bytes at the time of the search.", as: 4_096),
        .missingBytes(\.missing),
    ])
}
