// Lists pending starts, which no node has claimed yet.

internal import API
internal import CommandTable
internal import Vocabulary

/// What `rota run list --state waiting` shows.
enum WaitingStarts {
    /// The kind prefix in titles, as in `start/ID`.
    static let word = "start"

    static func list(_ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation
        guard Set(given.texts(RunReading.states)) == [TriggerView.waiting],
            given.texts(RunReading.nodes).isEmpty, !given.has(RunReading.failed)
        else {
            throw .usage(
                "--state waiting lists pending starts, so it cannot be combined with another state "
                    + "or --node. Use it alone or with --job"
            )
        }
        let limit = given.number(RotaTable.limit) ?? 50
        let terms = try session.filter { table($0, session) }
        let from = try RunReading.startTime(session)
        let end = try session.time(RunReading.end, from: from)
        let filter = { (start: TriggerView) in
            start.scheduledTime >= from ?? start.scheduledTime
                && start.scheduledTime <= end ?? start.scheduledTime
                && terms?(start) != false
        }
        var found: [Encoded<TriggerView>] = []
        for query in [TriggersQuery()].varying(\.job, over: given.texts(RunReading.jobs)) {
            found += try await session.api.list(
                Endpoints.triggers(query: query),
                limit: limit,
                keeping: filter
            )
        }
        session.print(
            Array(found.prefix(limit)),
            as: { "\(word)/\($0.id)" },
            ifEmpty: "Nothing is waiting to start.",
            table: { table($0, session) }
        )
        return .done
    }

    private static func table(_ starts: [TriggerView], _ session: Session) -> TextTable {
        var table = TextTable([
            .fixed("START"), .elastic("JOB"), .fixed("DUE"), .elastic("CAUSE"), .elastic("WAITS"),
        ])
        table.rows = starts.map { start in
            [
                Cell("\(start.id)"), Cell(start.job, .bold),
                Cell(session.times.relative(start.scheduledTime)),
                Cell(start.origin.summary), Cell(start.waits),
            ]
        }
        return table
    }

    /// Whether `text` looks like a start's id; run ids have 26 characters.
    static func isID(_ text: String) -> Bool {
        (1...18).contains(text.utf8.count) && text.utf8.allSatisfy { (0x30...0x39).contains($0) }
    }
}
