// Verifies a webhook request and converts it to a timer, a one-off start of the job; pure.

internal import Documents
internal import LockLease
internal import Manifests
internal import Messages
internal import Sealing
internal import Vocabulary

/// A raw webhook request.
package struct HookDelivery: Sendable {
    /// How far a signature's timestamp may be from the current time.
    private static let tolerance = Duration.seconds(300)
    private static let bodyBytes = 1 << 20

    /// The headers, keyed by lowercased name.
    private let headers: [String: String]
    private let body: [UInt8]

    package init(headers: [(name: String, value: String)], body: [UInt8]) {
        let lowercased = headers.map { ($0.name.lowercased(), $0.value) }
        self.headers = Dictionary(lowercased) { first, _ in first }
        self.body = body
    }

    /// Throws unless the request is authenticated by `secret` and, if it is timestamped, is recent.
    ///
    /// - SeeAlso: GitHub, "Validating webhook deliveries"; Stripe, "Receive Stripe events in your
    ///   webhook endpoint"; Standard Webhooks 1.0.0.
    func verify(by hook: HookSpec, secret: String, at now: Instant) throws(Problem) {
        let name = hook.signatureHeader
        let given = headers[name.lowercased()] ?? ""
        var offered = [given]
        var time: String?
        func signature(of bytes: [UInt8]) -> String {
            Hashing.hmacSHA256(bytes, key: Array(secret.utf8)).hexadecimal
        }
        let expected: [String]
        switch hook.scheme {
        case .github: expected = ["sha256=" + signature(of: body)]
        case .stripe:
            offered = given.split(separator: ",").map(String.init)
            let stamp = offered.first { $0.hasPrefix("t=") }?.dropFirst(2) ?? ""
            time = String(stamp)
            expected = ["v1=" + signature(of: Array("\(stamp).".utf8) + body)]
        case .standard:
            offered = given.split(separator: " ").map(String.init)
            let stamp = headers["webhook-timestamp"] ?? ""
            time = stamp
            let id = headers["webhook-id"] ?? ""
            expected = WebhookSignature.all(by: secret, id: id, time: stamp, body: body)
        case .token: expected = [hook.header == nil ? "Bearer " + secret : secret]
        }
        let isAuthentic = offered.contains { one in
            expected.contains { Hashing.areEqual(Array(one.utf8), Array($0.utf8)) }
        }
        guard isAuthentic, !secret.isEmpty else { throw Problems.timers.hookSignatureWrong(name) }
        guard let time else { return }
        let slack = Self.tolerance.milliseconds / 1_000 - 1
        guard let seconds = Int64(time),
            (now.unixSeconds - slack...now.unixSeconds + slack).contains(seconds)
        else { throw Problems.timers.hookTooOld(Self.tolerance) }
    }

    /// The timer that the request sets, or `nil` if `hook` filters the request out.
    func change(by hook: HookSpec, of spec: JobSpec) throws(Problem) -> TimerChange? {
        guard body.count <= Self.bodyBytes else {
            throw Problems.timers.hookBodyTooLarge(body.count, Self.bodyBytes)
        }
        // GitHub sends this once, when the webhook is made.
        if hook.scheme == .github, headers["x-github-event"] == "ping" { return nil }
        let parts =
            Array(hook.only.keys) + hook.parameters.values + [hook.keyPart].compactMap(\.self)
        let readsBody = parts.contains { $0.path != nil }
        guard let document = readsBody ? JSON.parseLeniently(json) : Value.null else {
            throw Problems.timers.hookBodyNotJSON()
        }
        guard hook.only.allSatisfy({ text(of: $0.key, document) == $0.value }) else { return nil }
        var setting = TimerSetting(.after(.zero), stamp: 0)
        setting.keep = spec.timers?.keep
        setting.link = headers[TraceContext.header].flatMap(TraceContext.init(traceparent:))
        let given = hook.parameters.compactMapValues { text(of: $0, document) }
        let missing = spec.flow.missingParameters(in: given).compactMap { hook.parameters[$0] }
        if let part = missing.min() { throw Problems.timers.hookValueMissing(part.text) }
        let inputs = try spec.inputs(ofParameters: .object(given.mapValues(Value.string)))
        setting.data.parameters = inputs.under(InputName.parameterPrefix)
        if hook.passesBody, spec.takesPayload {
            guard let text = String(validating: body, as: UTF8.self) else {
                throw Problems.timers.hookBodyNotText()
            }
            let capacity = TimerData.byteLimit - setting.data.byteCount
            guard body.count <= capacity else {
                throw Problems.timers.hookBodyTooLarge(body.count, capacity)
            }
            setting.data.payload = text
        }
        return TimerChange(.set(setting), try key(at: hook.keyPart, document))
    }

    /// The JSON body, which GitHub can also send as the only field of a form.
    private var json: [UInt8] {
        let field = "payload=".utf8
        guard body.starts(with: field) else { return body }
        let text = String(decoding: body.dropFirst(field.count), as: UTF8.self)
        return Array(PercentCoding.decode(text.replacing("+", with: " ")).utf8)
    }

    /// The timer key that deduplicates redeliveries: the value at `part`, or else the body's hash.
    private func key(at part: HookSelector?, _ document: Value) throws(Problem) -> TimerKey {
        guard let part else { return TimerKey(Hashing.sha256(body).hexadecimal) }
        guard let name = text(of: part, document), !name.isEmpty else {
            throw Problems.timers.hookValueMissing(part.text)
        }
        return TimerKey(checking: name) ?? TimerKey(Hashing.sha256(Array(name.utf8)).hexadecimal)
    }

    private func text(of part: HookSelector, _ document: Value) -> String? {
        guard let path = part.path else { return headers[part.text.lowercased()] }
        guard let value = self.value(at: path, in: document), value != .null else { return nil }
        if let text = value.string { return text }
        // Parse again, because `JSON.parseLeniently` has turned the nested numbers into strings.
        let exact = JSON.parseIfValid(json).flatMap { self.value(at: path, in: $0) }
        return String(decoding: JSON.bytes(exact ?? value), as: UTF8.self)
    }

    private func value(at path: [String], in document: Value) -> Value? {
        var value: Value? = document
        for step in path {
            let items = value?.array ?? []
            value =
                value?[step] ?? Int(step).flatMap { items.indices.contains($0) ? items[$0] : nil }
        }
        return value
    }
}

extension HookSpec {
    fileprivate var signatureHeader: String {
        switch scheme {
        case .github: "X-Hub-Signature-256"
        case .stripe: "Stripe-Signature"
        case .standard: "webhook-signature"
        case .token: header ?? "Authorization"
        }
    }

    /// The part of a request that identifies the delivery, or `nil` to use the body.
    ///
    /// GitHub's delivery id is not used because it is not signed.
    fileprivate var keyPart: HookSelector? {
        switch scheme {
        case .github: nil
        case .stripe: HookSelector("/id")
        case .standard: HookSelector("webhook-id")
        case .token: key
        }
    }
}
