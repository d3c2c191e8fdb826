// A tenant's messages leave from a node that serves it, whichever node is the notifier.

internal import Documents
internal import Gossip
internal import HTTPClient
internal import HTTPService
internal import MemberAPI
internal import Messages
internal import Platform
internal import Sealing
internal import Vocabulary

/// Passes one try to another node, which has the tenant's secrets, mailer and network.
struct DeliveryRelay: Sendable {
    /// What has come of asking one node.
    enum Reply {
        /// It has made the try, or may have.
        case tried(Attempt)
        /// It has certainly not.
        case declined(Attempt)
        /// It is of 0.2.0, and knows no tenants of its host.
        case tooOld
    }

    private static let path = "/v1/member/deliveries"
    /// Longer than a node waits for its runner.
    private static let patience = Duration.seconds(45)

    let node: NodeParts

    /// The nodes that may be asked, in this order; each try of a message begins with the next.
    static func carriers(of message: Message, among members: [Member]) -> [Member] {
        let serving = members.filter {
            $0.role == .node && $0.state == .alive && !$0.httpAddress.isEmpty
                && ServedTenants(tags: $0.tags).contains(message.tenant)
        }.sorted { $0.name < $1.name }
        let first = serving.isEmpty ? 0 : message.tries % serving.count
        return Array(serving[first...] + serving[..<first])
    }

    /// Asks the first three of `carriers` in turn, until one has tried or may have.
    ///
    /// A carrier's own fault is none of this node's: another notifier would ask the same ones.
    ///
    /// - Returns: `nil` if none of them takes deliveries, so that nothing was sent.
    static func offer(
        _ delivery: Delivery,
        to carriers: [Member],
        by ask: (Member) async -> Reply
    ) async -> Attempt? {
        var failure: Attempt?
        for carrier in carriers.prefix(3) {
            if let lapse = delivery.lapse(at: SystemClock.monotonic) { return lapse }
            switch await ask(carrier) {
            case .tooOld: continue
            case .declined(let attempt): failure = attempt
            case .tried(var attempt):
                let isUntouched = attempt.isHostFault && attempt.outcome != .unknown
                attempt.isHostFault = false
                guard isUntouched else { return attempt }
                failure = attempt
            }
        }
        return failure
    }

    /// What became of it; `nil`: there is no other node for it, so nothing was sent.
    func pass(_ delivery: Delivery) async -> Attempt? {
        let others = node.members.filter { $0.name != node.name }
        return await Self.offer(delivery, to: Self.carriers(of: delivery.message, among: others)) {
            await ask($0, for: delivery)
        }
    }

    private func ask(_ carrier: Member, for delivery: Delivery) async -> Reply {
        let value = delivery.value(leavingAt: SystemClock.monotonic)
        // It holds the channel's secrets, and members may talk plain HTTP.
        let sealed = node.vault.seal(JSON.bytes(value), for: Self.path)
        let task = "\(carrier.name) serves this tenant and was to send it"
        do throws(HTTPClientError) {
            let answer = try await node.client.send(
                "POST",
                Self.path,
                to: carrier.httpAddress,
                body: .string(sealed),
                within: Self.patience
            )
            return switch answer.status {
            case 200: .tried(Attempt(JSON.parseIfValid(answer.body) ?? .null))
            case 413: .tried(Attempt(.refused, "\(task), but it is too large to be passed on"))
            case 404: .tooOld
            case let status: .declined(Attempt(.later, "\(task), but answers HTTP \(status)"))
            }
        } catch {
            return error.problem.isBeforeSending
                ? .declined(Attempt(.later, "\(task), but cannot be reached"))
                : .tried(Attempt(.unknown, "\(task), and has not answered"))
        }
    }

    var route: Route {
        Route("POST", Self.path, .cluster, body: .bytes) { call async throws(Problem) in
            guard let sealed = ifValid({ try JSON.parse(call.request.body).string }),
                let bytes = node.vault.open(sealed, for: Self.path),
                let value = ifValid({ try JSON.parse(bytes, limit: bytes.count) }),
                let delivery = Delivery(value, arrivingAt: SystemClock.monotonic)
            else { throw Refusals.nodes.deliveryInvalid() }
            return .json(await node.runner.deliver(delivery).value)
        }
    }
}
