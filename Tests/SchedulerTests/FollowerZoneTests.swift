import LockLease
import Scheduler
import Testing
import Vocabulary

@Suite struct `The zone of a follower` {
    @Test func `is that of a first job without a schedule`() {
        var spec = JobSpec(task: .shell(ShellTask(command: "x")), schedule: nil)
        var first = spec
        first.timeZone = "Asia/Tokyo"
        spec.flow.after = ["job": .succeeded]
        var node = Transcript.node()
        _ = node.at(1, .put([Transcript.entry { $0.spec = first }]))
        let key = RunKey(job: UID("follower"), scheduledTime: Transcript.origin)
        var grant = Grant(
            run: RunID("r"),
            key: key,
            cause: .schedule,
            fence: FencingToken(1),
            digest: .zero
        )
        grant.firstJob = UID("job")  // The default uid of `Transcript.entry`.
        #expect(node.machine.localTime(of: grant, spec)?.rfc3339.hasSuffix("+09:00") == true)
    }
}
