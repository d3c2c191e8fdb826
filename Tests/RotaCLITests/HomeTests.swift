import RotaCLI
import Synchronization
import Testing

@Suite struct `A command without HOME` {
    @Test(arguments: [nil, ""] as [String?])
    func `keeps its files in the user's home folder, never in the working one`(home: String?) async
    {
        let fake = FakeSystem(
            environment: ["HOME": home],
            answer: { _ in Canned.json(Canned.job("etl"), revision: "1.18") }
        )
        #expect(await fake.rota(line: "job pause etl") == .done)
        #expect(await fake.rota(line: "context add shop --url http://m1") == .done)
        #expect(
            fake.state.withLock { $0.files.keys.sorted() } == [
                "/users/root/.config/rota/contexts.json",
                "/users/root/.local/state/rota/revisions.json",
            ]
        )
    }
}
