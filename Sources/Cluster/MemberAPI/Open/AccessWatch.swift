internal import Synchronization
internal import Platform

/// Checks once a second that each token or session with an open response is still valid.
///
/// A thousand feeds of one session cost one store read. Each credential has its own task, so a
/// session check that waits for the store does not keep a revoked token's responses open.
final class AccessWatch: Sendable {
    static let interval = Duration.seconds(1)

    /// Open responses by credential; a key exists for as long as its task runs.
    private let responses = Mutex<[String: [ObjectIdentifier: OpenResponse]]>([:])

    func add(_ response: OpenResponse, under credential: String) {
        let isWatched = responses.withLock { responses in
            defer { responses[credential, default: [:]][ObjectIdentifier(response)] = response }
            return responses[credential] != nil
        }
        if !isWatched { Task { await self.watch(credential) } }
    }

    func remove(_ response: OpenResponse, under credential: String) {
        responses.withLock { $0[credential]?[ObjectIdentifier(response)] = nil }
    }

    private func watch(_ credential: String) async {
        while true {
            await Task.pause(for: Self.interval)
            let open = responses.withLock { responses in
                let open = Array(responses[credential, default: [:]].values)
                if open.isEmpty { responses[credential] = nil }
                return open
            }
            guard !open.isEmpty else { return }
            let lasting = open.filter(\.isLongLived)
            guard let authState = await lasting.first?.authState() else { continue }
            for response in lasting { response.review(by: authState) }
        }
    }
}
