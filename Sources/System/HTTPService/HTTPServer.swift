internal import CMicroHTTPD
internal import Glibc
internal import Synchronization

/// An HTTP/1.1 server on libmicrohttpd, with one thread for all connections; runs until ``stop()``.
///
/// A connection uses no thread or CPU time while its handler runs or its stream is idle. With a
/// ``CertificateSource`` the server speaks only HTTPS, and without one plain HTTP.
@safe
package final class HTTPServer: Sendable {
    /// The port actually listened on, even when the settings specify 0.
    package let port: Int

    private let service: Service
    private let daemon: Mutex<Daemon?>

    /// Starts listening at once, so requests may arrive before this returns.
    ///
    /// `handler` runs concurrently, in one task per request. A response with a control character in
    /// a header is replaced by a 500. `onOversized` gets the head of each request that is refused
    /// for the size of its body.
    package init(
        settings: HTTPServerSettings,
        certificates: (any CertificateSource)? = nil,
        handler: @escaping @Sendable (HTTPRequest) async -> HTTPResponse,
        onOversized: OversizedHandler? = nil
    ) throws(HTTPServiceError) {
        let errors = settings.errors
        guard errors.isEmpty else { throw .settings(errors) }
        let listener = try Listener(address: settings.address, port: settings.port)
        service = Service(
            settings: settings,
            certificates: certificates,
            handler: handler,
            onOversized: onOversized
        )
        guard let started = Daemon(listener: listener, service: service) else {
            close(listener.descriptor)
            throw .cannotListen(
                address: settings.address,
                port: listener.port,
                reason: "out of memory or descriptors"
            )
        }
        daemon = Mutex(started)
        port = listener.port
    }

    deinit {
        stop()
    }

    /// Stops accepting connections, ends every streamed response, and waits for running requests.
    ///
    /// Blocks for at most `stopGrace`, then cuts off what is left. Call it from a thread that may
    /// block, so that handlers still have a thread to finish on. Later calls do nothing.
    package func stop() {
        guard let daemon = daemon.withLock({ $0.take() }) else { return }
        daemon.quiesce()
        service.close()
        daemon.stop()
        service.watcher.stop()
    }
}

/// A thin wrapper over `MHD_Daemon *`.
// Guarded by the server's mutex, which gives it out once.
@safe private struct Daemon: @unchecked Sendable {
    private let pointer: OpaquePointer
    /// Keeps the context of the C callbacks alive for as long as the daemon is.
    private let service: Service

    init?(listener: Listener, service: Service) {
        let seconds = UInt32(max(1, service.settings.idleTimeout.components.seconds))
        let started = unsafe cmicrohttpd_start(
            listener.descriptor,
            Self.handle,
            Self.complete,
            Self.connectionChanged,
            service.certificates != nil,
            Unmanaged.passUnretained(service).toOpaque(),
            UInt32(service.settings.maximumConnections),
            seconds,
            // The memory per connection; the exact header limit is checked for each request.
            service.settings.maximumHeader * 2
        )
        guard let started = unsafe started else { return nil }
        unsafe pointer = started
        self.service = service
    }

    /// Closes the listening socket.
    func quiesce() {
        let listener = unsafe MHD_quiesce_daemon(pointer)
        if listener >= 0 { close(listener) }
    }

    /// Closes every connection and ends the thread; none may be suspended.
    func stop() {
        unsafe MHD_stop_daemon(pointer)
        withExtendedLifetime(service) {}
    }

    /// Called with the headers, each piece of the body, and its end; `slot` keeps the `Exchange`.
    private static let handle: MHD_AccessHandlerCallback = {
        context,
        connection,
        path,
        method,
        version,
        data,
        size,
        slot in
        guard let context = unsafe context, let connection = unsafe connection,
            let size = unsafe size, let slot = unsafe slot
        else { return .NO }
        guard let known = unsafe slot.pointee else {
            guard let path = unsafe path, let method = unsafe method else { return .NO }
            let service = unsafe Unmanaged<Service>.fromOpaque(context).takeUnretainedValue()
            let handle = unsafe ConnectionHandle(connection)
            let head = unsafe HTTPRequest(
                method: String(cString: method),
                path: String(cString: path),
                query: handle.query,
                headers: handle.headers,
                peer: handle.peer
            )
            guard let exchange = service.open(head, on: handle) else { return .NO }
            unsafe slot.pointee = Unmanaged.passRetained(exchange).toOpaque()
            return exchange.begin(unsafe version.map { unsafe String(cString: $0) } ?? "")
        }
        let exchange = unsafe Unmanaged<Exchange>.fromOpaque(known).takeUnretainedValue()
        guard unsafe size.pointee > 0 else { return exchange.proceed() }
        let piece = unsafe UnsafeRawBufferPointer(start: data, count: size.pointee)
        unsafe size.pointee = 0  // This tells the daemon that the whole piece was consumed.
        return unsafe exchange.receive(piece)
    }

    private static let complete: MHD_RequestCompletedCallback = { context, _, slot, _ in
        guard let context = unsafe context, let slot = unsafe slot,
            let known = unsafe slot.pointee
        else { return }
        unsafe slot.pointee = nil
        let service = unsafe Unmanaged<Service>.fromOpaque(context).takeUnretainedValue()
        service.complete(unsafe Unmanaged<Exchange>.fromOpaque(known).takeRetainedValue())
    }

    /// Called when a connection starts, and before its socket is closed.
    private static let connectionChanged: MHD_NotifyConnectionCallback = {
        context,
        connection,
        slot,
        event in
        guard let context = unsafe context, let connection = unsafe connection,
            let slot = unsafe slot
        else { return }
        let service = unsafe Unmanaged<Service>.fromOpaque(context).takeUnretainedValue()
        let descriptor = unsafe cmicrohttpd_socket(connection)
        guard event == .CONNECTION_NOTIFY_STARTED else {
            service.connections.closed(descriptor)
            if let kept = unsafe slot.pointee {
                unsafe Unmanaged<AnyObject>.fromOpaque(kept).release()
            }
            return
        }
        service.connections.opened(descriptor)
        guard service.certificates != nil else { return }
        guard let session = unsafe cmicrohttpd_tls_session(connection),
            let kept = unsafe service.certificates?.certify(OpaquePointer(session))
        else { return }
        unsafe slot.pointee = Unmanaged.passRetained(kept).toOpaque()
    }
}
