import CronEval
import Testing
import Vocabulary

@testable import Operations

@Suite struct `Work that reports by pings` {
    private var state = PingState(nil)

    @discardableResult
    private mutating func ping(
        _ signal: PingState.Signal,
        _ hours: Int,
        id: String = "",
        _ body: String = ""
    ) -> [String: String]? {
        defer { state = PingState(state.value) }
        return state.record(
            signal,
            id: id,
            body: body,
            at: Instant(unixSeconds: Int64(hours) * 3_600)
        )
    }

    /// By default a ping is due every day, with an hour of grace.
    private func isDown(_ hours: Double, pausedUntil end: Int64? = nil) -> Bool {
        let pause = end.map {
            Pause(reason: "", since: .epoch, until: Instant(unixSeconds: $0 * 3_600))
        }
        let job = Job(spec: JobSpec(task: .ping(PingTask())), pause: pause)
        return state.downReason(
            PingTask(),
            of: job,
            zones: ZoneCatalog { _ in nil },
            at: Instant(unixSeconds: Int64(hours * 3_600))
        ) != nil
    }

    @Test mutating func `is down after period and grace, once, and never before its first ping`() {
        #expect(!isDown(999))
        ping(.success, 1)
        // The period of 24 hours and the grace count from the last ping, or from a pause's end.
        #expect(!isDown(26) && isDown(26.1))
        #expect(!isDown(55, pausedUntil: 30) && isDown(55.1, pausedUntil: 30))
        // A failure has been reported, so the silence after it is not reported again.
        ping(.failure("down"), 27)
        #expect(!isDown(999))
    }

    @Test mutating func `expects no ping in a planned pause, and a whole period after it`() {
        func at(_ hours: Int64) -> Instant { Instant(unixSeconds: hours * 3_600) }
        ping(.success, 1)
        var job = Job(spec: JobSpec(task: .ping(PingTask())))
        let zones = ZoneCatalog { _ in nil }
        job.plannedPauses = [Pause(reason: "", since: at(24), until: at(30))]
        #expect(state.downReason(PingTask(), of: job, zones: zones, at: at(54)) == nil)
        #expect(state.downReason(PingTask(), of: job, zones: zones, at: at(56)) != nil)
        // One that begins after the grace excuses nothing.
        job.plannedPauses = [Pause(reason: "", since: at(28), until: at(30))]
        #expect(state.downReason(PingTask(), of: job, zones: zones, at: at(27)) != nil)
    }

    @Test mutating func `is down if a start has no end of its own within the grace`() {
        ping(.start, 1, id: "a")
        ping(.success, 1, id: "b")
        #expect(isDown(2.1))
        ping(.success, 1, id: "a")
        #expect(!isDown(2.1))
    }

    @Test mutating func `has one run for a repeated end, with what was logged before it`() {
        #expect(ping(.log, 1, "half") == nil)
        #expect(ping(.success, 1, id: "a", "done")?[PingTask.textInput] == "half\ndone\n")
        #expect(ping(.success, 1, id: "a", "done") == nil)
    }
}
