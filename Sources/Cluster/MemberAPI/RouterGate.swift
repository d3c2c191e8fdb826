// Lets a server listen before its router is made.

package import HTTPService
internal import Synchronization
internal import Vocabulary

/// Returns 503 until it is opened with a router.
///
/// Gossip needs the bound port to advertise it, and the router needs gossip.
package final class RouterGate: Sendable {
    package typealias Observer = @Sendable (HTTPRequest) async -> Void

    private let router = Mutex<Router?>(nil)
    private let onOversized = Mutex<Observer?>(nil)

    package init() {}

    /// Begins to route requests; `onOversized` learns of those that the server refuses unread.
    package func open(_ router: Router, onOversized: Observer? = nil) {
        self.onOversized.withLock { $0 = onOversized }
        self.router.withLock { $0 = router }
    }

    func reportOversized(_ head: HTTPRequest) async { await onOversized.withLock { $0 }?(head) }

    package func respond(_ request: HTTPRequest) async -> HTTPResponse {
        guard let router = router.withLock({ $0 }) else {
            return Problems.requests.starting().response
        }
        return await router.respond(request)
    }
}
