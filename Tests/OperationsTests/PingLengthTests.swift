import Testing
import Vocabulary

@testable import Operations

@Suite struct `The run of a ping` {
    /// Each case has the end ping's id and time in seconds, and the expected duration.
    ///
    /// An end is paired with the start `a` if it has that id or none, and comes within three days.
    @Test(
        arguments: [("a", 4_200, "1h10m"), ("b", 4_200, nil), ("", 400_000, nil)]
            as [(String, Int64, String?)]
    )
    func `lasts from its own start, also if the job was down meanwhile`(
        id: String,
        end: Int64,
        length: String?
    ) {
        var state = PingState(nil)
        _ = state.record(.start, id: "a", body: "", at: .epoch)
        let down = state.record(.silence("down"), id: "", body: "", at: Instant(unixSeconds: 3_600))
        #expect(down?[PingTask.durationInput] == nil && state.started == nil)
        state = PingState(state.value)
        let inputs = state.record(.exit(0), id: id, body: "", at: Instant(unixSeconds: end))
        #expect(inputs?[PingTask.durationInput] == length)
    }
}
