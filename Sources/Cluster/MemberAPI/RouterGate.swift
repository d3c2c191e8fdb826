// Lets a server listen before its router is made.

package import HTTPService
internal import Synchronization
internal import Vocabulary

/// Returns 503 until it is opened with a router.
///
/// Gossip needs the bound port to advertise it, and the router needs gossip.
package final class RouterGate: Sendable {
    private let router = Mutex<Router?>(nil)

    package init() {}

    package func open(_ router: Router) {
        self.router.withLock { $0 = router }
    }

    package func respond(_ request: HTTPRequest) async -> HTTPResponse {
        guard let router = router.withLock({ $0 }) else {
            return Problems.requests.starting().response
        }
        return await router.respond(request)
    }
}
