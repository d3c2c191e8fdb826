// Requests and responses as plain values.

/// One request, read whole.
package struct HTTPRequest: Sendable {
    package let method: String
    /// The path as sent, still percent-encoded and without the query.
    package let path: String
    /// The decoded query parameters, in the order sent.
    package let query: [(name: String, value: String)]
    /// The headers, with lowercase names.
    package let headers: [(name: String, value: String)]
    package internal(set) var body: [UInt8]
    /// The peer's address, without a port.
    package var peer: String
    /// Whether the client disconnected while waiting for the response.
    package var isAbandoned: @Sendable () -> Bool = { false }

    package init(
        method: String,
        path: String,
        query: [(name: String, value: String)] = [],
        headers: [(name: String, value: String)] = [],
        body: [UInt8] = [],
        peer: String = ""
    ) {
        self.method = method
        self.path = path
        self.query = query
        self.headers = headers
        self.body = body
        self.peer = peer
    }

    /// The value of the first header called `name`, ignoring case.
    package func header(_ name: String) -> String? {
        let wanted = name.lowercased()
        return headers.first { $0.name == wanted }?.value
    }

    /// The first query parameter called `name`.
    package func parameter(_ name: String) -> String? {
        query.first { $0.name == name }?.value
    }
}

/// Chooses by a request's head who reads its oversized body, if anyone; it must not block.
package typealias OversizedHandler = @Sendable (HTTPRequest) -> (any OversizedBodyReader)?

/// Sees a body that exceeds the server's limit, while the server discards it.
package protocol OversizedBodyReader: Sendable {
    /// Whether a client that waits for `100 Continue` should be asked for the body.
    var needsBody: Bool { get }
    /// The response that refuses the request.
    var response: HTTPResponse { get }
    /// Called before the first piece; the server reads no more of the request until it returns.
    func prepare() async
    /// Takes the next piece; it must not block.
    func read(_ bytes: [UInt8])
    /// Called once when no more pieces follow; if the body was complete, the response waits for it.
    func finish() async
}

/// One response.
package struct HTTPResponse: Sendable {
    package var status: Int
    package var headers: [(name: String, value: String)]
    package var body: HTTPBody

    package init(
        status: Int,
        headers: [(name: String, value: String)] = [],
        body: HTTPBody = .bytes([])
    ) {
        self.status = status
        self.headers = headers
        self.body = body
    }
}

/// A response's body.
package enum HTTPBody: Sendable {
    case bytes([UInt8])
    /// Sent chunk by chunk as they come; a feed that may last for days.
    case stream(any HTTPBodyStream)
}

/// A body that is produced while it is sent.
package protocol HTTPBodyStream: Sendable {
    /// Whether the stream has no natural end, so that clients treat an end as an interruption.
    ///
    /// When the server stops, such a body is ended cleanly. Any other is cut off, so that the
    /// client does not mistake a partial body for a complete one (RFC 9112, section 8).
    var isEndless: Bool { get }
    /// Returns the next chunk, or `nil` at the end; called again only after the chunk was sent.
    ///
    /// - Throws: If the body cannot be completed. The connection is cut so that the client does not
    ///   mistake it for complete, and the error is discarded.
    func next() async throws -> [UInt8]?
    /// Signals that the client is gone; `next` is not called again, but may still be suspended.
    func cancel()
}

extension HTTPBodyStream {
    package var isEndless: Bool { false }
}
