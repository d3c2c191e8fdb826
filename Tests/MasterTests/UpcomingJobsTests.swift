import JobList
import Membership
import Platform
import TestSupport
import Testing
import Vocabulary

@testable import JobIndex
@testable import Master

@Suite(.tags(.integration)) struct `The index of what comes next` {
    @Test func `keeps a job that it could not read, and says that it is not complete`() async throws
    {
        let yard = try await ClusterYard()
        try await yard.make("nightly")
        let unreadable = try Replica(ReplicaSettings(path: yard.folder + "/closed.db"))
        await unreadable.close()
        let parts = yard.master.parts
        _ = await parts.tailer.catchUp()
        let index = UpcomingJobs(
            feed: parts.services.feed,
            replica: unreadable,
            schedules: parts.schedules
        )
        let deadline = SystemClock.monotonic.advanced(by: .seconds(50))
        let now = SystemClock.wall
        let before = await index.order(of: "default", after: now, until: deadline)
        #expect(before.jobs == 1 && before.isComplete)
        // By then its time has passed, and it has to be read again.
        let later = now.advanced(by: .seconds(2 * 86_400))
        let after = await index.order(of: "default", after: later, until: deadline)
        #expect(after.jobs == 1)
        #expect(!after.isComplete)
        try await yard.end()
    }
}
