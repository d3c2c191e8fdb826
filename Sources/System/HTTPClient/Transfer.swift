// One request in flight, with the response received so far and its completion handler.

internal import CCurl
internal import Glibc

/// A transfer, confined to the client's thread.
@safe
final class Transfer {
    typealias Outcome = Result<HTTPClientResponse, HTTPClientError>

    /// Identifies a transfer by the address of its curl handle.
    typealias Key = Int

    let number: TransferLoop.Number
    private let order: TransferOrder
    private let easy: EasyHandle
    private var headers: [(name: String, value: String)] = []
    private var body: [UInt8] = []
    private var received = 0
    private var isHeadSent = false
    private var isTooLarge = false
    private var mailProgress = MailProgress()
    /// The first address that the call's rule has refused.
    private var refusedAddress: String?
    /// The status with which the proxy has refused a tunnel or its credentials.
    private var proxyRefusal: Int?
    /// Whether a connection was ever ready for the request.
    private var wasReady = false
    private let recentConnections: RecentConnections
    private var connection: RecentConnections.Ports?
    private var hasOpenedSocket = false
    /// Whether a connection was declined as idle for too long, so that the transfer must restart.
    private var hasDeclinedConnection = false
    /// Whether the request was given to a connection, and nothing has come back.
    private var awaitsResponse = false

    init(_ number: TransferLoop.Number, _ order: TransferOrder, reusing recent: RecentConnections) {
        recentConnections = recent
        self.number = number
        self.order = order
        easy = EasyHandle(order.call, route: order.route)
        // The handle is freed with this object, so its callbacks cannot outlive `context`.
        let context = unsafe Unmanaged.passUnretained(self).toOpaque()
        let header: curl_write_callback = { data, size, count, context in
            unsafe Transfer.receive(data, size * count, context) { unsafe $0.handleHeader($1) }
        }
        let body: curl_write_callback = { data, size, count, context in
            if unsafe Transfer.at(context)?.isPaused == true { return ccurl_pause() }
            return unsafe Transfer.receive(data, size * count, context) { unsafe $0.handleBody($1) }
        }
        unsafe ccurl_set_receiver(
            handle,
            CURLOPT_HEADERFUNCTION,
            header,
            CURLOPT_HEADERDATA,
            context
        )
        unsafe ccurl_set_receiver(handle, CURLOPT_WRITEFUNCTION, body, CURLOPT_WRITEDATA, context)
        let openSocket: curl_opensocket_callback = { context, _, address in
            guard let address = unsafe address else { return CURL_SOCKET_BAD }
            return unsafe Transfer.at(context)?.openSocket(to: address) ?? CURL_SOCKET_BAD
        }
        let approveRequest: curl_prereq_callback = { context, address, _, remote, local in
            guard let address = unsafe address else { return CURL_PREREQFUNC_ABORT }
            let text = unsafe String(cString: address)
            let ports = RecentConnections.Ports(local: local, remote: remote)
            let isAllowed = unsafe Transfer.at(context)?.prepareToSend(to: text, ports) ?? false
            return isAllowed ? CURL_PREREQFUNC_OK : CURL_PREREQFUNC_ABORT
        }
        unsafe ccurl_set_guard(handle, openSocket, approveRequest, context)
    }

    /// The transfer that the context pointer of a curl callback refers to.
    private static func at(_ context: UnsafeMutableRawPointer?) -> Transfer? {
        unsafe context.map { unsafe Unmanaged<Transfer>.fromOpaque($0).takeUnretainedValue() }
    }

    /// Opens a socket for the freshly resolved `address`, if the call's rule allows it.
    private func openSocket(to address: UnsafeMutablePointer<curl_sockaddr>) -> curl_socket_t {
        let bytes = unsafe withUnsafePointer(to: &address.pointee.addr) {
            unsafe NumericAddress.bytes(of: $0)
        }
        if case .resolveOnly(let found) = order.route {
            if let bytes { found(NumericAddress.text(bytes)) }
            return CURL_SOCKET_BAD
        }
        guard !wouldRepeat else { return CURL_SOCKET_BAD }
        guard mayConnect(to: bytes) else {
            refusedAddress = refusedAddress ?? bytes.map(NumericAddress.text) ?? "this address"
            return CURL_SOCKET_BAD
        }
        hasOpenedSocket = true
        let type = unsafe address.pointee.socktype | Int32(SOCK_CLOEXEC.rawValue)
        return unsafe socket(address.pointee.family, type, address.pointee.`protocol`)
    }

    /// Handles curl's choice of a connection, and returns whether the request may be sent on it.
    private func prepareToSend(to address: String, _ ports: RecentConnections.Ports) -> Bool {
        guard !wouldRepeat else { return false }
        easy.resendOnlyOnNewConnection()
        // The server may be closing an idle connection, and this request could not be sent again.
        let isReused = !hasOpenedSocket
        if order.call.isSentOnce, isReused, !recentConnections.contains(ports) {
            hasDeclinedConnection = true
            easy.closeConnectionAfterwards()
            return false
        }
        wasReady = true
        // A reused connection may have been opened under another rule.
        guard mayConnect(to: NumericAddress.bytes(address)) else {
            refusedAddress = refusedAddress ?? address
            return false
        }
        (connection, awaitsResponse) = (ports, true)
        return true
    }

    /// Whether sending now would repeat a request that its server may have taken.
    private var wouldRepeat: Bool { order.call.isSentOnce && awaitsResponse && easy.hasSent }

    /// If the transfer ended only to leave an idle connection, prepares a restart and returns true.
    func prepareToRestart() -> Bool {
        guard hasDeclinedConnection else { return false }
        hasDeclinedConnection = false
        easy.keepConnectionAfterwards()
        return true
    }

    /// Applies the call's rule to a connection, unless that leads to a proxy.
    private func mayConnect(to address: [UInt8]?) -> Bool {
        guard case .direct = order.route, let rule = order.call.addresses else { return true }
        return address.map(rule.allows) ?? false
    }

    /// Resumes the body after its `flowControl` has opened; callbacks may run during this call.
    func resume() {
        unsafe curl_easy_pause(handle, CURLPAUSE_CONT)
    }

    var handle: UnsafeMutableRawPointer { unsafe easy.pointer }
    var key: Key { unsafe Key(bitPattern: easy.pointer) }

    /// Passes the bytes of a curl callback to `handler`, which returns whether to continue.
    ///
    /// - Returns: what curl's callbacks return: `count`, or another number to end the transfer.
    private static func receive(
        _ data: UnsafePointer<CChar>?,
        _ count: Int,
        _ context: UnsafeMutableRawPointer?,
        _ handler: (Transfer, UnsafeRawBufferPointer) -> Bool
    ) -> Int {
        guard let transfer = unsafe at(context) else { return -1 }
        let bytes = unsafe UnsafeRawBufferPointer(start: data, count: count)
        return unsafe handler(transfer, bytes) ? count : -1
    }

    /// Whether the body is paused; curl delivers the same bytes again when it resumes.
    private var isPaused: Bool { order.call.flowControl?.isClosed == true }

    /// Handles a header line with its ending; a status line, as after a redirect, resets `headers`.
    private func handleHeader(_ bytes: UnsafeRawBufferPointer) -> Bool {
        let line = unsafe [UInt8](bytes)
        awaitsResponse = false
        // The proxy itself sends a 407, and any status that comes before the tunnel is ready.
        if order.route.proxy != nil, let status = Self.status(in: line),
            status == 407 || (status >= 300 && !wasReady)
        {
            proxyRefusal = status
            return false
        }
        if order.call.mail != nil {
            mailProgress.record(line)
            // Keep the last reply's text after its code, unless it is 221, the reply to QUIT.
            if !line.starts(with: "221".utf8) { body = Array(line.dropFirst(4)) }
        } else if line.starts(with: "HTTP/".utf8) {
            headers = []
        } else if let colon = line.firstIndex(of: UInt8(ascii: ":")) {
            let lowercased = line[..<colon].map { (0x41...0x5A).contains($0) ? $0 | 0x20 : $0 }
            let name = String(decoding: lowercased, as: UTF8.self)
            headers.append((name, Self.trimmed(line[(colon + 1)...])))
        } else if line.elementsEqual("\r\n".utf8) || line.elementsEqual("\n".utf8) {
            sendHeadIfFinal()
        }
        return true
    }

    /// The code in a status line; `nil` for any other line.
    private static func status(in line: [UInt8]) -> Int? {
        guard line.starts(with: "HTTP/".utf8) else { return nil }
        return Int(trimmed(line.drop { $0 != 0x20 }).prefix(3))
    }

    /// Trims surrounding whitespace (RFC 9110, section 5.6.3) and the line ending.
    private static func trimmed(_ bytes: ArraySlice<UInt8>) -> String {
        func isSpace(_ byte: UInt8) -> Bool {
            byte == 0x20 || byte == 0x09 || byte == 0x0D || byte == 0x0A
        }
        let start = bytes.drop(while: isSpace)
        let end = start.lastIndex { !isSpace($0) }.map { $0 + 1 } ?? start.startIndex
        return String(decoding: start[..<end], as: UTF8.self)
    }

    /// Delivers the head, unless another will follow, as after 100 Continue or a followed redirect.
    private func sendHeadIfFinal() {
        let status = easy.status
        let isFollowed =
            order.call.redirectLimit > 0 && (300...399).contains(status)
            && headers.contains { $0.name == "location" }
        if status >= 200, !isFollowed { sendHead() }
    }

    private func sendHead() {
        guard !isHeadSent else { return }
        isHeadSent = true
        order.receive?(.head(status: easy.status, headers: headers))
    }

    private func handleBody(_ bytes: UnsafeRawBufferPointer) -> Bool {
        received += bytes.count
        guard received <= order.call.maximumResponse else {
            isTooLarge = true
            return false
        }
        if let receive = order.receive {
            sendHead()
            unsafe receive(.chunk([UInt8](bytes)))
        } else {
            // Each growth copies the body and untouched memory is free, so reserve 16 times the
            // size, but at most 16 MiB more; beyond 16 MiB, reserve twice the size.
            if received > max(body.capacity, 65_536) {
                body.reserveCapacity(received + min(15 * received, max(received, 16 << 20)))
            }
            unsafe body.append(contentsOf: bytes)
        }
        return true
    }

    /// Reports curl's result; every transfer ends with one call of either this or ``fail(_:)``.
    func finish(_ code: CURLcode) {
        if code != CURLE_OK, order.call.mail?.startTLS == .whereOffered,
            mailProgress.mayBlameTLS(lastStatus: easy.status)
        {
            return fail(.offeredTLSFailed(unsafe String(cString: curl_easy_strerror(code))))
        }
        let isRefusedMail = order.call.mail != nil && easy.status >= 400
        guard code == CURLE_OK || isRefusedMail else { return fail(errorKind(of: code)) }
        if let connection { recentConnections.recordResponse(on: connection) }
        if order.receive != nil { sendHead() }
        order.finish(
            .success(HTTPClientResponse(status: easy.status, headers: headers, body: body))
        )
    }

    func fail(_ kind: HTTPClientError.Kind) {
        var error = HTTPClientError(kind, url: order.url.redacted, proxy: order.route.proxy)
        error.isTunnelForbidden = [403, 405, 501].contains(proxyRefusal)
        order.finish(.failure(error))
    }

    private func describeRefusal(_ status: Int) -> String {
        let text = "the proxy returned HTTP \(status)"
        if status == 407 { return "\(text), asking for a valid user and password" }
        guard case .proxied(_, let address?) = order.route else { return text }
        return """
            \(text) for a tunnel to \(address) (to send it the name instead, add "allow \
            proxy-dns" to task-addresses or alert-addresses)
            """
    }

    private func errorKind(of code: CURLcode) -> HTTPClientError.Kind {
        let reason = unsafe String(cString: curl_easy_strerror(code))
        if let proxyRefusal { return .cannotConnect(describeRefusal(proxyRefusal)) }
        let isUnreachable = code == CURLE_COULDNT_RESOLVE_HOST || code == CURLE_COULDNT_CONNECT
        // curl tried to resend a request that may be sent only once, and was stopped.
        if wouldRepeat, isUnreachable || code == CURLE_ABORTED_BY_CALLBACK {
            return .broken("no response arrived")
        }
        // A request for a tunnel also counts as sent.
        let hasSent = order.route.proxy == nil ? easy.hasSent : wasReady
        // curl sent the request on a reused connection, lost it, and could not reconnect.
        let failedToConnect = isUnreachable || code == CURLE_SSL_CONNECT_ERROR
        let mayReuseHTTPConnection = order.call.mail == nil && !order.call.needsNewConnection
        if failedToConnect, mayReuseHTTPConnection, hasSent, easy.status == 0 {
            return .broken("no response arrived, and reconnecting failed: \(reason)")
        }
        let isTunnelPending = order.route.proxy != nil && !wasReady && order.call.mail == nil
        let brokenConnectionCodes = [
            CURLE_PROXY, CURLE_RECV_ERROR, CURLE_SEND_ERROR, CURLE_GOT_NOTHING,
        ]
        if isTunnelPending, brokenConnectionCodes.contains(code) { return .cannotConnect(reason) }
        switch code {
        case CURLE_WRITE_ERROR where isTooLarge:
            return .tooLarge(limit: order.call.maximumResponse)
        case CURLE_COULDNT_RESOLVE_PROXY: return .cannotConnect("no address found for the proxy")
        case CURLE_COULDNT_RESOLVE_HOST:
            return .cannotResolve(host: order.url.host)
        case CURLE_COULDNT_CONNECT where refusedAddress != nil, CURLE_ABORTED_BY_CALLBACK:
            return .forbiddenAddress(refusedAddress ?? order.url.host)
        case CURLE_COULDNT_CONNECT: return HTTPClientError.Kind(connectError: easy.connectError)
        case CURLE_OPERATION_TIMEDOUT:
            // curl has one code for both timeouts, so infer which of them has expired.
            let total = order.call.timeout
            if easy.isConnected, !isTunnelPending { return .timedOut(after: total ?? .zero) }
            if let total, total < order.call.connectTimeout { return .timedOut(after: total) }
            return .connectTimedOut(after: order.call.connectTimeout)
        case CURLE_PEER_FAILED_VERIFICATION, CURLE_SSL_CACERT_BADFILE: return .notTrusted(reason)
        case CURLE_SSL_CERTPROBLEM: return .unusableCertificate(reason)
        case CURLE_USE_SSL_FAILED: return .notTrusted("the server offers no STARTTLS")
        case CURLE_SSL_CONNECT_ERROR, CURLE_LOGIN_DENIED:
            return .cannotConnect(reason)
        case CURLE_TOO_MANY_REDIRECTS: return .tooManyRedirects(limit: order.call.redirectLimit)
        case CURLE_UNSUPPORTED_PROTOCOL, CURLE_URL_MALFORMAT: return .malformedURL
        default: return .broken(reason)
        }
    }
}

/// What a transfer connects to.
enum TransferRoute: Sendable {
    case direct
    /// Goes through a proxy, and if `address` is given, through a tunnel to that address.
    case proxied(Proxy, address: String?)
    /// Connects to the host, and sends nothing.
    case connectOnly
    /// Reports each address of the host, and then fails without having opened a socket.
    case resolveOnly(@Sendable (String) -> Void)

    var proxy: Proxy? { if case .proxied(let proxy, _) = self { proxy } else { nil } }
}

/// A request with its callbacks, handed to the client's thread.
///
/// It is a class, because a struct of this size would be copied at each step of the way.
final class TransferOrder: Sendable {
    let call: HTTPCall
    let url: CheckedURL
    let route: TransferRoute
    let receive: (@Sendable (HTTPStreamEvent) -> Void)?
    /// Called exactly once, on the client's thread.
    let finish: @Sendable (Transfer.Outcome) -> Void

    init(
        call: HTTPCall,
        url: CheckedURL,
        route: TransferRoute,
        receive: (@Sendable (HTTPStreamEvent) -> Void)?,
        finish: @escaping @Sendable (Transfer.Outcome) -> Void
    ) {
        self.call = call
        self.url = url
        self.route = route
        self.receive = receive
        self.finish = finish
    }
}
