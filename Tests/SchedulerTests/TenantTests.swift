import LockLease
import Scheduler
import Testing
import Vocabulary

@Suite struct `Tenants on one node` {
    private let crowd = (100..<600).map { Transcript.entry("job-\($0)", every: 60) }

    private var stranger: JobEntry {
        var entry = Transcript.entry("zebra", every: 60)
        entry.name = ObjectKey(tenant: "small", kind: .job, name: "zebra")
        return entry
    }

    @Test func `take turns, so that a crowd delays nobody else`() {
        var node = Transcript.node(slots: 2)
        _ = node.at(1, .put(crowd + [stranger]))
        _ = node.at(60, .deadlineReached)
        #expect(node.plan("c1")?.items.map(\.job.text).sorted() == ["job-100", "zebra"])
    }

    @Test func `ask for a handful at a time while they are at their quota`() {
        var node = Transcript.node(slots: 1_000)
        _ = node.at(1, .put(crowd))
        _ = node.at(60, .deadlineReached)
        #expect(node.at(60, won: "c1") { $0.map { _ in .overQuota } } == "wake 60.041")
        _ = node.at(60.5, .deadlineReached)
        // The handful of 32 takes two claims.
        #expect(node.plan("c2")?.items.map(\.job) == crowd[..<16].map(\.uid))
        _ = node.at(60.5, won: "c2") { $0.map { _ in .overQuota } }
        #expect(node.plan("c3")?.items.map(\.job) == crowd[16..<32].map(\.uid))
        #expect(node.at(60.5, won: "c3") { $0.map { _ in .overQuota } } == "wake 60.661")
        _ = node.at(61, .deadlineReached)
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
