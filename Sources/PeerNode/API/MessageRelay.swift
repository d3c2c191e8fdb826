// Relaying of a tenant's messages from the notifier to a node that serves that tenant.

internal import Documents
internal import Gossip
internal import HTTPClient
internal import HTTPService
internal import MemberAPI
internal import Messages
internal import Platform
internal import Sealing
internal import Vocabulary

/// Forwards one delivery attempt to another node, which has the tenant's secrets, mailer and
/// network.
struct MessageRelay: Sendable {
    /// The result of forwarding a delivery to one node.
    enum Reply {
        /// The node made the attempt, or may have.
        case tried(Attempt)
        /// The node definitely did not make the attempt.
        case declined(Attempt)
        /// The node runs release 0.2.0, which does not support per-host tenants.
        case tooOld
    }

    private static let path = "/v1/member/deliveries"
    /// The request timeout, which is longer than a node waits for its runner.
    private static let timeout = Duration.seconds(45)

    let node: NodeContext

    /// Returns the nodes that can send `message`, rotated so that each attempt starts at the next.
    static func relayNodes(of message: Message, among members: [Member]) -> [Member] {
        let serving = members.filter {
            $0.role == .node && $0.state == .alive && !$0.httpAddress.isEmpty
                && ServedTenants(tags: $0.tags).contains(message.tenant)
        }.sorted { $0.name < $1.name }
        let first = serving.isEmpty ? 0 : message.tries % serving.count
        return Array(serving[first...] + serving[..<first])
    }

    /// Asks the first three of `relayNodes` in turn, until one has made the attempt or may have.
    ///
    /// `isHostFailure` is cleared in the result, since it concerns the relay node and not this one.
    ///
    /// - Returns: `nil` if none of them accepts deliveries, so that nothing was sent.
    static func offer(
        _ delivery: MessageDelivery,
        to relayNodes: [Member],
        by send: (Member) async -> Reply
    ) async -> Attempt? {
        var failure: Attempt?
        for relayNode in relayNodes.prefix(3) {
            if let expiry = delivery.expiredAttempt(at: SystemClock.monotonic) { return expiry }
            switch await send(relayNode) {
            case .tooOld: continue
            case .declined(let attempt): failure = attempt
            case .tried(var attempt):
                // Try the next node only if this one failed by its own fault and sent nothing.
                let isUntouched = attempt.isHostFailure && attempt.outcome != .unknown
                attempt.isHostFailure = false
                guard isUntouched else { return attempt }
                failure = attempt
            }
        }
        return failure
    }

    /// Forwards `delivery`; returns `nil`, having sent nothing, if no other node can take it.
    func forward(_ delivery: MessageDelivery) async -> Attempt? {
        let others = node.members.filter { $0.name != node.name }
        let nodes = Self.relayNodes(of: delivery.message, among: others)
        return await Self.offer(delivery, to: nodes) { await send($0, for: delivery) }
    }

    private func send(_ relayNode: Member, for delivery: MessageDelivery) async -> Reply {
        let value = delivery.value(leavingAt: SystemClock.monotonic)
        // The delivery holds the channel's secrets, and members may use plain HTTP.
        let encrypted = node.vault.seal(JSON.bytes(value), for: Self.path)
        let context = "\(relayNode.name) serves this tenant and was chosen to send the message"
        do throws(HTTPClientError) {
            let response = try await node.client.send(
                "POST",
                Self.path,
                to: relayNode.httpAddress,
                body: .string(encrypted),
                within: Self.timeout
            )
            return switch response.status {
            case 200: .tried(Attempt(JSON.parseIfValid(response.body) ?? .null))
            case 413: .tried(Attempt(.refused, "\(context), but it is too large to forward"))
            case 404: .tooOld
            case let status:
                .declined(Attempt(.later, "\(context), but responded with HTTP \(status)"))
            }
        } catch {
            return error.kind.isBeforeSending
                ? .declined(Attempt(.later, "\(context), but cannot be reached"))
                : .tried(Attempt(.unknown, "\(context), but did not respond"))
        }
    }

    /// The receiving side: decrypts a forwarded delivery and has this node's runner attempt it.
    var route: Route {
        Route("POST", Self.path, .cluster, body: .bytes) { call in
            guard let encrypted = ifValid({ try JSON.parse(call.request.body).string }),
                let bytes = node.vault.open(encrypted, for: Self.path),
                let value = ifValid({ try JSON.parse(bytes, limit: bytes.count) }),
                let delivery = MessageDelivery(value, arrivingAt: SystemClock.monotonic)
            else { throw Problems.nodes.deliveryInvalid() }
            return .json(await node.runner.deliver(delivery).value)
        }
    }
}
