// The requests that Rota makes of Kubernetes.

internal import Documents
internal import HTTPClient
internal import Platform
internal import Vocabulary

/// Kubernetes' response to a request about one Pod.
enum PodResponse: Equatable, Sendable {
    case done(Value)
    case exists, missing
    /// The request had no effect, and would be rejected again.
    case refused(String)
    /// The request is worth retrying, as after a timeout or an exceeded quota.
    ///
    /// It may nevertheless have taken effect, or may do so later.
    case unanswered(String)

    /// Classifies a response, relying on Kubernetes' own body rather than a proxy's status.
    init(status: Int, body: Value) {
        let message = (body["message"]?.string ?? "HTTP \(status)").sanitized.truncated(to: 600)
        let isOfPod = body.text(at: "details.kind") == "pods"
        self =
            switch status {
            case 200..<300 where ["Pod", "PodList", "EventList"].contains(body.text("kind")):
                .done(body)
            case 404 where isOfPod: .missing
            case 409 where body["reason"] == "AlreadyExists": .exists
            case 403 where message.contains("exceeded quota"): .unanswered(message)
            case 400, 403, 404, 413, 422: .refused(message)
            default: .unanswered(message)
            }
    }

    /// Returns the response's document, which is null for a Pod that is missing or already exists.
    fileprivate func document() throws(PodAPI.Failure) -> Value {
        switch self {
        case .done(let document): document
        case .exists, .missing: .null
        case .refused(let why), .unanswered(let why): throw PodAPI.Failure(message: why)
        }
    }
}

/// The Pods of one namespace.
///
/// - SeeAlso: Kubernetes API reference, core/v1 Pod, "Operations".
package struct PodAPI: Sendable {
    /// Why Pods could not be listed or removed.
    package struct Failure: Error {
        package let message: String
    }

    private let cluster: KubernetesCluster
    private let url: String
    private let http: any HTTPSending

    package init(_ cluster: KubernetesCluster, namespace: String, through http: any HTTPSending) {
        let slash = cluster.address.hasSuffix("/") ? "" : "/"
        self.cluster = cluster
        self.http = http
        url = "\(cluster.address)\(slash)api/v1/namespaces/\(namespace)/"
    }

    /// A page of the Pods created by any Rota cluster; `next` is empty on the last page.
    package func list(
        from cursor: String = "",
        limit: Int = 100
    ) async throws(Failure) -> (pods: [PodState], next: String) {
        let query = "?labelSelector=\(PodLabel.run)&limit=\(limit)&continue="
        let page = try await send("GET", query + TaskTemplate.escapedForURL(cursor)).document()
        return (page.items("items").map(PodState.init), page.text(at: "metadata.continue") ?? "")
    }

    /// Reads the Pod `name`, or returns a blank state if it does not exist.
    package func pod(named name: String) async throws(Failure) -> PodState {
        PodState(try await send("GET", "/" + name).document())
    }

    /// Deletes `pod`, which stops whatever still runs in it, and removes Rota's finalizer.
    package func remove(_ pod: PodState) async throws(Failure) {
        if !pod.isDeleted { _ = try await delete(pod.name, pod.uid, grace: nil).document() }
        guard let index = pod.finalizer else { return }
        let steps = removal(of: .string(PodLabel.finalizer), at: "/metadata/finalizers/\(index)")
        _ = try await patch(pod.name, pod.uid, steps).document()
    }

    func send(_ call: PodMachine.Call, about plan: PodPlan) async -> PodResponse {
        switch call {
        case .create: return await send("POST", "?fieldValidation=Strict", plan.manifest)
        case .read: return await withWarning(send("GET", "/" + plan.name))
        case .openGate(let uid, let index):
            let gate: Value = ["name": .string(PodLabel.gate)]
            let steps = removal(of: gate, at: "/spec/schedulingGates/\(index)")
            return await patch(plan.name, uid, steps)
        case .expire(let uid):
            let step: Value = ["op": "add", "path": "/spec/activeDeadlineSeconds", "value": 1]
            return await patch(plan.name, uid, [step])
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
        receive: @escaping @Sendable (HTTPStreamEvent) -> Void
    ) async throws(Failure) {
        var query =
            "?timestamps=true&follow=\(isFollowed)&container="
            + TaskTemplate.escapedForURL(container)
        if let since { query += "&sinceTime=" + TaskTemplate.escapedForURL(since) }
        var call = try request("GET", "pods/\(pod)/log" + query)
        // A connection may die silently.
        call.timeout = .seconds(isFollowed ? 600 : 120)
        call.maximumResponse = .max
        call.flowControl = valve
        do { try await http.stream(call, receive: receive) } catch {
            throw Failure(message: "\(error)")
        }
    }

    /// Adds the Pod's last warning event, if Rota may list events; only they show mount failures.
    private func withWarning(_ response: PodResponse) async -> PodResponse {
        guard case .done(let pod) = response, case let state = PodState(pod),
            state.waitsWithoutReason
        else { return response }
        let selector = TaskTemplate.escapedForURL("type=Warning,involvedObject.uid=" + state.uid)
        guard case .done(let list) = await send("GET", "?fieldSelector=" + selector, of: "events"),
            let event = list.items("items").last
        else { return response }
        return .done(pod.with([PodState.warningField: event]))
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
        of kind: String = "pods"
    ) async -> PodResponse {
        do {
            var call = try request(method, kind + path)
            let type = method == "PATCH" ? "json-patch+json" : "json"
            call.headers.append(("Content-Type", "application/" + type))
            call.body = body.map { JSON.bytes($0) } ?? []
            let response = try await http.send(call)
            let document =
                ifValid { try JSON.parse(response.body, limit: call.maximumResponse) } ?? .null
            return PodResponse(status: response.status, body: document)
        } catch {
            return .unanswered((error as? Failure)?.message ?? "\(error)")
        }
    }

    private func request(_ method: String, _ path: String) throws(Failure) -> HTTPCall {
        let token: String
        do {
            token = try TextFileDecoder.oneLine(FileStore.read(cluster.tokenFile, limit: 64 << 10))
        } catch { throw Failure(message: "the Kubernetes token cannot be read: \(error)") }
        return HTTPCall(
            method: method,
            url: url + path,
            headers: [("Authorization", "Bearer " + token), ("User-Agent", "rota/\(rotaVersion)")],
            identity: HTTPIdentity(authorities: cluster.authorityFile),
            proxy: .none
        )
    }
}
