internal import API
internal import Vocabulary

/// Implements `rota run list --state waiting`; the API calls a pending start a trigger.
struct WaitingStarts: CommandHandler {
    /// The kind prefix in titles, as in `start/ID`.
    static let word = "start"

    let session: Session

    func list() async throws(Failure) {
        guard Set(given.texts(RunReading.states)) == [TriggerView.waiting],
            given.texts(RunReading.nodes).isEmpty, !given.has(RunReading.failed)
        else {
            throw .usage(
                "--state waiting lists pending starts, so it cannot be combined with another state "
                    + "or --node. Use it alone or with --job"
            )
        }
        let limit = given.number(RotaTable.limit) ?? RotaTable.defaultLimit
        let terms = try session.filter { table($0) }
        let from = try RunReading(session: session).startTime()
        let end = try session.time(RunReading.end, from: from)
        let filter = { (start: TriggerView) in
            from.isNil(orAtMost: start.scheduledTime)
                && end.isNil(orAtLeast: start.scheduledTime)
                && terms?(start) != false
        }
        var found: [Encoded<TriggerView>] = []
        let jobs = try await RunReading.selectedJobs(session)
        for query in [TriggersQuery()].varying(\.job, over: jobs) {
            let request = Endpoints.pendingStarts(query: query)
            found += try await api.list(request, limit: limit, keeping: filter)
        }
        session.print(
            Array(found.prefix(limit)),
            as: { "\(Self.word)/\($0.id)" },
            ifEmpty: "Nothing is waiting to start.",
            table: { table($0) }
        )
    }

    private func table(_ starts: [TriggerView]) -> TextTable {
        let columns: [ListColumn<TriggerView>] = [
            ListColumn(.fixed("START")) { "\($0.id)" },
            ListColumn(.elastic("JOB")) { Cell($0.job, .bold) },
            ListColumn(.fixed("DUE")) { times.relative($0.scheduledTime) },
            ListColumn(.elastic("CAUSE")) { Cell($0.origin.summary) },
            ListColumn(.elastic("WAITS")) { Cell($0.waits) },
        ]
        return TextTable(columns, of: starts)
    }

    /// Whether `text` looks like a start's id, of up to 18 digits; run ids have 26 characters.
    static func isID(_ text: String) -> Bool {
        (1...18).contains(text.utf8.count) && text.utf8.allSatisfy { (0x30...0x39).contains($0) }
    }
}
