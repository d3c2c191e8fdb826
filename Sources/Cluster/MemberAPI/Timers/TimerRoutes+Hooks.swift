// The routes that receive webhook requests and list them.
//
// A delivery is one incoming webhook request. An accepted one is stored as a timer.

internal import API
package import HTTPService
package import Operations
internal import Synchronization
internal import Vocabulary

extension TimerRoutes {
    /// Sets a timer for the delivery, unless the job ignores it or has already received it.
    func receiveWebhook(
        _ request: APIRequest<HookPath, Nothing, Nothing>
    ) async throws -> Reply<HookView> {
        let sent = request.call.request
        let delivery = HookDelivery(headers: sent.headers, body: sent.body)
        let view = try await operations.timers.deliver(delivery, to: request.path.job)
        return .json(view, status: view.result.known == .ignored ? 200 : 202)
    }

    func listDeliveries(
        _ request: APIRequest<String, DeliveriesQuery, Nothing>
    ) async throws -> DeliveryListing {
        let job = try await operations.timers.jobOfTimers(request.path, as: caller(request.call))
        let log = try await operations.deliveries.log(of: job)
        var more = DeliveryCounts()
        var items: [DeliveryView] = []
        for result in DeliveryResult.allCases {
            more.counts[result.word] = log.counts[result] ?? 0
            guard (request.query.result?.known).isNil(or: result) else { continue }
            items += log.entries[result, default: []].map { DeliveryView($0, result) }
        }
        return Listing(all: items.sorted { $0.at < $1.at }.reversed(), more: more)
    }
}

extension DeliveryView {
    fileprivate init(_ entry: HookLog.Entry, _ result: DeliveryResult) {
        self.init()
        let texts = Reasons.timers
        let why =
            entry.reason
            ?? (result == .accepted ? texts.deliveryAccepted() : texts.deliveryRepeated())
        self.result = OpenEnum(result)
        (at, count, key) = (entry.at, entry.count, entry.key?.text)
        (reason, reasons) = (why.text, [why])
    }
}

extension Operations {
    /// The reader for a request that is too large for the HTTP server, if it is for a webhook.
    package func oversizedReader(for head: HTTPRequest) -> (any OversizedBodyReader)? {
        guard head.method == "POST",
            let names = PathPattern(Endpoints.hook.descriptor.pattern).match(
                PathPattern(head.path)
            ),
            let tenant = names["owner"], let name = names["job"]
        else { return nil }
        let job = ObjectKey(tenant: tenant, kind: .job, name: name)
        return OversizedHookReader(HookDelivery(headers: head.headers, body: []), to: job, timers)
    }
}

/// Verifies and logs a webhook request whose body the HTTP server discards.
private final class OversizedHookReader: OversizedBodyReader {
    private let head: HookDelivery
    private let job: ObjectKey
    private let timers: TimerService
    private let delivery = Mutex<TimerService.OversizedDelivery?>(nil)

    init(_ head: HookDelivery, to job: ObjectKey, _ timers: TimerService) {
        self.head = head
        self.job = job
        self.timers = timers
    }

    var needsBody: Bool { head.hasSignature }
    var response: HTTPResponse { TimerService.OversizedDelivery.problem.response }

    func prepare() async {
        await bestEffort {
            let begun = try await timers.beginOversized(head, to: job)
            delivery.withLock { $0 = begun }
        }
    }

    func read(_ bytes: [UInt8]) { delivery.withLock { $0?.read(bytes) } }

    func finish() async {
        if let delivery = delivery.withLock({ $0.take() }) { await timers.record(delivery) }
    }
}
