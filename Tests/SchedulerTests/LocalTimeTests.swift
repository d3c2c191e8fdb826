import LockLease
import Scheduler
import Testing
import Vocabulary

@Suite struct `The local time of a run` {
    /// A row has the zone of a follower (`nil`: the job itself), how far the time is from a
    /// scheduled one, and how the local time begins.
    ///
    /// A follower in UTC, the default, inherits the first job's zone. A time that is not scheduled
    /// keeps its jitter, which moves it past midnight.
    @Test(
        arguments: [
            (nil, 0, "2001-09-09T23:59:59+08:00"), ("UTC", 0, "2001-09-09T23:59:59+08:00"),
            ("Asia/Tokyo", 0, "2001-09-10T00:59:59+09:00"), (nil, 1, "2001-09-10T0"),
        ] as [(String?, Int, String)]
    )
    func `leaves out the jitter of a scheduled start`(
        followerZone: String?,
        millisecondsOff: Int,
        start: String
    ) throws {
        let uid = UID("job")
        var spec = JobSpec(task: .shell(ShellTask(command: "x")), schedule: "59 59 23 * * *")
        spec.timeZone = "Asia/Shanghai"
        spec.rules.jitter = .seconds(3_600)
        var node = Transcript.node()
        _ = node.at(1, .put([Transcript.entry { $0.spec = spec }]))
        let next = node.machine.nextStart(of: uid, after: Transcript.origin, at: Transcript.origin)
        let instant = try #require(next).advanced(by: .milliseconds(millisecondsOff))
        let key = RunKey(job: followerZone == nil ? uid : UID("follower"), scheduledTime: instant)
        var grant = Grant(
            run: RunID("r"),
            key: key,
            cause: .schedule,
            fence: FencingToken(1),
            digest: .zero
        )
        if let followerZone {
            spec = JobSpec(task: spec.task, schedule: nil)
            spec.timeZone = followerZone
            spec.flow.after = ["job": .succeeded]
            grant.firstJob = uid
        }
        #expect(node.machine.localTime(of: grant, spec)?.rfc3339.hasPrefix(start) == true)
    }
}
