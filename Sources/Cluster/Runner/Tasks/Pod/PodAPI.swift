// The requests that Rota makes of Kubernetes.

internal import Documents
internal import HTTPClient
internal import Messages
internal import Platform
internal import Synchronization
package import Vocabulary

/// Kubernetes' response to a request about one Pod.
enum PodResponse: Equatable, Sendable {
    case done(Value)
    case exists, missing
    /// The request had no effect, and would be rejected again.
    case refused(String)
    /// The request had no effect, but is worth retrying, as after an exceeded quota.
    case deferred(String)
    /// The request may have taken effect, or may do so later.
    case unanswered(String)

    private static let kinds = ["Pod", "PodList", "EventList", PodPermission.reviewKind]
    fileprivate static let quotaFailure = "exceeded quota"
    /// The texts of admission failures, which precede any change and have no code of their own.
    private static let admissionFailures = [
        "Internal error occurred: failed calling webhook", "admission webhook ",
        "Internal error occurred: admission plugin", "Internal error occurred: resource quota",
    ]

    /// Classifies a response, relying on Kubernetes' own body rather than a proxy's status.
    init(status: Int, body: Value) {
        let message = (body["message"]?.string ?? "HTTP \(status)").sanitized
            .truncated(to: PodDocument.messageLimit)
        let isOfPod = body.text(at: "details.kind") == "pods"
        self =
            switch status {
            case 200..<300 where Self.kinds.contains(body.text("kind")):
                .done(body)
            case 404 where isOfPod: .missing
            case 409 where body["reason"] == "AlreadyExists": .exists
            case 403 where message.contains(Self.quotaFailure): .deferred(message)
            case 500... where Self.admissionFailures.contains(where: { message.hasPrefix($0) }):
                .deferred(message)
            case 401, 409, 429: .deferred(message)
            case 400, 403, 404, 413, 422: .refused(message)
            default: .unanswered(message)
            }
    }

    /// Returns the response's document, which is null for a Pod that is missing or already exists.
    fileprivate func document() throws(PodAPI.Failure) -> Value {
        switch self {
        case .done(let document): document
        case .exists, .missing: .null
        case .refused(let why), .deferred(let why), .unanswered(let why):
            throw PodAPI.Failure(message: why)
        }
    }
}

/// The Pods of one namespace.
///
/// - SeeAlso: Kubernetes API reference, core/v1 Pod, "Operations".
package final class PodAPI: Sendable {
    /// How much of the end of a container's log is read.
    private static let logTailBytes = 16_384

    /// Why Pods could not be listed or removed.
    package struct Failure: Error, CustomStringConvertible {
        package let message: String
        package var description: String { message }

        package init(message: String) { self.message = message }
    }

    private static let ownPods = "?labelSelector=" + PodLabel.run
    /// A JSON Patch step that stops a Pod by setting its deadline to one second after its start.
    private static let expiry: Value = [
        "op": "add", "path": "/spec/activeDeadlineSeconds", "value": 1,
    ]
    private static let responseBytes = 64 << 20
    /// The time limit of requests whose responses only explain something.
    private static let shortTimeout = Duration.seconds(5)
    /// How long a quota's refusal also answers for other Pods of the same size.
    private static let quotaHold = Duration.seconds(8)

    let cluster: KubernetesCluster
    private let namespace: String
    private let http: any HTTPSending
    private let holds = Mutex(PodHolds())
    /// When ``probe(maxAge:)`` last succeeded.
    private let probedAt = Mutex<MonotonicInstant?>(nil)
    /// Until when each permission that Kubernetes has confirmed is not checked again.
    private let confirmedUntil = Mutex<[PodPermission: MonotonicInstant]>([:])

    package init(_ cluster: KubernetesCluster, namespace: String, through http: any HTTPSending) {
        self.cluster = cluster
        self.http = http
        self.namespace = namespace
    }

    var areLogsHeld: Bool { holdReason(for: .logs) != nil }

    /// Checks that Pods can be listed, unless that has succeeded within `maxAge`.
    package func probe(maxAge: Duration = .zero) async throws(Failure) {
        let now = SystemClock.monotonic
        if let last = probedAt.withLock(\.self), now < last + maxAge { return }
        _ = try await send("GET", Self.ownPods + "&limit=1").document()
        probedAt.withLock { $0 = now }
    }

    /// Returns the permissions that the account lacks; one that it has is trusted for five minutes.
    package func missingPermissions() async throws(Failure) -> [PodPermission] {
        let now = SystemClock.monotonic
        let confirmed = confirmedUntil.withLock(\.self)
        var missing: [PodPermission] = []
        let due = PodPermission.all.filter { confirmed[$0, default: now] <= now }
        let responses = await withTaskGroup { group in
            for permission in due {
                group.addTask { [self] in
                    let review = permission.review(in: namespace)
                    return (permission, await send("POST", "", review, as: .reviews))
                }
            }
            return await group.reduce(into: []) { $0.append($1) }
        }
        for (permission, response) in responses {
            if PodPermission.isAllowed(by: try response.document()) {
                confirmedUntil.withLock { $0[permission] = now + .seconds(300) }
            } else {
                missing.append(permission)
            }
        }
        return due.filter(missing.contains)  // The responses arrive in any order.
    }

    /// Lists the Pods created by any Rota cluster, with the version from which to watch them.
    package func listPods() async throws(Failure) -> (items: [Value], version: String?) {
        var items: [Value] = []
        var cursor = ""
        while true {
            let query = Self.ownPods + "&limit=250&continue=" + TaskTemplate.escapedForURL(cursor)
            let page = try await send("GET", query).document()
            items += page.items("items")
            cursor = page.text(at: "metadata.continue") ?? ""
            if cursor.isEmpty { return (items, page.text(at: "metadata.resourceVersion")) }
        }
    }

    /// Passes on each change after `version`, for up to a minute.
    func watch(from version: String, receive: (PodChange) -> Void) async throws(Failure) {
        let seconds = Int.random(in: 40...55)
        let query =
            "&watch=1&allowWatchBookmarks=true&timeoutSeconds=\(seconds)&resourceVersion="
            + TaskTemplate.escapedForURL(version)
        // The changes are parsed here, so that they do not hold up the HTTP client's thread.
        let (chunks, sender) = AsyncStream<[UInt8]>.makeStream()
        let transfer = Task { () -> Failure? in
            defer { sender.finish() }
            do throws(Failure) {
                let (path, timeout) = (Self.ownPods + query, Duration.seconds(seconds + 5))
                try await stream(path, as: .pods(method: "GET"), within: timeout) {
                    sender.yield($0)
                }
            } catch { return error }
            return nil
        }
        defer { transfer.cancel() }
        var line: [UInt8] = []
        for await chunk in chunks {
            var rest = chunk[...]
            while let end = rest.firstIndex(of: 0x0A) {
                let bytes = exchange(&line, with: []) + rest[..<end]
                rest = rest[(end + 1)...]
                let change = ifValid { try JSON.parse(bytes, limit: Self.responseBytes) }
                guard let change = change.flatMap(PodChange.init) else {
                    throw Failure(message: "the response is not a watch of Pods")
                }
                receive(change)
            }
            line += rest
            if line.count > Self.responseBytes { throw Failure(message: "a Pod is too large") }
        }
        if let failure = await transfer.value { throw failure }
    }

    /// Lists the warning events of the Pod `uid`, or of all Pods; only they show mount failures.
    func warnings(of uid: String? = nil) async throws(Failure) -> [Value] {
        let selector = "type=Warning,involvedObject." + (uid.map { "uid=" + $0 } ?? "kind=Pod")
        let query = "?fieldSelector=" + TaskTemplate.escapedForURL(selector)
        return try await send("GET", query, as: .events, within: Self.shortTimeout).document()
            .items("items")
    }

    /// Reads the Pod `name`, or returns a blank state if it does not exist.
    package func pod(named name: String) async throws(Failure) -> PodState {
        PodState(try await send("GET", "/" + name).document())
    }

    /// Deletes `pod`, which stops whatever still runs in it, and removes Rota's finalizer.
    package func remove(_ pod: PodState) async throws(Failure) {
        var pod = pod
        if !pod.isDeleted {
            pod = PodState(try await delete(pod.name, pod.uid, grace: nil).document())
        }
        guard pod.finalizer != nil else { return }
        _ = try await patch(pod.name, pod.uid, finalizerRemoval(from: pod)).document()
    }

    /// Leaves `pod` for inspection until `end`, with its sidecars stopped and without a finalizer.
    package func keep(_ pod: PodState, until end: Instant) async throws(Failure) {
        let annotations = pod.annotations.with([PodLabel.keptUntil: .of(end)])
        let mark: Value = ["op": "add", "path": "/metadata/annotations", "value": annotations]
        let steps = [mark] + (pod.isFinished ? [] : [Self.expiry]) + finalizerRemoval(from: pod)
        do { _ = try await patch(pod.name, pod.uid, steps).document() } catch {
            // Another node may have kept it meanwhile, or only the response may have been lost.
            guard try await self.pod(named: pod.name).keptUntil != nil else { throw error }
        }
    }

    func send(_ call: PodMachine.Call, about plan: PodPlan) async -> PodResponse {
        switch call {
        case .create: return await create(plan)
        case .mark(let pod): return await patch(plan.name, pod.uid, plan.marks(for: pod))
        case .read: return await send("GET", "/" + plan.name)
        case .openGate(let uid, let index):
            let gate: Value = ["name": .string(PodLabel.gate)]
            let steps = removal(of: gate, at: "/spec/schedulingGates/\(index)")
            return await patch(plan.name, uid, steps)
        case .expire(let uid): return await patch(plan.name, uid, [Self.expiry])
        case .delete(let uid, let grace):
            return await delete(plan.name, uid, grace: grace)
        }
    }

    /// Streams a container's log with timestamps, until the container or its log file ends.
    func readLog(
        of pod: String,
        _ container: String,
        since: String?,
        isFollowed: Bool,
        through valve: TransferFlowControl,
        receive: @escaping @Sendable ([UInt8]) -> Void
    ) async throws(Failure) {
        var query =
            "?timestamps=true&follow=\(isFollowed)&container="
            + TaskTemplate.escapedForURL(container)
        if let since { query += "&sinceTime=" + TaskTemplate.escapedForURL(since) }
        // The time limit is needed because a connection may die silently.
        let path = "/\(pod)/log" + query
        try await stream(path, as: .logs, within: .seconds(600), through: valve, receive: receive)
    }

    /// Reads the end of a container's log; after a restart, that of the process that ended.
    func lastLines(
        of container: PodDocument.Container,
        in pod: String
    ) async throws(Failure) -> [String] {
        let isRestarted = container.isRunning && container.hasEndedBefore
        let path =
            "/\(pod)/log?tailLines=20&limitBytes=\(Self.logTailBytes)"
            + "&previous=\(isRestarted)&container=" + TaskTemplate.escapedForURL(container.name)
        let text = Mutex<[UInt8]>([])
        try await stream(path, as: .logs, within: Self.shortTimeout) { bytes in
            text.withLock { $0 += bytes.prefix(Self.logTailBytes - $0.count) }
        }
        return text.withLock(\.self).split(separator: 0x0A)
            .map { String(decoding: $0, as: UTF8.self) }
    }

    private func create(_ plan: PodPlan) async -> PodResponse {
        let kind = PodHolds.Kind.quota(demand: plan.demand)
        if let why = holdReason(for: kind) { return .deferred(why) }
        let seconds = PodCreation.serverTimeout.components.seconds
        let query = "?fieldValidation=Strict&timeout=\(seconds)s"
        let response = await send("POST", query, plan.manifest)
        guard case .deferred(let message) = response,
            let found = message.firstRange(of: PodResponse.quotaFailure)
        else { return response }
        // Other runs are given this reason too, so the text before it, which names the Pod, is cut.
        let why = String(message[found.lowerBound...])
        holds.withLock { $0.hold(kind, for: Self.quotaHold, why: why, at: SystemClock.monotonic) }
        return .deferred(why)
    }

    private func finalizerRemoval(from pod: PodState) -> [Value] {
        guard let index = pod.finalizer else { return [] }
        return removal(of: .string(PodLabel.finalizer), at: "/metadata/finalizers/\(index)")
    }

    private func delete(_ name: String, _ uid: String, grace: Duration?) async -> PodResponse {
        var options: [String: Value] = ["preconditions": ["uid": .string(uid)]]
        // With no grace at all, Kubernetes would not wait for its kubelet.
        options["gracePeriodSeconds"] = grace.map { .integer(max(1, $0.components.seconds)) }
        return await send("DELETE", "/" + name, .object(options))
    }

    private func patch(_ name: String, _ uid: String, _ steps: [Value]) async -> PodResponse {
        let test: Value = ["op": "test", "path": "/metadata/uid", "value": .string(uid)]
        return await send("PATCH", "/" + name, .array([test] + steps))
    }

    /// The JSON Patch steps that remove `value`, and fail if something else is at `path`.
    private func removal(of value: Value, at path: String) -> [Value] {
        [
            ["op": "test", "path": .string(path), "value": value],
            ["op": "remove", "path": .string(path)],
        ]
    }

    private func send(
        _ method: String,
        _ path: String,
        _ body: Value? = nil,
        as kind: PodHolds.Kind? = nil,
        within timeout: Duration = .seconds(30)
    ) async -> PodResponse {
        let kind = kind ?? .pods(method: method)
        if let why = holdReason(for: kind) { return .deferred(why) }
        var call: HTTPCall
        do {
            call = try await request(method, kind.path(in: namespace) + path)
        } catch { return .deferred(error.message) }
        let type = method == "PATCH" ? "json-patch+json" : "json"
        call.headers.append(("Content-Type", "application/" + type))
        call.body = body.map { JSON.bytes($0) } ?? []
        call.timeout = timeout
        call.maximumResponse = Self.responseBytes
        do { return await classify(try await http.send(call), of: kind) } catch {
            return error.kind.isBeforeSending ? .deferred("\(error)") : .unanswered("\(error)")
        }
    }

    /// Passes on the body of a successful response, and throws the message of any other.
    private func stream(
        _ path: String,
        as kind: PodHolds.Kind,
        within timeout: Duration,
        through valve: TransferFlowControl? = nil,
        receive: @escaping @Sendable ([UInt8]) -> Void
    ) async throws(Failure) {
        if let why = holdReason(for: kind) { throw Failure(message: why) }
        var call = try await request("GET", kind.path(in: namespace) + path)
        call.timeout = timeout
        call.maximumResponse = .max
        call.flowControl = valve
        let response = Mutex(HTTPClientResponse(status: 0, headers: [], body: []))
        do {
            try await http.stream(call) { event in
                switch event {
                case .head(let status, let headers):
                    response.withLock { $0 = .init(status: status, headers: headers, body: []) }
                case .chunk(let bytes) where response.withLock(\.status) == 200: receive(bytes)
                case .chunk(let bytes):
                    response.withLock {
                        let body = Array(($0.body + bytes).prefix(16_384))
                        $0 = .init(status: $0.status, headers: $0.headers, body: body)
                    }
                }
            }
        } catch { throw Failure(message: "\(error)") }
        let ended = response.withLock(\.self)
        guard ended.status != 200 else { return }
        _ = try await classify(ended, of: kind).document()  // This throws Kubernetes' message.
        throw Failure(message: "HTTP \(ended.status)")
    }

    /// Classifies `response`, and obeys its `Retry-After` for requests of the same kind.
    private func classify(
        _ response: HTTPClientResponse,
        of kind: PodHolds.Kind
    ) async -> PodResponse {
        if response.status == 401 { await cluster.recordRejection() }
        if response.status >= 429, let header = response.header("retry-after"),
            let wait = Duration(retryAfter: header, at: SystemClock.wall)
        {
            let why = "Kubernetes has asked Rota to wait (HTTP \(response.status))"
            holds.withLock { $0.hold(kind, for: wait, why: why, at: SystemClock.monotonic) }
        }
        let document = ifValid { try JSON.parse(response.body, limit: Self.responseBytes) }
        return PodResponse(status: response.status, body: document ?? .null)
    }

    /// A held request fails instead of waiting, so deadlines are kept and no start is sent late.
    private func holdReason(for kind: PodHolds.Kind) -> String? {
        holds.withLock { $0.reason(for: kind, at: SystemClock.monotonic) }
    }

    private func request(_ method: String, _ path: String) async throws(Failure) -> HTTPCall {
        do {
            return try await cluster.request(method, path)
        } catch {
            throw Failure(message: error.description)
        }
    }
}
