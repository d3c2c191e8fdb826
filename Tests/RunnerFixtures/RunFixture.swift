// A manager with what it needs, and orders for it.

internal import LogFixtures
internal import Foundation
internal import HTTPClient
internal import LockLease
package import LogSink
package import Platform
package import Runner
internal import Synchronization
internal import TestSupport
internal import Testing
package import Vocabulary

/// One lifetime of a `RunManager`, in its own folder or in that of a previous one.
package final class RunFixture: Sendable {
    package let loop = EventLoop(name: "runs")
    package let sink: any LogSink
    package let manager: RunManager
    package let folder: String
    private let ownsFolder: Bool
    private let received: ReportLog

    package var reports: [RunReport] { received.all }

    package init(
        sink: any LogSink = InMemoryLogSink(),
        http: any HTTPSending = HTTPClient(),
        host: TaskHost = TaskHost(),
        folder: String? = nil,
        snapshot: @escaping @Sendable () -> ProcessSnapshot = { ProcessSnapshot() },
        orphans: @escaping @Sendable () -> ProcessSnapshot = { .forLeftovers() },
        also onReport: @escaping @Sendable (RunReport) -> Void = { _ in }
    ) throws {
        var host = host
        host.sqlProgram = try Repository.programs().appending(path: "rota-node").path
        self.sink = sink
        ownsFolder = folder == nil
        self.folder = folder ?? NSTemporaryDirectory() + "rota-" + UUID().uuidString
        let received = ReportLog()
        self.received = received
        manager = try RunManager(
            loop: loop,
            sink: sink,
            http: http,
            host: host,
            dataFolder: self.folder,
            takeSnapshot: snapshot,
            takeOrphanSnapshot: orphans,
            log: DaemonLog(name: "test", minimumLevel: .error)
        ) { report in
            received.add(report)
            onReport(report)
        }
        // A manager ends runs whose session it does not trust, so it gets that trust first.
        let isTrusted = DispatchSemaphore(value: 0)
        loop.call { [manager] in
            manager.assumeIsolated { $0.rely(on: .inAnHour) }
            isTrusted.signal()
        }
        isTrusted.wait()
    }

    deinit {
        loop.stop()
        // The loop has stopped, so nothing else would reap the spare processes.
        for spare in manager.spareIDs {
            kill(spare, SIGKILL)
            _ = waitpid(spare, nil, 0)
        }
        if ownsFolder { try? FileManager.default.removeItem(atPath: folder) }
    }

    /// Runs `order` to its report.
    package func run(_ order: RunOrder) async throws -> RunReport {
        await manager.start(order)
        return try await report(of: order)
    }

    /// Waits for the report of `order`, and confirms it as recorded, so the manager drops it.
    package func report(of order: RunOrder) async throws -> RunReport {
        try await requireEventually { reports.contains { $0.run == order.grant.run } }
        await manager.recorded(order.grant.run)
        return try #require(reports.last { $0.run == order.grant.run })
    }

    /// The whole log, once it is complete: a line of `out`, `err` or `note` each.
    package func log(of order: RunOrder) async throws -> [String] {
        let run = order.grant.run
        var lines: [String] = []
        var offset: Int64 = 0
        try await requireEventually { (try? await sink.read(run, from: 0, limit: 1)) != nil }
        while true {
            let page = try await sink.read(run, from: offset, limit: 1 << 20)
            // An empty note only ends a line that the task has left open.
            lines += page.lines.filter { $0.line.stream != .note || !$0.line.text.isEmpty }.map {
                "\($0.line.stream.rawValue) \(String(decoding: $0.line.text, as: UTF8.self))"
            }
            offset = page.next
            if page.isComplete, offset >= page.end { return lines }
            await sink.wait(for: run, beyond: page.end, timeout: .seconds(1))
        }
    }

    /// The runs that are noted in the journal.
    package var journal: [String] {
        (try? RunJournal(dataFolder: folder).entries.map(\.run.text)) ?? []
    }
}

extension SessionTrust {
    /// Trust for one more hour in session 7, to which all orders of this file belong.
    package static var inAnHour: Self { of(SessionID(7), for: .seconds(3_600)) }

    package static func of(
        _ session: SessionID,
        for length: Duration,
        grace: Duration = .seconds(5)
    ) -> Self {
        Self(
            session: session,
            until: SystemClock.monotonic.advanced(by: length),
            grace: grace
        )
    }
}

private final class ReportLog: Sendable {
    private let reports = Mutex<[RunReport]>([])

    package var all: [RunReport] { reports.withLock { $0 } }

    package func add(_ report: RunReport) {
        reports.withLock { $0.append(report) }
    }
}

extension RunOrder {
    private static let count = Mutex(0)

    /// An order for a shell task; every order gets a new run id.
    package static func shell(
        _ command: String,
        _ change: (inout JobSpec) -> Void = { _ in }
    ) -> Self {
        order(.shell(ShellTask(command: command)), change)
    }

    package static func http(_ task: HTTPTask, _ change: (inout JobSpec) -> Void = { _ in }) -> Self
    {
        order(.http(task), change)
    }

    package static func sql(
        _ task: SQLTask,
        fence: Int64 = 41,
        _ change: (inout JobSpec) -> Void = { _ in }
    ) -> Self {
        order(.sql(task), fence: fence, change)
    }

    package static func order(
        _ task: TaskSpec,
        shard: Shard = .whole,
        cause: Cause = .schedule,
        fence: Int64 = 41,
        tenant: String = "default",
        _ change: (inout JobSpec) -> Void = { _ in }
    ) -> Self {
        let number = count.withLock { number in
            number += 1
            return number
        }
        var spec = JobSpec(task: task)
        spec.killGrace = .milliseconds(200)
        change(&spec)
        let key = RunKey(
            job: UID("00112233445566778899aabbccddeeff"),
            scheduledTime: Instant(unixSeconds: 1_800_000_000),
            shard: shard,
            attempt: 2
        )
        let grant = Grant(
            run: RunID("01RUN\(getpid())X\(number)"),
            key: key,
            cause: cause,
            fence: FencingToken(fence),
            digest: .zero
        )
        return Self(
            grant: grant,
            name: ObjectKey(tenant: tenant, kind: .job, name: "nightly"),
            spec: spec,
            node: NodeName("n1"),
            session: SessionID(7)
        )
    }

    package func kill(by author: String = "ann", grace: Duration? = nil) -> KillOrder {
        KillOrder(run: grant.run, author: author, grace: grace, requestedAt: .epoch)
    }
}
