// The endpoint that searches the logs of many runs.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let searchRuns = GetEndpoint<Nothing, RunSearchQuery, RunSearchView>(
        "/v1/runs:search",
        "Searches run logs for a string, newest first, excluding timer runs",
        [.listsAllTenants]
    )
}

/// The search string, and the runs to search.
package struct RunSearchQuery: PayloadStruct {
    package var text = ""
    package var caseMode = OpenEnum(LogSearchQuery.CaseMode.exact)
    package var runs = RunsQuery()

    package static let table = FieldTable<Self>(
        [
            .always("q", \.text, "The text to look for.", as: "error"),
            .defaulted("letters", \.caseMode, "Case sensitivity; `any` ignores case.", as: "any"),
        ],
        .fields(of: \.runs)
    )
}

/// The matches of one search request, and where to continue.
package struct RunSearchView: PayloadStruct {
    /// One run whose log contains the search string.
    package struct Item: PayloadStruct {
        package var run = RunView()
        package var hits: [Encoded<LogLineView>] = []
        package var count = 0

        package static let table = FieldTable<Self>([
            .always("run", \.run, "The run."),
            .always("hits", \.hits, "The first three matching lines."),
            .always("count", \.count, "The number of matching lines."),
        ])
    }

    package var items: [Encoded<Item>] = []
    package var next: String?
    package var searched = 0
    package var reached: Instant?
    package var unread = 0
    package var partial = 0

    package static let table = FieldTable<Self>([
        .always("items", \.items, "The runs whose logs match, newest first."),
        .always(
            "next",
            \.next,
            "The cursor for continuing the search, even if nothing was found yet.",
            as: .null
        ),
        .always("searched", \.searched, "The number of runs searched.", as: 200),
        .always("reached", \.reached, "The start time of the oldest run searched."),
        .always(
            "unread",
            \.unread,
            "The number of logs that were not searched, because they were deleted or are on "
                + "an unreachable node."
        ),
        .always(
            "partial",
            \.partial,
            "The number of truncated logs, which could be searched only in part."
        ),
    ])
}
