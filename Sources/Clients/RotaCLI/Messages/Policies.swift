// Commands for alert policies, which decide who is notified of which incidents.

internal import API
internal import CommandTable
internal import Messages
internal import Vocabulary

extension PolicySpec: CommandCustomizingSpec {
    private static let start = TimeOption.since(
        "Simulate alerts for the runs since this time (default: 7d)"
    )

    static func describe(_ noun: inout ObjectNoun) {
        noun.summary = "Alert policies: who is notified of which incidents"
        noun.example = ("nightly", ["channel=ops", "when=failed,lost"])
        noun.columns = [
            .field(Self.self, \.channel), .field(Self.self, \.jobs), .field(Self.self, \.kinds),
        ]
        let command = Command(
            "policy simulate",
            "Count the messages that the policies would have sent",
            options: [start.option],
            examples: [Example("rota policy simulate --since 7d")]
        )
        noun.afterList = { PolicyOffer.suggestUpdate(among: $0, $1) }
        noun.ownVerbs = [command.handled(by: simulate)]
    }

    private static func simulate(_ session: Session) async throws(Failure) {
        let since = try session.time(start)
        let query = SimulationQuery { $0.age = since?.duration(to: session.times.now) }
        let simulation = try await session.api.get(Endpoints.simulatePolicies(query: query))
        let none = "0 messages would have been sent."
        session.print(simulation.items, as: { "channel/\($0.channel)" }, ifEmpty: none) { all in
            TextTable(
                [.fixed("CHANNEL"), .fixed("ALERTS"), .elastic("MESSAGES")],
                texts: all.map { [$0.channel, "\($0.alerts)", "\($0.messages)"] }
            )
        }
        let runs = simulation.runs.counted("run")
        session.printNote(
            "The simulation used the failed and lost runs among \(runs), assuming no "
                + "acknowledgements."
        )
        if simulation.uncoveredCount > 0 {
            let more = simulation.uncoveredCount > simulation.uncoveredJobs.count ? ", …" : ""
            let names = simulation.uncoveredJobs.joined(separator: ", ").sanitized + more
            let jobs = simulation.uncoveredCount.counted("job")
            session.printNote("Nobody is notified of the failures of \(jobs): \(names)")
        }
    }
}
