import HTTPClient
import Testing
import Vocabulary

@testable import Runner

@Suite struct `A run at an executor that does not call back` {
    /// Returns the second at which the run is given up, or `nil` if it lasts for an hour.
    ///
    /// `beat` gives the executor's response in each second; `nil` is silence. Unless
    /// `isKillAccepted` is `nil`, a kill comes at 10 s, and its grace ends at 30 s.
    private func secondOfGivingUp(
        isKillAccepted: Bool? = nil,
        _ beat: (Int) -> ExecutorWatch.Beat?
    ) -> Int? {
        var watch = ExecutorWatch(startedAt: MonotonicInstant(sinceBoot: .zero))
        return (1...3_600).first { second in
            let now = MonotonicInstant(sinceBoot: .seconds(second))
            if let beat = beat(second) { watch.record(beat, at: now) }
            if let isKillAccepted, second >= 10 {
                watch.recordKill(isAccepted: isKillAccepted, at: now)
            }
            if isKillAccepted != nil, second >= 30 { watch.endGrace(at: now) }
            return watch.givesUp(at: now)
        }
    }

    @Test(arguments: [ExecutorWatch.Beat.busy, .idle, .unsupported])
    func `ends with the grace of a kill, whatever idleBeat says`(beat: ExecutorWatch.Beat) {
        #expect(secondOfGivingUp(isKillAccepted: true) { _ in beat } == 30)
        // After a kill that was not accepted, the watch waits 90 s beyond the grace.
        #expect(secondOfGivingUp(isKillAccepted: false) { _ in beat } == 120)
    }

    @Test(
        arguments: [
            // The handler was seen to end only if the executor was busy, and was idle last.
            ([.busy, .idle], false), ([.busy], true), ([.idle], true), ([.unsupported], true),
            ([.busy, .idle, .busy], true),
        ] as [([ExecutorWatch.Beat], Bool)]
    )
    func `may be failed by a kill, unless its handler was seen to end before`(
        beats: [ExecutorWatch.Beat],
        mayBeKilled: Bool
    ) {
        let now = MonotonicInstant(sinceBoot: .zero)
        var watch = ExecutorWatch(startedAt: now)
        for beat in beats { watch.record(beat, at: now) }
        // No kill has been sent yet.
        #expect(!watch.mayBeKilled)
        // Even a refused kill may have had its effect; what follows must not change the result.
        watch.recordKill(isAccepted: false, at: now)
        watch.record(.idle, at: now)
        watch.recordKill(isAccepted: true, at: now)
        #expect(watch.mayBeKilled == mayBeKilled)
    }

    @Test func `is lost only if the executor is gone, or idle beyond doubt`() {
        // The watch allows 90 s of silence. It allows 90 s of idleness too, or 600 s if the
        // executor was never busy.
        #expect(secondOfGivingUp { _ in .unsupported } == nil)
        // After `busy`, the response `unsupported` counts as silence.
        #expect(secondOfGivingUp { $0 <= 5 ? .busy : .unsupported } == 95)
        #expect(secondOfGivingUp { _ in .busy } == nil)
        #expect(secondOfGivingUp { _ in .idle } == 600)
        #expect(secondOfGivingUp { $0 <= 5 ? .busy : .idle } == 95)
        #expect(secondOfGivingUp { $0 <= 5 ? .unsupported : nil } == 95)
    }
}

@Suite struct `An executor's response to a run` {
    @Test(
        arguments: [
            // `nil` means that the run has begun, or may have. A 502 comes from a proxy, so the
            // run is abandoned, not failed.
            (200, #"{"code": 200}"#, nil), (200, "ok", nil),
            (200, #"{"code": 500, "msg": "busy"}"#, .failed("the executor rejected the run: busy")),
            (
                200, #"[{"executeResult": {"code": 500, "msg": "no task"}}]"#,
                .failed("the executor rejected the run: no task")
            ),
            (404, "<html>", .failed("the executor returned HTTP 404, without a reason")),
            (502, "<html>", .abandoned("the executor returned HTTP 502, without a reason")),
        ] as [(Int, String, RunMachine.Ending?)]
    )
    func `gives the true reason`(status: Int, body: String, ending: RunMachine.Ending?) {
        let answer = HTTPClientResponse(status: status, headers: [], body: Array(body.utf8))
        #expect(ExecutorResponse(.success(answer)).failure == ending)
    }

    @Test func `fails it only if the request was not sent`() {
        #expect(
            ExecutorResponse(.failure(HTTPClientError(.broken("reset"), url: "a"))).failure == nil
        )
        #expect(
            ExecutorResponse(.failure(HTTPClientError(.cannotConnect("no"), url: "a"))).failure
                != nil
        )
    }
}
