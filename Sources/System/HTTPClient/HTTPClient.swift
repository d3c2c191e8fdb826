// An HTTP client built on libcurl, which runs any number of concurrent requests on one thread.

internal import Synchronization

/// Sends requests and reuses connections.
///
/// One client is enough for a process. It starts its one thread at the first request. Like any
/// program that uses curl, it honours `http_proxy` and the related environment variables.
package final class HTTPClient: Sendable {
    /// The transfer loop, started lazily: libcurl starts OpenSSL, which costs megabytes that a node
    /// without HTTP tasks never needs.
    private let started = Mutex<TransferLoop?>(nil)

    package init() {}

    deinit {
        started.withLock(\.self)?.stop()
    }

    private var loop: TransferLoop {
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
    /// `receive` runs on the client's thread, in order, and must be quick because it blocks all
    /// other transfers. Cancelling the task ends the transfer at once; a chunk in flight may still
    /// arrive.
    package func stream(
        _ call: HTTPCall,
        receive: @escaping @Sendable (HTTPStreamEvent) -> Void
    ) async throws(HTTPClientError) {
        _ = try await perform(call, receive: receive)
    }

    private func perform(
        _ call: HTTPCall,
        receive: (@Sendable (HTTPStreamEvent) -> Void)?
    ) async throws(HTTPClientError) -> HTTPClientResponse {
        let loop = loop
        let url = try CheckedURL(call.url, isMail: call.mail != nil)
        try Self.check(call, url)
        let number = loop.nextNumber()
        let outcome = await withTaskCancellationHandler {
            await withCheckedContinuation { (continuation: CheckedContinuation<_, Never>) in
                let order = TransferOrder(call: call, url: url, receive: receive) {
                    continuation.resume(returning: $0)
                }
                loop.send(.start(number, order))
                // If the task was already cancelled, its handler ran before there was a transfer to
                // cancel.
                if Task.isCancelled { loop.send(.cancel(number)) }
            }
        } onCancel: {
            loop.send(.cancel(number))
        }
        return try outcome.get()
    }

    /// Refuses what would let a value smuggle in a header or a second request.
    private static func check(_ call: HTTPCall, _ url: CheckedURL) throws(HTTPClientError) {
        func isLine(_ text: String) -> Bool {
            text.utf8.allSatisfy { $0 >= 0x20 && $0 != 0x7F || $0 == 0x09 }
        }
        guard !call.method.isEmpty, call.method.utf8.allSatisfy({ (0x41...0x5A).contains($0) })
        else { throw HTTPClientError(.unsendable("the method"), url: url.redacted) }
        for (name, value) in call.headers {
            guard !name.isEmpty, isLine(value),
                name.utf8.allSatisfy({ (0x21...0x7E).contains($0) && $0 != 0x3A })
            else { throw HTTPClientError(.unsendable("a header"), url: url.redacted) }
        }
    }
}
