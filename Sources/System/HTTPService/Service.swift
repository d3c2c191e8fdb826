internal import Dispatch
internal import Synchronization
internal import Vocabulary

/// What all requests of one server share: the running ones, and whether new ones are accepted.
final class Service: Sendable {
    typealias Handler = @Sendable (HTTPRequest) async -> HTTPResponse

    private struct State {
        var exchanges: [ObjectIdentifier: Exchange] = [:]
        var isClosed = false
    }

    let settings: HTTPServerSettings
    let certificates: (any CertificateSource)?
    let handler: Handler
    let onOversized: OversizedHandler?
    let watcher = DisconnectWatcher()
    let connections: ConnectionTable
    private let state = Mutex(State())
    private let stopping = Atomic(false)
    private let inFlight = DispatchGroup()

    init(
        settings: HTTPServerSettings,
        certificates: (any CertificateSource)?,
        handler: @escaping Handler,
        onOversized: OversizedHandler?
    ) {
        self.certificates = certificates
        self.settings = settings
        self.handler = handler
        self.onOversized = onOversized
        connections = ConnectionTable(maximum: settings.maximumConnections)
    }

    var isStopping: Bool { stopping.load(ordering: .acquiring) }

    /// Registers a new request, or returns `nil` if the server has stopped.
    func open(_ head: HTTPRequest, on connection: ConnectionHandle) -> Exchange? {
        let exchange = Exchange(head, on: connection, of: self)
        return state.withLock { state in
            guard !state.isClosed else { return nil }
            state.exchanges[ObjectIdentifier(exchange)] = exchange
            inFlight.enter()
            return exchange
        }
    }

    func complete(_ exchange: Exchange) {
        let isKnown = state.withLock {
            $0.exchanges.removeValue(forKey: ObjectIdentifier(exchange)) != nil
        }
        exchange.complete()
        if isKnown { inFlight.leave() }
    }

    /// Ends every streamed response, and waits at most `stopGrace` for the other requests.
    ///
    /// Afterwards no connection is suspended, and none will be.
    func close() {
        stopping.store(true, ordering: .releasing)
        for exchange in state.withLock({ Array($0.exchanges.values) }) { exchange.beginShutdown() }
        _ = inFlight.wait(timeout: .now() + .milliseconds(Int(settings.stopGrace.milliseconds)))
        let rest = state.withLock { state in
            state.isClosed = true
            return Array(state.exchanges.values)
        }
        for exchange in rest { exchange.abandon() }
    }
}
