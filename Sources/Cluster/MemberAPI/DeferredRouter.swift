package import HTTPService
internal import Synchronization
internal import Vocabulary

/// Lets a server listen before its router is made, and returns 503 until then.
///
/// Gossip needs the bound port to advertise it, and the router needs gossip.
package final class DeferredRouter: Sendable {
    private let router = Mutex<Router?>(nil)
    private let onOversized = Mutex<OversizedHandler?>(nil)

    package init() {}

    /// Begins to route requests; `onOversized` gets those that are too large for the server.
    package func open(_ router: Router, onOversized: OversizedHandler? = nil) {
        self.onOversized.withLock { $0 = onOversized }
        self.router.withLock { $0 = router }
    }

    func oversizedReader(for head: HTTPRequest) -> (any OversizedBodyReader)? {
        onOversized.withLock { $0 }?(head)
    }

    package func respond(_ request: HTTPRequest) async -> HTTPResponse {
        guard let router = router.withLock({ $0 }) else {
            return Problems.requests.starting().response
        }
        return await router.respond(request)
    }
}
