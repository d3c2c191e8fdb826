// A node's dispatcher, with a store that the test provides.

import CronEval
import JobList
import LockLease
import PeerNode
import Platform
import Runner
import Scheduler
import Vocabulary

/// A dispatcher whose jobs are due every second, connected to nothing but the store.
struct DispatcherFixture: Sendable {
    private let loop = EventLoop(name: "racer")
    private let me = NodeName("n1")
    private let dispatcher: Dispatcher
    private let entries: [JobEntry]
    private let session: SessionID

    /// `jobs` is at most ten, since each job's index is the last digit of its uid.
    init(
        jobs: Int,
        slots: Int,
        store: any LeaseStore,
        session: SessionID,
        start: @escaping @Sendable (RunOrder) -> Void
    ) {
        let spec = JobSpec(task: .shell(ShellTask(command: "true")), schedule: "* * * * * *")
        let entries = (0..<jobs).map { number in
            JobEntry(
                uid: UID("00112233445566778899aabbccddee0\(number)"),
                name: ObjectKey(tenant: "default", kind: .job, name: "job-\(number)"),
                revision: .zero,
                job: Job(spec: spec),
                createdAt: SystemClock.wall
            )
        }
        let definitions = Dictionary(
            uniqueKeysWithValues: entries.map {
                ($0.uid, JobDefinition(name: $0.name, digest: .zero, spec: spec))
            }
        )
        (self.entries, self.session) = (entries, session)
        let scheduler = SchedulerMachine(
            me: me,
            settings: SchedulerSettings(),
            zones: ZoneCatalog(load: ZoneInfoFiles.bytes(named:)),
            seed: 1
        )
        dispatcher = Dispatcher(
            loop: loop,
            store: store,
            machine: DispatchMachine(me: me, scheduler: scheduler, slots: slots),
            log: DaemonLog(name: "test", minimumLevel: .error),
            definitions: { uids in definitions.filter { uids.contains($0.key) } },
            notify: { if case .start(let orders) = $0 { for order in orders { start(order) } } }
        )
    }

    /// Runs the dispatcher, which claims due runs, until `work` returns.
    func race(_ work: (Dispatcher) async throws -> Void) async throws {
        let running = Task { await dispatcher.run() }
        // A dispatcher claims only while its session is trusted; an hour outlasts any test.
        let hour = SystemClock.monotonic.advanced(by: .seconds(3_600))
        await dispatcher.handle(.trusted(session, until: hour))
        await dispatcher.update(.members([Candidate(name: me)]))
        await dispatcher.update(.put(entries))
        try await work(dispatcher)
        running.cancel()
        await running.value
        loop.stop()
    }
}
