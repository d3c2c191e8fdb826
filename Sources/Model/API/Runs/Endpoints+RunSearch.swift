// The endpoint that searches the logs of many runs.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let searchRuns = Endpoint<Nothing, RunSearchQuery, Nothing, RunSearchView>(
        .get,
        "/v1/runs:search",
        "Finds a text in the logs of runs, newest first; not in those of timers",
        [.listsAllTenants]
    )
}

/// The search string, and the runs to search.
package struct RunSearchQuery: Payload {
    package var text = ""
    package var caseMode = OpenEnum(LogSearchQuery.CaseMode.exact)
    package var runs = RunsQuery()

    package init() {}

    package static let table = FieldTable<Self>(
        [
            .always("q", \.text, "The text to look for.", as: "error"),
            .defaulted(
                "letters",
                \.caseMode,
                "With `any`, capitals make no difference.",
                as: "any"
            ),
        ],
        .fields(of: \.runs)
    )
}

/// The matches of one search request, and where to continue.
package struct RunSearchView: Payload {
    /// One run whose log contains the search string.
    package struct Item: Payload {
        package var run = RunView()
        package var hits: [Encoded<LogLineView>] = []
        package var count = 0

        package init() {}

        package static let table = FieldTable<Self>([
            .always("run", \.run, "The run."),
            .always("hits", \.hits, "The first three lines with the text."),
            .always("count", \.count, "How many lines have it."),
        ])
    }

    package var items: [Encoded<Item>] = []
    package var next: String?
    package var searched = 0
    package var reached: Instant?
    package var unread = 0
    package var partial = 0

    package init() {}

    package static let table = FieldTable<Self>([
        .always("items", \.items, "The runs whose logs have the text, newest first."),
        .always("next", \.next, "The cursor to go on with, also if nothing was found.", as: .null),
        .always("searched", \.searched, "How many runs were looked at.", as: 200),
        .always("reached", \.reached, "When the oldest of them was started."),
        .always("unread", \.unread, "How many of their logs are gone, or on a node that is away."),
        .always("partial", \.partial, "Of how many logs only a part is kept, and was searched."),
    ])
}
