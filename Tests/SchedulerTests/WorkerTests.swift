import Scheduler
import Testing
import Vocabulary

/// `at` hands a node an event at that second, and returns its actions as text.
///
/// By default a job is created at 1 and due every 10 s. `claim c1: job 1→10 +10` moves its cursor
/// from 1 to 10 and runs 10; `wake 11` asks to be woken then.
@Suite struct `A scheduler with jobs of workers` {
    private static let app = AppName("billing", in: "t")

    private func node(jobs: [String]) -> Transcript {
        var node = Transcript.node()
        var me = Candidate(name: NodeName("node-0"))
        me.tags = [Self.app.tag: "1"]
        _ = node.at(0, .members([me]))
        let task = TaskSpec.worker(WorkerTask(app: "billing", handler: "close"))
        _ = node.at(1, .put(jobs.map { Transcript.entry($0) { $0.spec.task = task } }))
        return node
    }

    /// A report that the app's workers have `free` slots for `handler`.
    private func slots(_ free: Int, _ handler: String = "close") -> SchedulerEvent {
        .workers([WorkerSlots(app: Self.app, build: 1, handlers: [handler], free: free)])
    }

    @Test func `claims only when a worker with the handler has a free slot`() {
        var node = node(jobs: ["job"])
        #expect(!node.at(10, .deadlineReached).contains("claim"))
        #expect(!node.at(11, slots(4, "mail")).contains("claim"))
        #expect(node.at(12, slots(1)).hasPrefix("claim c1: job 1→10 +10"))
    }

    @Test func `never gives a slot to two runs, during or after a claim`() {
        var node = node(jobs: ["a", "b"])
        _ = node.at(2, slots(1))
        _ = node.at(10, .deadlineReached)
        #expect(node.plan("c1")?.items.count == 1)
        // The slot is reserved while the claim is in flight, and counts as used once it is won.
        #expect(!node.at(10.01, slots(1)).contains("claim"))
        #expect(!node.at(10.02, won: "c1").contains("claim"))
        #expect(node.at(10.5, slots(1)).contains("claim c2"))  // A new report frees it.
    }

    /// `job` is pinned to the node `name`, and `isSent` is whether its worker is sent elsewhere.
    @Test(arguments: [("node-0", false), ("other", true), ("drained", false), ("absent", false)])
    func `redirects a worker whose jobs only another node can run`(name: String, isSent: Bool) {
        var node = node(jobs: ["job"])
        let members = ["node-0", "other", "drained"].map {
            Candidate(name: NodeName($0), isDraining: $0 == "drained")
        }
        _ = node.at(2, .members(members))
        let pinned = Transcript.entry(revision: 2) {
            $0.spec.task = .worker(WorkerTask(app: "billing", handler: "close"))
            $0.spec.route = .node(NodeName(name))
        }
        let mail = Transcript.entry("mail") {
            $0.spec.task = .worker(WorkerTask(app: "billing", handler: "mail"))
        }
        _ = node.at(3, .put([mail, pinned]))
        // Coverage is how many of a worker's jobs this node may run. `mail` may run here. A job
        // that is pinned to a drained or absent node can run nowhere, and does not count.
        let placement = node.machine.workerPlacement
        #expect(placement.coverage(Self.app, ["close", "unused"]) == (isSent ? .empty : .complete))
        #expect(placement.coverage(Self.app, ["close", "mail"]) == (isSent ? .partial : .complete))
        #expect(placement.coverage(Self.app, ["unused"]) == .complete)
    }

    @Test func `needs no slot of the node, but the node must accept runs`() {
        var node = node(jobs: ["a", "b"])
        // The node itself has no free slot, and the worker has two.
        _ = node.at(2, .slots(free: 0))
        _ = node.at(2, slots(2))
        // A copy of the node that accepts no runs claims nothing, and its runs keep waiting.
        var drained = node
        drained.machine.limitWorkerRuns(to: 0, reserving: [:])
        #expect(!drained.at(10, .deadlineReached).contains("claim"))
        #expect(drained.machine.awaitedApps == [Self.app])
        _ = node.at(10, .deadlineReached)
        #expect(node.plan("c1")?.items.count == 2)
    }

    @Test func `claims a waiting run once an edit lets another worker take it`() {
        var node = node(jobs: ["job"])
        _ = node.at(2, slots(1, "renamed"))
        #expect(!node.at(10, .deadlineReached).contains("claim"))
        let task = TaskSpec.worker(WorkerTask(app: "billing", handler: "renamed"))
        let edited = Transcript.entry(revision: 2) { $0.spec.task = task }
        #expect(node.at(11, .put([edited])).hasPrefix("claim c1: job 1→10 +10"))
    }
}
