// The command `hook log`.

internal import API
internal import CommandTable
internal import Vocabulary

/// Lists the recent requests to a job's webhook.
///
/// The column TIMER has the key of the timer that holds a request.
struct HookLog: CommandHandler {
    static let result = Option.text(
        "result",
        "RESULT",
        "Only requests with this result",
        from: .choices(DeliveryResult.allCases.map(\.word))
    )

    let session: Session

    func list() async throws(Failure) {
        let query = DeliveriesQuery {
            $0.result = given.text(Self.result).map(OpenEnum.init(text:))
        }
        let log = try await api.get(Endpoints.deliveries(given.job, query: query))
        // A worker's token may read the log, but not the job.
        if let job = await ifAvailable({ try await session.job(given.job) }),
            job.spec.read().hook == nil
        {
            session.printNote(
                "\(given.job) has no hook, so it receives no requests. "
                    + "To add one: rota job edit \(given.job)"
            )
        }
        let columns: [ListColumn<DeliveryView>] = [
            ListColumn(.fixed("TIME")) { times.relative($0.at) },
            ListColumn(.fixed("RESULT")) { $0.result.text },
            ListColumn(.fixed("COUNT")) { "\($0.count)" },
            ListColumn(.elastic("TIMER")) { $0.key },
            ListColumn(.elastic("REASON")) { $0.reason },
        ]
        // Output by name prints timer keys, so it omits requests that have no timer.
        let items = log.items.filter { format != .name || $0.content.key != nil }
        try session.list(items, in: columns, ifEmpty: "There are no such requests.")
        guard format.isForPeople else { return }
        let counts = DeliveryResult.allCases.map(\.word).map { "\(log.more.counts[$0] ?? 0) \($0)" }
        session.printNote("Total: " + counts.joined(separator: ", "))
    }
}

extension DeliveryView: Titled {
    var title: String { key ?? "" }
}
