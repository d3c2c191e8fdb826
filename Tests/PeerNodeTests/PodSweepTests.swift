import StoreFixtures
import LockLease
import Runner
import Testing
import Vocabulary

@testable import PeerNode

/// Guards against a healthy Pod that is removed, or an exit code that nobody has read.
@Suite struct `The garbage collection of Pods` {
    private let store = InMemoryLeaseStore { .epoch }
    private let job = UID("uid-a")
    private let session: SessionID

    /// Opens the run `r1` of the job `a`; its Pod is named `a-r1`.
    init() async throws {
        let key = ObjectKey(tenant: "default", kind: .job, name: "a")
        let gate = ClaimPolicy(Job(spec: JobSpec(task: .pod(PodTask(anyOf: "prod")))))
        let edit = ObjectEdit(
            key: key,
            expecting: .any,
            uid: job,
            change: .put(body: [], policy: gate)
        )
        let revision = try await store.commit([edit], id: RequestID("1"), author: "li").position
            .revision
        let node = NodeIdentity(name: NodeName("n1"), bootID: "b", processID: 1, address: "")
        session = try await store.openSession(node, term: .seconds(600))
        let start = try await store.addManualStart(key, id: RequestID("2"), author: "li")
        let item = ClaimItem(
            job: job,
            revision: revision,
            subject: .pendingStart(start.id, run: RunID("r1"))
        )
        _ = try await store.claim(session, id: RequestID("3"), items: [item])
    }

    /// Whether a sweep removes the Pod `name` with these labels, hours after its creation.
    private func removes(
        _ name: String,
        run: Value,
        job: Value = "uid-a",
        phase: Value = "Failed"
    ) async throws -> Bool {
        let metadata: Value = [
            "name": .string(name), "labels": ["rota/run": run, "rota/job": job],
            "creationTimestamp": .of(Instant.epoch),
        ]
        let pod = PodState(["metadata": metadata, "status": ["phase": phase]])
        return try await PodSweep(store: store).decision(on: pod, at: Instant(unixSeconds: 9_999))
            == .remove
    }

    @Test func `waits for the last run of a Pod`() async throws {
        let steps: [FlowOrder] = [
            .forceClose(job, RunID("r1"), .returned, reason: .relaying("")),
            .adopt(job, RunID("r1"), as: RunID("r2"), by: NodeName("n1"), session),
            .forceClose(job, RunID("r2"), .failed, reason: .relaying("")),
        ]
        // The run `r2` takes over the Pod of `r1`. Until `r2` is closed, the Pod stays, even if the
        // run in its label has no record.
        for step in steps {
            #expect(try await !removes("a-r1", run: "r1"))
            #expect(try await !removes("a-r1", run: "pruned"))
            _ = try await store.applyFlowOrder(step, posting: [])
        }
        #expect(try await removes("a-r1", run: "r1"))
        // This Pod carries the run's label, but the run has recorded another name.
        #expect(try await !removes("a-copy", run: "r1"))
    }

    @Test func `lets a Pod finish whose run a restore has closed`() async throws {
        _ = try await store.acceptHistory()
        #expect(try await !removes("a-r1", run: "r1", phase: "Running"))
        #expect(try await removes("a-r1", run: "r1"))
    }

    @Test func `removes a running Pod whose run was abandoned`() async throws {
        _ = try await store.applyFlowOrder(.abandon(job, RunID("r1")), posting: [])
        #expect(try await removes("a-r1", run: "r1", phase: "Running"))
    }

    @Test(arguments: [RunState.failed, .killed])
    func `keeps a failed Pod for a while, and then needs no record`(state: RunState) async throws {
        func decision(
            _ run: Value,
            _ notes: Value,
            at now: Instant
        ) async throws -> PodSweep.Decision {
            let metadata: Value = [
                "name": "a-r1", "labels": ["rota/run": run], "annotations": notes,
            ]
            let pod = PodState(["metadata": metadata, "status": ["phase": "Failed"]])
            return try await PodSweep(store: store).decision(on: pod, at: now)
        }
        let closing = FlowOrder.forceClose(job, RunID("r1"), state, reason: .relaying(""))
        _ = try await store.applyFlowOrder(closing, posting: [])
        let end = Instant(unixSeconds: 3_600)
        let first = try await decision("r1", ["rota/keep-failed": "1h"], at: .epoch)
        #expect(first == (state == .failed ? .keep(until: end) : .remove))
        // Once the time is noted on the Pod, that alone decides, even if the run is pruned.
        let kept: Value = ["rota/kept-until": .of(end)]
        #expect(try await decision("pruned", kept, at: .epoch) == .leave)
        #expect(try await decision("pruned", kept, at: end) == .remove)
    }

    @Test func `checks a new Pod once, and backs off after failures`() {
        let pods = [PodState(["metadata": ["uid": "new"]]), PodState(["metadata": ["uid": "bad"]])]
        var schedule = PodSweepSchedule()
        var checks: [String: [Int]] = [:]
        for second in 0..<60 {
            let now = MonotonicInstant(sinceBoot: .seconds(second))
            for pod in schedule.due(of: pods, isThorough: false, at: now) {
                checks[pod.uid, default: []].append(second)
                let failure = pod.uid == "bad" ? PodAPI.Failure(message: "forbidden") : nil
                schedule.record(pod, failure: failure, at: now)
            }
            #expect(schedule.failure != nil)
        }
        // The pause after a failure starts at 6 s and doubles.
        #expect(checks == ["new": [0], "bad": [0, 6, 18, 42]])
    }

    @Test func `keeps twenty Pods of each job`() {
        let pods = (0...21).map { (number: Int) in
            let metadata: Value = [
                "uid": .string("\(number)"), "labels": ["rota/job": number == 0 ? "a" : "b"],
                "annotations": ["rota/kept-until": .of(Instant.epoch + .seconds(number))],
            ]
            return PodState(["metadata": metadata, "status": ["phase": "Failed"]])
        }
        // The job b has 21 Pods, of which number 1 expires first.
        #expect(PodSweep.surplus(of: pods) == ["1"])
    }

    @Test func `removes a Pod without a run record only if it is not running and its job is known`()
        async throws
    {
        #expect(try await removes("a-r9", run: "r9"))
        #expect(try await !removes("a-r9", run: "r9", phase: "Running"))
        #expect(try await !removes("a-r9", run: "r9", job: "another"))
    }

    @Test func `spares a Pod that was taken over without a reply`() async throws {
        _ = try await store.applyFlowOrder(
            .forceClose(job, RunID("r1"), .returned, reason: .relaying("")),
            posting: []
        )
        let former = try #require(await store.run(RunID("r1")))
        // `adopt` learns the outcome from the new run's record. Only the first takeover succeeds.
        let lossy = LossyStore(store: store)
        let run = try await lossy.adopt(former, as: RunID("r2"), by: NodeName("n1"), session)
        #expect(run?.values.pod?.name == "a-r1" && run?.session == session)
        #expect(try await lossy.adopt(former, as: RunID("r3"), by: NodeName("n2"), session) == nil)
        #expect(try await !removes("a-r1", run: "r1"))
    }
}

/// Carries out orders, and loses its replies.
private struct LossyStore: PartialStore {
    let store: any LeaseStore

    func applyFlowOrder(
        _ order: FlowOrder,
        posting writes: [LedgerWrite]
    ) async throws(StoreError) -> FlowOutcome {
        _ = try await store.applyFlowOrder(order, posting: writes)
        throw .unknown("the reply is lost")
    }

    func run(_ id: RunID) async throws(StoreError) -> RunRecord? { try await store.run(id) }
}
