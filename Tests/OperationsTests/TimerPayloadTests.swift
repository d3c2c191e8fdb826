import API
import Operations
import Synchronization
import Testing
import Vocabulary

@Suite struct `The payload of a timer` {
    private func request(_ text: String) -> TimerRequest {
        var request = TimerRequest()
        request.delay = .seconds(60)
        request.payload = .verbatim(text)
        return request
    }

    /// The limit is 64 KiB; in compact form `é` takes two bytes, and half a character takes six.
    @Test(arguments: [
        (#"\u00e9"#, 20_000, true), (#"\u00e9"#, 40_000, false), (#"\ud83d"#, 20_000, false),
    ])
    func `fits if its compact form does`(escape: String, count: Int, fits: Bool) {
        let request = request("\"\(String(repeating: escape, count: count))\"")
        #expect(request.fitsTimer(ofJob: ["shell": "cat", "timers": [:]], at: .epoch) == fits)
    }

    /// Older members cannot read numbers beyond 64 bits, or an unpaired surrogate.
    @Test(arguments: ["12345678901234567890123", "1E400", #""\ud83d""#])
    func `is refused while a member could not read it`(text: String) async throws {
        let shop = try ServiceFixture()
        try await shop.makeJob("remind", ["shell": "cat", "timers": [:]])
        shop.fleet.outdated.withLock { $0 = [NodeName("n2")] }
        let items = [TimerItem(.set, "a", request(text))]
        let problem = await #expect(throws: Problem.self) {
            try await shop.operations.timers.changeTimers(of: "remind", items, as: .editor)
        }
        #expect(problem?.hint == "Update n2 first")
    }
}
