import HTTPClient
import LockLease
import Platform
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import PeerNode

/// Store and collector of one exporter.
private final class ExporterFixture: Sendable {
    let reads = Mutex(0)
    /// `nil`: the collector is unavailable.
    let answer = Mutex<(status: Int, body: String)?>(nil)

    func exporter() -> SpanExporter {
        SpanExporter(log: DaemonLog(name: "n1", minimumLevel: .error)) { [self] id in
            reads.withLock { $0 += 1 }
            guard id != RunID("pruned") else { return nil }
            guard id != RunID("damaged") else { throw StoreError.corrupt("a run") }
            return RunRecord(
                id: id,
                key: RunKey(job: UID("u"), scheduledTime: .epoch),
                name: ObjectKey(tenant: "acme", kind: .job, name: "sync"),
                cause: .schedule,
                fence: FencingToken(1),
                revision: .zero,
                node: NodeName("n1"),
                session: SessionID(1),
                state: .succeeded,
                claimedAt: .epoch,
                ending: RunEnding(
                    legacyText: id == RunID("taken over")
                        ? Reasons.endings.nodeLost(NodeName("n1")).text : ""
                )
            )
        } send: { [self] _ in
            guard let answer = answer.withLock({ $0 }) else {
                throw HTTPClientError(.cannotConnect("refused"), url: "http://collector.example")
            }
            return HTTPClientResponse(
                status: answer.status,
                headers: [],
                body: Array(answer.body.utf8)
            )
        }
    }
}

@Suite struct `The exporter of spans` {
    private let fixture = ExporterFixture()

    @Test func `keeps what a collector cannot take now, and reads each record once`() async {
        let exporter = fixture.exporter()
        // This is one more than a batch holds.
        for number in 0..<501 { exporter.add(ended: RunID("r\(number)")) }
        // The collector is first unreachable, then unavailable, and finally accepts the spans.
        for status in [nil, 503, 200] {
            fixture.answer.withLock { $0 = status.map { ($0, "") } }
            #expect(await exporter.flush() == (status == 200))
            #expect((exporter.failure == nil) == (status == 200))
        }
        #expect(exporter.counts == SpanExporter.Counts(sent: 501))
        #expect(fixture.reads.withLock { $0 } == 501)
    }

    @Test(arguments: [
        // The collector's status and body, and how many of the two spans count as sent.
        (400, "", 0), (200, #"{"partialSuccess": {"rejectedSpans": "1"}}"#, 1), (200, "{}", 2),
    ])
    func `counts refused spans, and skips deleted records`(
        _ status: Int,
        _ body: String,
        _ sent: Int
    ) async {
        let exporter = fixture.exporter()
        // Only a and b give a span; the others are missing, corrupt, or lost with their node.
        for name in ["a", "pruned", "damaged", "taken over", "b"] {
            exporter.add(ended: RunID(name))
        }
        fixture.answer.withLock { $0 = (status, body) }
        #expect(await exporter.flush())
        #expect(exporter.counts == SpanExporter.Counts(sent: sent, dropped: 2 - sent))
        if sent < 2 {
            #expect(exporter.failure?.hasSuffix("\(status) \(body)") == true)
        } else {
            #expect(exporter.failure == nil)
        }
    }

    @Test func `holds no more than its limit`() {
        let exporter = fixture.exporter()
        for _ in 0...SpanExporter.queueLimit { exporter.add(ended: RunID("a")) }
        #expect(
            exporter.counts == SpanExporter.Counts(waiting: SpanExporter.queueLimit, dropped: 1)
        )
    }
}

@Suite struct `A collector` {
    @Test func `gets the headers that their file has now`() throws {
        let folder = try TestFolder()
        let collector = try Collector(endpoint: "http://c.example", from: folder.path("headers"))
        for key in ["one", "two"] {
            try FileStore.replace(folder.path("headers"), with: Array("X-Key: \(key)".utf8))
            #expect(collector.call(with: []).headers.last?.value == key)
        }
    }

    @Test(arguments: ["", "/", "/v1/traces", "/v1/traces/"])
    func `gets spans at the path of traces, with its headers`(_ path: String) throws {
        let lines = "# ours\r\n\r\nAuthorization: Basic a:b \r\n"
        let collector = try Collector(endpoint: "https://c.example/otlp" + path, headerLines: lines)
        #expect(collector.call(with: []).url == "https://c.example/otlp/v1/traces")
        #expect(collector.call(with: []).headers.map(\.value) == ["application/json", "Basic a:b"])
    }

    @Test(arguments: [
        ("c.example:4317", "", "--otlp-endpoint"), ("http://c.example", "\nkey=secret", "line 2"),
    ])
    func `that is misspelt is refused`(_ endpoint: String, _ lines: String, _ place: String) throws
    {
        let error = try #require(throws: (any Error).self) {
            try Collector(endpoint: endpoint, headerLines: lines)
        }
        #expect("\(error)".contains(place) && !"\(error)".contains("secret"))
    }
}
