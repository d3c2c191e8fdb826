import LockLease
import Manifests
import Platform
import RunnerFixtures
import TestSupport
import Testing
import Vocabulary

@testable import Runner

/// Guards against bytes that are passed on and say too much, or the wrong thing.
@Suite struct `An order with a cached encoding` {
    private var order = RunOrder.shell("echo \"é\"")

    @Test mutating func `has the same line, until its spec is changed`() {
        let line = RunnerRequest.start(order).line
        let job = Job(spec: order.spec)
        order.body = StoredBody(JobDocument.encodeBody(job), of: job)
        #expect(order.isSmall && RunnerRequest.start(order).line == line)
        // A change discards the cached bytes, and an order without them does not count as small.
        order.spec.timeout = .seconds(7)
        #expect(
            !order.isSmall && RunnerRequest(line: RunnerRequest.start(order).line) == .start(order)
        )
    }

    @Test func `shares its spec with the other orders of its job, until one is changed`() throws {
        var orders = try (0..<2).map { _ in try #require(RunOrder(order.value)) }
        #expect(orders[0].shared === orders[1].shared)
        orders[0].spec.timeout = .seconds(7)
        #expect(orders[1] == order && orders[0] != order)
    }

    @Test func `contains no job field that an older runner could not read`() {
        var job = Job(spec: order.spec)
        job.applySet = "shop"
        #expect(StoredBody(JobDocument.encodeBody(job), of: job).bytes == nil)
    }

    @Test(arguments: [false, true], [false, true])
    func `is journaled without its secrets`(hasSecret: Bool, hasExecutors: Bool) throws {
        let folder = try TestFolder()
        var sent = order
        if hasSecret { sent.secrets = DecryptedSecrets(["key": "sesame"]) }
        if hasExecutors { sent.grant.inputs[ExecutorTask.executorsInput] = "sesame" }
        let journal = try RunJournal(dataFolder: folder.path(""))
        journal.prepare(
            try #require(RequestQueue.Item(line: RunnerRequest.start(sent).line).intent)
        )
        try journal.recordIntent(sent)
        let entry = try #require(RunJournal(dataFolder: folder.path("")).entries.first)
        #expect(entry.order == order && journal.isOfThisBoot(entry))
        let text = String(
            decoding: try FileStore.read(folder.path("runs.journal")),
            as: UTF8.self
        )
        #expect(!text.contains("sesame"))
        withExtendedLifetime(folder) {}
    }
}
