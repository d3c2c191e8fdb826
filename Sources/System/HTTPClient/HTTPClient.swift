// An HTTP client built on libcurl, which runs any number of concurrent requests on one thread.

internal import Synchronization

/// Sends requests and reuses connections.
///
/// One client is enough for a process. It starts its one thread at the first request.
package final class HTTPClient: Sendable {
    /// The transfer loop, started lazily to spare a node without HTTP tasks OpenSSL's megabytes.
    private let started = Mutex<TransferLoop?>(nil)
    /// The URL of the latest call, which need not be parsed again for the other calls of a burst.
    private let lastURL = Mutex<CheckedURL?>(nil)

    package init() {}

    deinit {
        started.withLock(\.self)?.stop()
    }

    var loop: TransferLoop {
        started.withLock { started in
            let loop = started ?? TransferLoop()
            started = loop
            return loop
        }
    }

    /// Sends `call` and returns the complete response, whatever its status.
    ///
    /// Cancelling the task ends the transfer at once.
    package func send(_ call: HTTPCall) async throws(HTTPClientError) -> HTTPClientResponse {
        try await perform(call, receive: nil)
    }

    /// Sends `call`, streams its response to `receive`, and returns when the response ends.
    ///
    /// `receive` runs in order on the client's thread, and must be quick as it blocks all other
    /// transfers. Cancelling the task ends the transfer at once; a chunk in flight may still come.
    package func stream(
        _ call: HTTPCall,
        receive: @escaping @Sendable (HTTPStreamEvent) -> Void
    ) async throws(HTTPClientError) {
        _ = try await perform(call, receive: receive)
    }

    /// Like ``stream(_:receive:)`` for a call without a proxy, but needs no Swift task.
    ///
    /// `completion` is called once, on the client's thread, with the error if there is one.
    ///
    /// - Returns: A function that cancels the transfer, or `nil` if the call needs a proxy and was
    ///   therefore not started.
    /// - Throws: If the call cannot be sent; `completion` is then not called.
    package func startDirectly(
        _ call: HTTPCall,
        receive: @escaping @Sendable (HTTPStreamEvent) -> Void,
        completion: @escaping @Sendable (HTTPClientError?) -> Void
    ) throws(HTTPClientError) -> (@Sendable () -> Void)? {
        let url = try checkedURL(of: call)
        guard call.proxy.proxy(for: url) == nil else { return nil }
        // The client has to outlive its transfers.
        let order = TransferOrder(call: call, url: url, route: .direct, receive: receive) {
            defer { extendLifetime(self) }
            if case .failure(let error) = $0 { completion(error) } else { completion(nil) }
        }
        let loop = loop
        let number = loop.nextNumber()
        loop.send(.start(number, order))
        return { loop.send(.cancel(number)) }
    }

    private func perform(
        _ call: HTTPCall,
        receive: (@Sendable (HTTPStreamEvent) -> Void)?
    ) async throws(HTTPClientError) -> HTTPClientResponse {
        let url = try checkedURL(of: call)
        guard let proxy = call.proxy.proxy(for: url) else {
            return try await transfer(call, to: url, by: .direct, receive: receive).get()
        }
        return try await perform(call, to: url, through: proxy, receive: receive)
    }

    func transfer(
        _ call: HTTPCall,
        to url: CheckedURL,
        by route: TransferRoute,
        receive: (@Sendable (HTTPStreamEvent) -> Void)? = nil
    ) async -> Transfer.Outcome {
        let loop = loop
        let number = loop.nextNumber()
        return await withTaskCancellationHandler {
            await withCheckedContinuation { (continuation: CheckedContinuation<_, Never>) in
                let order = TransferOrder(call: call, url: url, route: route, receive: receive) {
                    continuation.resume(returning: $0)
                }
                loop.send(.start(number, order))
                // A task that was already cancelled ran its handler before there was a transfer.
                if Task.isCancelled { loop.send(.cancel(number)) }
            }
        } onCancel: {
            loop.send(.cancel(number))
        }
    }

    /// Returns the URL of `call`, or throws if any part of the call cannot be sent.
    private func checkedURL(of call: HTTPCall) throws(HTTPClientError) -> CheckedURL {
        let isMail = call.mail != nil
        if let last = lastURL.withLock(\.self), !isMail, last.text == call.url {
            try Self.check(call, last)
            return last
        }
        let url = try CheckedURL(call.url, isMail: isMail)
        if !isMail { lastURL.withLock { $0 = url } }
        try Self.check(call, url)
        return url
    }

    /// Refuses what would let a value smuggle in a header or a second request.
    private static func check(_ call: HTTPCall, _ url: CheckedURL) throws(HTTPClientError) {
        func hasNoControlButTab(_ text: String) -> Bool {
            text.allBytesSatisfy { ($0 >= 0x20 && $0 != 0x7F) || $0 == 0x09 }
        }
        // A method has only capitals, and a header's name only visible ASCII without a colon.
        guard !call.method.isEmpty, call.method.allBytesSatisfy({ (0x41...0x5A).contains($0) })
        else { throw HTTPClientError(.unsendable("the method"), url: url.redacted) }
        for (name, value) in call.headers {
            guard !name.isEmpty, hasNoControlButTab(value),
                name.allBytesSatisfy({ (0x21...0x7E).contains($0) && $0 != 0x3A })
            else { throw HTTPClientError(.unsendable("a header"), url: url.redacted) }
        }
    }
}

extension String {
    /// Whether every UTF-8 byte passes `test`; several times as fast as `utf8.allSatisfy`.
    func allBytesSatisfy(_ test: (UInt8) -> Bool) -> Bool {
        var text = self
        return text.withUTF8 { unsafe $0.allSatisfy(test) }
    }
}
