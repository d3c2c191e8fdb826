import JobList
import Membership
import Operations
import Platform
import TestSupport
import Testing
import Vocabulary

@testable import JobIndex
@testable import Master

@Suite(.tags(.integration)) struct `The index of upcoming jobs` {
    @Test func `keeps a job that it could not read, and says that it is not complete`() async throws
    {
        let cluster = try await MasterCluster()
        try await cluster.makeJob("nightly")
        let unreadable = try Replica(ReplicaSettings(path: cluster.folder + "/closed.db"))
        await unreadable.close()
        let parts = cluster.master.context
        _ = await parts.tailer.catchUp()
        let index = UpcomingJobs(
            feed: parts.services.feed,
            replica: unreadable,
            schedules: parts.schedules
        )
        let deadline = SystemClock.monotonic.advanced(by: .seconds(50))
        let now = SystemClock.wall
        // The first query gets the job from the feed, and does not need the closed replica.
        let before = await index.order(of: "default", after: now, until: deadline)
        #expect(before.jobs == 1 && before.isComplete)
        // Two days later the job's next time has passed, so it must be read from the replica.
        let later = now.advanced(by: .seconds(2 * 86_400))
        let after = await index.order(of: "default", after: later, until: deadline)
        #expect(after.jobs == 1)
        #expect(!after.isComplete)
        try await cluster.end()
    }

    @Test(arguments: [true, false])
    func `is complete only if it can read the calendars of its jobs`(canRead: Bool) async throws {
        let cluster = try await MasterCluster()
        _ = try await cluster.ask(
            "PUT",
            "/v1/calendars/days",
            ["spec": ["weekdays": ["mon"]]],
            headers: ["If-None-Match": "*"]
        )
        try await cluster.makeJob(
            "weekly",
            ["shell": "true", "schedule": "0 3 * * *", "calendar": ["only": "days"]]
        )
        let closed = try Replica(ReplicaSettings(path: cluster.folder + "/closed.db"))
        await closed.close()
        let parts = cluster.master.context
        _ = await parts.tailer.catchUp()
        let calendars = CalendarCache(replica: canRead ? parts.replica : closed)
        let index = UpcomingJobs(
            feed: parts.services.feed,
            replica: parts.replica,
            schedules: JobSchedules(calendars: calendars, zones: parts.zones)
        )
        let deadline = SystemClock.monotonic.advanced(by: .seconds(50))
        let found = await index.order(of: "default", after: SystemClock.wall, until: deadline)
        #expect(found.jobs == 1)
        #expect(found.isComplete == canRead)
        try await cluster.end()
    }
}
