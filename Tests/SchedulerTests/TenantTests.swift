import LockLease
import Scheduler
import Testing
import Vocabulary

/// `at` hands a node an event at that second, and returns its actions as text.
///
/// By default a job is created at 1 and due every 10 s. `claim c1: job 1→10 +10` moves its cursor
/// from 1 to 10 and runs 10; `wake 11` asks to be woken then. `-1..60×1` skips one time in that
/// range. `settle 60` tells the other nodes that all runs due by 60 are claimed or skipped.
@Suite struct `Tenants on one node` {
    private let manyJobs = (100..<600).map { Transcript.entry("job-\($0)", every: 60) }

    private var stranger: JobEntry {
        var entry = Transcript.entry("zebra", every: 60)
        entry.name = ObjectKey(tenant: "small", kind: .job, name: "zebra")
        return entry
    }

    @Test func `take turns, so that one with many jobs delays no other`() {
        var node = Transcript.node(slots: 2)
        _ = node.at(1, .put(manyJobs + [stranger]))
        _ = node.at(60, .deadlineReached)
        #expect(node.plan("c1")?.items.map(\.job.text).sorted() == ["job-100", "zebra"])
    }

    /// Nodes from `node-0` on, of which those named in `tenants` serve no others.
    private func members(_ count: Int, serving tenants: [NodeName: String]) -> SchedulerEvent {
        let names = (0..<count).map { NodeName("node-\($0)") }
        return .members(
            names.map { name in
                Candidate(name: name, tags: tenants[name].map { [ServedTenants.tag: $0] } ?? [:])
            }
        )
    }

    @Test func `are claimed only if the node serves them, and others are not settled`() {
        var node = Transcript.node()
        _ = node.at(0, members(1, serving: [NodeName("node-0"): "small"]))
        _ = node.at(1, .put([manyJobs[0], stranger]))
        _ = node.at(60, .deadlineReached)
        #expect(node.plan("c1")?.items.map(\.job.text) == ["zebra"])
        #expect(node.at(60, won: "c1") == "start zebra 60; wake 120")
    }

    @Test func `are claimed at once if the higher-ranked node does not serve them`() {
        let names = ["node-0", "node-1"].map { NodeName($0) }
        // The top-ranked node serves only the tenant `small`, and the node under test is second.
        let first = VirtualShard(of: UID("job")).ranked(names)[0]
        var node = Transcript.node(1, of: 2)
        _ = node.at(0, members(2, serving: [first: "small"]))
        _ = node.at(1, .put([Transcript.entry()]))
        #expect(node.at(10, .deadlineReached).hasPrefix("claim c1: job 1→10 +10"))
    }

    @Test func `claim only a few runs at a time while they are at their quota`() {
        var node = Transcript.node(slots: 1_000)
        _ = node.at(1, .put(manyJobs))
        _ = node.at(60, .deadlineReached)
        // The pause starts at 20 ms, and doubles with each claim that is refused entirely, so the
        // first refusal makes it 40 ms.
        #expect(node.at(60, won: "c1") { $0.map { _ in .overQuota } } == "wake 60.041")
        _ = node.at(60.5, .deadlineReached)
        // It now tries only 32 runs at a time, in two claims of 16.
        #expect(node.plan("c2")?.items.map(\.job) == manyJobs[..<16].map(\.uid))
        _ = node.at(60.5, won: "c2") { $0.map { _ in .overQuota } }
        #expect(node.plan("c3")?.items.map(\.job) == manyJobs[16..<32].map(\.uid))
        // Three refused claims make a pause of 160 ms.
        #expect(node.at(60.5, won: "c3") { $0.map { _ in .overQuota } } == "wake 60.661")
        _ = node.at(61, .deadlineReached)
        // Once the first 32 jobs have won, the node goes on to the 33rd.
        #expect((node.at(61, won: "c4") + node.at(61, won: "c5")).contains("job-132 1→60"))
    }

    @Test func `wait for their quota until the start deadline, and no longer`() {
        var node = Transcript.node()
        _ = node.at(1, .put([Transcript.entry(every: 60) { $0.spec.startDeadline = .seconds(20) }]))
        _ = node.at(60, .deadlineReached)
        _ = node.at(60, won: "c1") { _ in [.overQuota] }
        #expect(node.at(80, .deadlineReached).hasPrefix("claim c2: job 1→60 +60;"))
        _ = node.at(80, won: "c2") { _ in [.overQuota] }
        #expect(node.at(81, .deadlineReached).hasPrefix("claim c3: job 1→60 -1..60×1 quota;"))
        #expect(node.at(81, won: "c3") == "settle 60; wake 120")
    }
}
