// The encoding of spans for a collector; pure.

internal import LockLease
internal import Vocabulary

/// An `ExportTraceServiceRequest` in JSON: IDs are hexadecimal, and 64-bit numbers are strings.
///
/// - SeeAlso: OTLP 1.5, "JSON Protobuf Encoding".
enum SpanDocument {
    private static let internalKind: Value = 1
    private static let errorStatus: Value = 2

    static func value(of spans: [RunSpan]) -> Value {
        let release = Value.string(rotaVersion)
        let service = attributes(["service.name": "rota", "service.version": release])
        let scope: Value = ["scope": ["name": "rota"], "spans": .array(spans.map(value(ofOne:)))]
        return ["resourceSpans": [["resource": ["attributes": service], "scopeSpans": [scope]]]]
    }

    /// Returns the number of spans that the collector's success response reports as rejected.
    static func rejectedCount(in response: Value) -> Int {
        let count = response["partialSuccess"]?["rejectedSpans"]
        return max(0, count?.integer.map { Int($0) } ?? Int(count?.string ?? "") ?? 0)
    }

    private static func value(ofOne span: RunSpan) -> Value {
        let run = span.run
        let context = run.trace
        var members = ids(of: context)
        members["name"] = .string(run.name.name)
        members["kind"] = internalKind
        members["startTimeUnixNano"] = nanoseconds(run.claimedAt)
        members["endTimeUnixNano"] = nanoseconds(max(run.claimedAt, run.finishedAt ?? .epoch))
        members["attributes"] = attributes(facts(of: run))
        members["links"] = span.link.map { [.object(ids(of: $0))] }
        members["parentSpanId"] = span.parent.map {
            .string(TraceContext(of: $0, in: context.trace).spanID)
        }
        if !run.state.isSuccessful, run.state != .returned {
            let message = run.reason.isEmpty ? run.state.rawValue : run.reason
            members["status"] = ["code": errorStatus, "message": .string(message)]
        }
        return .object(members)
    }

    private static func facts(of run: RunRecord) -> [String: Value] {
        let texts: [String: String?] = [
            "rota.tenant": run.name.tenant,
            "rota.job": run.name.name,
            "rota.run": run.id.text,
            "rota.instant": run.key.scheduledTime.description,
            "rota.shard": run.key.shard.description,
            "rota.cause": run.cause.word,
            "rota.timer": run.cause.timer?.text,
            "rota.node": run.node.text,
            "rota.state": run.state.rawValue,
        ]
        var facts = texts.compactMapValues { $0.map(Value.string) }
        facts["rota.attempt"] = .of(run.key.attempt)
        facts["rota.fence"] = .integer(run.fence.rawValue)
        return facts
    }

    private static func ids(of context: TraceContext) -> [String: Value] {
        ["traceId": .string(context.traceID), "spanId": .string(context.spanID)]
    }

    private static func nanoseconds(_ instant: Instant) -> Value {
        .string("\(max(1, instant.unixMilliseconds))000000")
    }

    private static func attributes(_ facts: [String: Value]) -> Value {
        .array(
            facts.sorted { $0.key < $1.key }.map { name, fact in
                let number: Value? = fact.integer.map { ["intValue": .string("\($0)")] }
                return ["key": .string(name), "value": number ?? ["stringValue": fact]]
            }
        )
    }
}
