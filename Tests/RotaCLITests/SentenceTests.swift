import RotaCLI
import Testing
import Vocabulary

@Suite struct `A schedule in a sentence` {
    @Test(arguments: [
        "job add a --shell true --schedule 'weekdays at 9:30'",
        "job set etl schedule='weekdays at 9:30'", "job explain 'weekdays at 9:30' -o json",
    ])
    func `is accepted wherever a schedule is`(line: String) async {
        let job = Canned.json(Canned.job("etl"))
        let fake = FakeSystem(answer: { _ in job })
        #expect(await fake.rota(line: line) == .done)
        // `add` and `set` send the cron form; `explain` prints the next times.
        #expect(fake.transcript.contains("30 9 * * MON-FRI") || fake.output.contains("T09:30:00Z"))
    }

    @Test(arguments: ["job add a --shell true --schedule ", "job set etl schedule="])
    func `that was ambiguous in release 0.3.0 is accepted with a warning`(line: String) async {
        let job = Canned.json(Canned.job("etl"))
        let fake = FakeSystem(answer: { _ in job })
        #expect(await fake.rota(line: line + "'daily at 9am and 5pm mon-fri'") == .done)
        #expect(fake.transcript.contains(#""0 9,17 * * MON-FRI""#))
        #expect(fake.errors.contains("is ambiguous"))
    }
}
