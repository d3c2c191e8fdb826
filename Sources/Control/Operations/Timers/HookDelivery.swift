// Verifies a webhook request and converts it to a timer; pure.

internal import Documents
internal import LockLease
internal import Manifests
internal import Messages
internal import Sealing
internal import Vocabulary

/// A raw webhook request.
package struct HookDelivery: Sendable {
    /// The result of checking an authenticated request against the job's webhook settings.
    enum Evaluation: Equatable {
        case accepted(TimerSetting, TimerKey)
        case ignored(Reason)
        /// The request is invalid; the key is its deduplication key, or else `fallbackKey`.
        case refused(Problem, TimerKey)

        var key: TimerKey? {
            switch self {
            case .accepted(_, let key), .refused(_, let key): key
            case .ignored: nil
            }
        }
    }

    /// The words by which a header's name shows that it may carry a credential.
    private static let credentialWords = [
        "assertion", "auth", "cookie", "credential", "hmac", "jwt", "key", "password", "secret",
        "session", "signature", "token",
    ]
    private static let idempotencyHeader = "idempotency-key"

    /// The headers, keyed by lowercased name; the HTTP server bounds their size.
    let headers: [String: String]
    private let body: [UInt8]
    /// The timer key to use if nothing identifies the request.
    private let fallbackKey: TimerKey
    /// A random number stored with the timer, which shows if this request or a duplicate set it.
    let requestToken = SecureRandom.seed()

    package init(headers: [(name: String, value: String)], body: [UInt8]) {
        var named = Dictionary(headers.map { ($0.name.lowercased(), $0.value) }) { first, _ in first
        }
        // Svix follows Standard Webhooks under its own header names.
        if named.areFromSvix {
            for name in ["id", "timestamp"] { named["webhook-\(name)"] = named["svix-\(name)"] }
        }
        self.headers = named
        self.body = body
        fallbackKey = TimerKey("call-\(RequestID.random.text)")
    }

    /// Restores the refused request that `timer` holds; `nil` if it holds none.
    init?(keptIn timer: TimerRecord) {
        guard let refusal = timer.refusal, refusal.successor == nil else { return nil }
        headers = refusal.headers
        body = refusal.binaryBody + timer.plan.data.payload.utf8
        fallbackKey = timer.id.key
    }

    /// Whether the request has the header of any scheme that signs the body.
    package var hasSignature: Bool {
        ["x-hub-signature-256", "stripe-signature", "webhook-signature", "svix-signature"]
            .contains { headers[$0] != nil }
    }

    /// Throws unless one of `secrets` authenticates the request and any timestamp is recent.
    func verify(by hook: HookSpec, secrets: [String], at now: Instant) throws {
        var verifier = HookVerifier(hook, secrets: secrets, headers: headers)
        verifier.read(body)
        try verifier.verify(at: now)
    }

    /// Decides whether the request starts the job, is filtered out, or is invalid.
    ///
    /// With `hasOldMembers`, it uses the deduplication keys and size limits of release 0.3.0.
    func evaluate(by hook: HookSpec, of spec: JobSpec, hasOldMembers: Bool = false) -> Evaluation {
        let problems = Problems.timers
        guard body.count <= TimerData.hookByteLimit else {
            let problem = problems.hookBodyTooLarge(body.count, TimerData.hookByteLimit)
            return .refused(problem, fallbackKey)
        }
        // GitHub sends this once, when the webhook is made.
        if hook.scheme == .github, headers["x-github-event"] == "ping" {
            return .ignored(problems.hookPing())
        }
        let readsBody = hook.parts.contains { $0.path != nil }
        let document = readsBody ? JSON.parseLeniently(json) : Value.null
        let key = key(by: hook, document ?? .null, hasOldMembers: hasOldMembers)
        if let reason = failedCondition(of: hook, document) { return .ignored(reason) }
        do {
            guard let document else { throw problems.hookBodyNotJSON() }
            var data = TimerData(parameters: try parameters(by: hook, of: spec, document))
            if hook.passesBody, spec.takesPayload {
                guard let text = String(validating: body, as: UTF8.self) else {
                    throw problems.hookBodyNotText()
                }
                let capacity = TimerData.byteLimit - data.byteCount
                if hasOldMembers, body.count > capacity {
                    let reason = problems.hookBodyTooLarge(body.count, capacity).reason
                    throw Problem(.tooLarge, reason, hint: problems.hookBodyNeedsUpgrade().text)
                }
                data.payload = text
            }
            if let part = hook.group {
                data.group = TimerKey(shortening: text(of: part, document))
                guard data.group != nil else { throw problems.hookValueMissing(part.text) }
            }
            guard let key else { throw problems.hookValueMissing(hook.keyPart?.text ?? "") }
            return .accepted(setting(data, as: key, by: hook, of: spec), key)
        } catch { return .refused(error.problem, key ?? fallbackKey) }
    }

    /// A failed timer that stores this refused request for a retry; `nil` if it is too large.
    ///
    /// Headers that may carry credentials are left out.
    func kept(
        as key: TimerKey,
        because reason: Reason,
        by hook: HookSpec,
        of spec: JobSpec
    ) -> TimerSetting? {
        guard body.count <= TimerData.hookByteLimit else { return nil }
        let needed = hook.parts.map { $0.text.lowercased() } + [Self.idempotencyHeader]
        let text = String(validating: body, as: UTF8.self)
        var refusal = RefusedHookDelivery(reason)
        refusal.binaryBody = text == nil ? body : []
        refusal.headers = headers.filter { name, _ in
            if name == hook.signatureHeader(among: headers).lowercased() { return false }
            let mayBeCredential = Self.credentialWords.contains { name.contains($0) }
            return needed.contains(name) || !mayBeCredential
        }
        let data = modified(TimerData(payload: text ?? "")) { $0.refusal = refusal }
        return setting(data, as: key, by: hook, of: spec)
    }

    private func setting(
        _ data: TimerData,
        as key: TimerKey,
        by hook: HookSpec,
        of spec: JobSpec
    ) -> TimerSetting {
        var setting = TimerSetting(.after(.zero), requestToken: requestToken)
        setting.isDelivery = true
        setting.alias = alias(of: key, by: hook)
        setting.keep = spec.timers?.keep
        setting.link = headers[TraceContext.header].flatMap(TraceContext.init(traceparent:))
        setting.data = data
        return setting
    }

    /// The first condition that the request fails; without a `document`, only headers are checked.
    private func failedCondition(of hook: HookSpec, _ document: Value?) -> Reason? {
        for (conditions, hasPatterns) in [(hook.only, false), (hook.onlyMatching, true)] {
            for (part, allowed) in conditions.sorted(by: { $0.key < $1.key })
            where document != nil || part.path == nil {
                let wanted = { allowed.joined(separator: ", ").truncated(to: 200) }
                guard let found = text(of: part, document ?? .null) else {
                    return Problems.timers.hookConditionMissing(part.text, wanted())
                }
                let isMet = allowed.contains {
                    hasPatterns ? found.matches(wildcards: $0) : found == $0
                }
                if !isMet { return Problems.timers.hookConditionFailed(part.text, wanted()) }
            }
        }
        return nil
    }

    private func parameters(
        by hook: HookSpec,
        of spec: JobSpec,
        _ document: Value
    ) throws -> [String: String] {
        let problems = Problems.timers
        let given = hook.parameters.compactMapValues { text(of: $0, document) }
        let missing = spec.flow.missingParameters(in: given).compactMap { hook.parameters[$0] }
        if let part = missing.min() { throw problems.hookValueMissing(part.text) }
        do {
            _ = try spec.inputs(ofParameters: .object(given.mapValues(Value.string)))
        } catch {
            // Only the field errors, which go to the sender alone, may quote a value.
            for (name, value) in given.sorted(by: { $0.key < $1.key }) {
                guard let parameter = spec.flow.parameters[name],
                    let advice = parameter.advice(on: value)
                else { continue }
                // If a multi-line parameter would accept the value, the error says that.
                let wider = modified(parameter) { if $0.kind == .text { $0.kind = .multiline } }
                let reason =
                    wider.advice(on: value) == nil
                    ? problems.hookParameterNotOneLine(name)
                    : problems.hookParameterInvalid(name, advice)
                throw Problem(error.kind, reason, hint: reason.text, errors: error.errors)
            }
            throw error
        }
        return given
    }

    /// The JSON body, which GitHub can also send as the only field of a form.
    private var json: [UInt8] {
        let field = "payload=".utf8
        guard body.starts(with: field) else { return body }
        let text = String(decoding: body.dropFirst(field.count), as: UTF8.self)
        return Array(PercentCoding.decode(text.replacing("+", with: " ")).utf8)
    }

    /// The timer key that deduplicates redeliveries; `nil` if the request lacks the hook's key.
    private func key(by hook: HookSpec, _ document: Value, hasOldMembers: Bool) -> TimerKey? {
        if let part = hook.keyPart { return TimerKey(shortening: text(of: part, document)) }
        // Old members know only `bodyKey`; another key would let a redelivery to them run again.
        if hook.scheme == .token, !hasOldMembers || hook.duplicates != nil {
            if let key = TimerKey(shortening: headers[Self.idempotencyHeader]) { return key }
            if body.isEmpty || hook.duplicates == .keep { return fallbackKey }
        }
        return bodyKey
    }

    private var bodyKey: TimerKey { TimerKey(Hashing.sha256(body).hexadecimal) }

    /// The other key under which a duplicate may be stored during an upgrade from release 0.3.0.
    ///
    /// The key depends on `hasOldMembers`, on which the cluster's members may briefly disagree.
    private func alias(of key: TimerKey, by hook: HookSpec) -> TimerSetting.Alias? {
        guard hook.scheme == .token, hook.keyPart == nil,
            let name = headers[Self.idempotencyHeader], !name.isEmpty
        else { return nil }
        let keys = [self.key(by: hook, .null, hasOldMembers: false) ?? key, bodyKey]
        return keys.first { $0 != key }.map {
            TimerSetting.Alias($0, requestToken: Hashing.digest(Array(name.utf8)).low)
        }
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

extension TimerKey {
    /// Takes a sender's `name`, or its hash if it is no valid key; `nil` if there is none.
    fileprivate init?(shortening name: String?) {
        guard let name, !name.isEmpty else { return nil }
        self = Self(checking: name) ?? Self(Hashing.sha256(Array(name.utf8)).hexadecimal)
    }
}

extension HookSpec {
    /// All parts of a request that the hook reads.
    fileprivate var parts: [HookSelector] {
        [Array(only.keys), Array(onlyMatching.keys), Array(parameters.values)].flatMap(\.self)
            + [keyPart, group].compactMap(\.self)
    }

    /// The part of a request that identifies the delivery, if the hook has one.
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
