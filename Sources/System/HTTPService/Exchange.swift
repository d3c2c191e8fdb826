// One request and its response, from the first header to the last byte.

internal import CMicroHTTPD
internal import Synchronization

/// The state of one request, shared by the daemon (libmicrohttpd), the handler's task and shutdown.
final class Exchange: Sendable {
    private enum Phase {
        case reading
        /// The body is too long, and the connection is suspended until its reader is ready.
        case preparing
        /// The body is too long; this many bytes of it were dropped so far.
        case discarding(Int)
        /// The handler works and the connection is suspended.
        case handling
        case responded(HTTPResponse)
        case sending
        /// A streamed body (a feed) is being sent.
        case feeding(Feed, watch: DisconnectWatcher.Number)
        /// The exchange has ended, and later events are ignored.
        case over

        /// Cancels the streamed body, if there is one, since nobody will read it.
        func cancelStream() {
            if case .feeding(let feed, _) = self { feed.close(.readerGone) }
            if case .responded(let response) = self { response.body.cancel() }
        }
    }

    private struct State {
        var phase = Phase.reading
        var body: [UInt8] = []
        /// The reader of an oversized body, until it is told to finish.
        var reader: (any OversizedBodyReader)?

        mutating func discardBody() {
            reader?.read(body)
            phase = .discarding(body.count)
            body = []
        }
    }

    /// The multiple of the size limit up to which an oversized body is read and discarded, so that
    /// the client can read the response and reuse the connection.
    private static let discardFactor = 16

    private let service: Service
    private let connection: ConnectionHandle
    private let head: HTTPRequest
    private let state = Mutex(State())

    init(_ head: HTTPRequest, on connection: ConnectionHandle, of service: Service) {
        self.service = service
        self.connection = connection
        self.head = head
    }

    private var limit: Int { service.settings.maximumBody }

    // MARK: Called by the daemon, on its thread

    /// Validates the request's headers; `version` is the HTTP version from the request line.
    func begin(_ version: String) -> MHD_Result {
        if let validationError = RequestFraming.validationError(in: head.headers, version: version)
        {
            return send(.ambiguous(validationError))
        }
        guard connection.headerSize <= service.settings.maximumHeader else {
            return send(.headerTooLarge(limit: service.settings.maximumHeader))
        }
        guard let length = head.header("content-length").map({ Int($0) ?? .max }), length > limit
        else { return .YES }
        let reader = service.onOversized?(head)
        // Reject at once if the body is too large to drain, or is neither sent yet nor needed.
        let awaitsContinue = head.header("expect")?.lowercased() == "100-continue"
        let canSkipBody = awaitsContinue && reader?.needsBody != true
        let isTooLargeToDrain = length / Self.discardFactor > limit
        if canSkipBody || isTooLargeToDrain {
            guard let reader else { return send(.bodyTooLarge(limit: limit)) }
            Task {
                await reader.prepare()
                await reader.finish()
            }
            return send(reader.response)
        }
        state.withLock {
            // With a reader, `receive` prepares it on the first bytes, and then discards the body.
            $0 = State(phase: reader == nil ? .discarding(0) : .reading, reader: reader)
        }
        return .YES
    }

    func receive(_ bytes: UnsafeRawBufferPointer) -> MHD_Result {
        state.withLock { state in
            switch state.phase {
            case .reading:
                unsafe state.body.append(contentsOf: bytes)
                if state.reader != nil || state.body.count > limit { beginDiscarding(&state) }
            // The daemon still delivers the chunks that it had read before the suspension.
            case .preparing: unsafe state.body.append(contentsOf: bytes)
            case .discarding(let dropped) where dropped / Self.discardFactor <= limit:
                state.reader?.read(unsafe Array(bytes))
                state.phase = .discarding(dropped + bytes.count)
            case .sending: break  // The request was already refused; ignore the rest of its body.
            case .discarding, .handling, .responded, .feeding, .over: return .NO
            }
            return .YES
        }
    }

    private func beginDiscarding(_ state: inout State) {
        state.reader = state.reader ?? service.onOversized?(head)
        guard let reader = state.reader else { return state.discardBody() }
        connection.suspend()
        state.phase = .preparing
        Task {
            await reader.prepare()
            self.state.withLock { state in
                guard case .preparing = state.phase else { return }
                state.discardBody()
                connection.resume()
            }
        }
    }

    /// Refuses an oversized body that has ended, after its reader has finished.
    private func refuseBody() -> MHD_Result {
        let reader: (any OversizedBodyReader)? = state.withLock { state in
            guard case .discarding = state.phase, state.reader != nil else { return nil }
            connection.suspend()
            state.phase = .handling
            return state.reader.take()
        }
        guard let reader else { return send(.bodyTooLarge(limit: limit)) }
        service.connections.beganWork(connection.descriptor)
        Task {
            await reader.finish()
            respond(reader.response)
        }
        return .YES
    }

    /// Starts the handler once the request is complete, or sends the response once there is one.
    func proceed() -> MHD_Result {
        let (formerPhase, body): (Phase, [UInt8]) = state.withLock { state in
            guard case .reading = state.phase else { return (state.phase, []) }
            // Suspend under the lock, so that `.handling` always implies a suspended connection.
            connection.suspend()
            state.phase = .handling
            return (.reading, exchange(&state.body, with: []))
        }
        switch formerPhase {
        case .reading:
            service.connections.beganWork(connection.descriptor)
            var request = head
            request.body = body
            // A half-closed connection looks like a disconnect, so allow one second of grace.
            let graceEnd = ContinuousClock.now + .seconds(1)
            request.isAbandoned = { [weak self] in graceEnd <= .now && self?.isAbandoned == true }
            Task { [request] in respond(await service.handler(request).compressed(for: request)) }
            return .YES
        case .discarding: return refuseBody()
        case .responded(let response): return send(response)
        case .preparing, .handling, .sending, .feeding: return .YES
        case .over: return .NO
        }
    }

    /// Cleans up after the response was sent or the connection was lost.
    func complete() {
        service.connections.becameIdle(connection.descriptor)
        let last = state.withLock { exchange(&$0.phase, with: .over) }
        if let reader = state.withLock({ $0.reader.take() }) { Task { await reader.finish() } }
        if case .feeding(_, let number) = last { service.watcher.unwatch(number) }
        last.cancelStream()
    }

    // MARK: Called from anywhere

    /// Whether the client has disconnected while the handler is still working.
    private var isAbandoned: Bool {
        state.withLock { state in
            guard case .handling = state.phase else { return false }
            return connection.isClosedByPeer
        }
    }

    private func respond(_ response: HTTPResponse) {
        let isWanted = state.withLock { state in
            guard case .handling = state.phase else { return false }
            state.phase = .responded(response)
            connection.resume()
            return true
        }
        if !isWanted { response.body.cancel() }
    }

    /// Begins a graceful shutdown: a feed is ended, but a handler may still respond.
    func beginShutdown() {
        let phase = state.withLock { $0.phase }
        if case .feeding(let feed, _) = phase { feed.close(.stopping) }
    }

    /// Aborts the exchange at the shutdown timeout, so that its connection is never left suspended.
    func abandon() {
        let last = state.withLock { state in
            let last = state.phase
            switch last {
            case .preparing, .handling:
                state.phase = .over
                connection.resume()
            case .reading, .discarding, .responded: state.phase = .over
            case .sending, .feeding, .over: break
            }
            return last
        }
        last.cancelStream()
    }

    // MARK: Sending

    private func send(_ given: HTTPResponse) -> MHD_Result {
        let response = given.isSendable ? given : .unsendable
        if !given.isSendable { given.body.cancel() }
        switch response.body {
        case .bytes(let bytes):
            service.connections.beganWaiting(connection.descriptor)
            state.withLock { $0.phase = .sending }
            return queue(NativeResponse(bytes: bytes), response)
        case .stream(let stream) where head.method == "HEAD":
            // The daemon sends no body, so it would never ask for one.
            state.withLock { $0.phase = .sending }
            stream.cancel()
            return queue(NativeResponse(ofUnknownLength: ()), response)
        case .stream(let stream):
            let feed = Feed(stream, on: connection)
            let number = service.watcher.watch(connection.descriptor) { [weak feed] in
                feed?.close(.readerGone)
            }
            state.withLock { $0.phase = .feeding(feed, watch: number) }
            if service.isStopping { feed.close(.stopping) }
            return queue(NativeResponse(feed: feed), response)
        }
    }

    private func queue(_ native: consuming NativeResponse?, _ response: HTTPResponse) -> MHD_Result
    {
        guard let native else { return .NO }
        // The daemon writes these itself, and two recipients could parse duplicates differently.
        let daemonHeaders: Set = ["content-length", "transfer-encoding", "connection", "date"]
        for (name, value) in response.headers where !daemonHeaders.contains(name.lowercased()) {
            guard native.add(name, value) else { return .NO }
        }
        // After a 503, a new connection lets a load balancer choose another member.
        let hasAmbiguousFraming =
            response.status == 400 && response.headers.contains { $0.name == "Connection" }
        if hasAmbiguousFraming || response.status == 503 {
            guard native.add("Connection", "close") else { return .NO }
        }
        return connection.queue(native, status: response.status) ? .YES : .NO
    }
}

extension HTTPBody {
    /// Cancels a streamed body that will not be read.
    fileprivate func cancel() {
        if case .stream(let stream) = self { stream.cancel() }
    }
}

extension HTTPResponse {
    fileprivate static func bodyTooLarge(limit: Int) -> Self {
        problem(413, "too-large", "The body is too large", "The limit is \(limit) bytes.")
    }

    fileprivate static func headerTooLarge(limit: Int) -> Self {
        problem(431, "too-large", "The headers are too large", "The limit is \(limit) bytes.")
    }

    /// A 400 response that closes the connection, since the start of the next request is unknown.
    fileprivate static func ambiguous(_ validationError: String) -> Self {
        var response = problem(400, "bad-request", "The request cannot be read", validationError)
        response.headers.append((name: "Connection", value: "close"))
        return response
    }

    /// The 500 response that replaces one whose headers would allow header injection.
    fileprivate static let unsendable = problem(
        500,
        "internal",
        "The response cannot be sent",
        "One of its headers contains a character that HTTP does not allow."
    )

    /// Whether the status is valid, names are visible ASCII without `:`, and values are one line.
    ///
    /// - SeeAlso: RFC 9110, sections 5.1 and 5.5.
    fileprivate var isSendable: Bool {
        (200...599).contains(status)
            && headers.allSatisfy { name, value in
                !name.isEmpty && name.utf8.allSatisfy { (0x21...0x7E).contains($0) && $0 != 0x3A }
                    && value.utf8.allSatisfy { ($0 >= 0x20 && $0 != 0x7F) || $0 == 0x09 }
            }
    }

    /// - SeeAlso: RFC 9457.
    private static func problem(
        _ status: Int,
        _ type: String,
        _ title: String,
        _ detail: String
    ) -> Self {
        let body =
            #"{"type":"/problems/\#(type)","title":"\#(title)","status":\#(status),"#
            + #""detail":"\#(detail)","code":"relayed","values":{"text":"\#(detail)"}}"#
        return Self(
            status: status,
            headers: [("Content-Type", "application/problem+json")],
            body: .bytes([UInt8](body.utf8))
        )
    }
}
