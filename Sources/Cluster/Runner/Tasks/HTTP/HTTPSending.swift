// What tasks need of an HTTP client.

package import HTTPClient

/// The HTTP client interface that tasks use.
package protocol HTTPSending: Sendable {
    typealias Receiver = @Sendable (HTTPStreamEvent) -> Void
    typealias Completion = @Sendable (HTTPClientError?) -> Void
    typealias Cancellation = @Sendable () -> Void

    func send(_ call: HTTPCall) async throws(HTTPClientError) -> HTTPClientResponse
    func stream(_ call: HTTPCall, receive: @escaping Receiver) async throws(HTTPClientError)
    /// Streams `call` without waiting for it; `completion` is called once, on any thread.
    func start(
        _ call: HTTPCall,
        receive: @escaping Receiver,
        completion: @escaping Completion
    ) -> Cancellation
}

extension HTTPSending {
    /// By default, a Swift task waits for ``stream(_:receive:)``.
    package func start(
        _ call: HTTPCall,
        receive: @escaping Receiver,
        completion: @escaping Completion
    ) -> Cancellation {
        startTask(call, receive, completion)
    }

    fileprivate func startTask(
        _ call: HTTPCall,
        _ receive: @escaping Receiver,
        _ completion: @escaping Completion
    ) -> Cancellation {
        let task = Task {
            do throws(HTTPClientError) {
                try await stream(call, receive: receive)
                completion(nil)
            } catch {
                completion(error)
            }
        }
        return { task.cancel() }
    }
}

extension HTTPClient: HTTPSending {
    /// Only a call through a proxy uses a Swift task, since its host may be looked up first.
    package func start(
        _ call: HTTPCall,
        receive: @escaping Receiver,
        completion: @escaping Completion
    ) -> Cancellation {
        do {
            return try startDirectly(call, receive: receive, completion: completion)
                ?? startTask(call, receive, completion)
        } catch {
            completion(error)
            return {}
        }
    }
}
