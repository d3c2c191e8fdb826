// Rechecks the credentials of all open responses of one member.

internal import Synchronization
internal import Platform

/// Checks once a second that each token or session with an open response is still valid.
///
/// A thousand feeds of one session cost one store read. Each credential has its own task, so a
/// session check that waits for the store does not keep a revoked token's responses open.
final class AccessWatch: Sendable {
    static let interval = Duration.seconds(1)

    /// Open responses by credential; a key exists for as long as its task runs.
    private let answers = Mutex<[String: [ObjectIdentifier: OpenAnswer]]>([:])

    func add(_ answer: OpenAnswer, under credential: String) {
        let isWatched = answers.withLock { answers in
            defer { answers[credential, default: [:]][ObjectIdentifier(answer)] = answer }
            return answers[credential] != nil
        }
        if !isWatched { Task { await self.watch(credential) } }
    }

    func remove(_ answer: OpenAnswer, under credential: String) {
        answers.withLock { $0[credential]?[ObjectIdentifier(answer)] = nil }
    }

    private func watch(_ credential: String) async {
        while true {
            await Task.pause(for: Self.interval)
            let open = answers.withLock { answers in
                let open = Array(answers[credential, default: [:]].values)
                if open.isEmpty { answers[credential] = nil }
                return open
            }
            guard !open.isEmpty else { return }
            let lasting = open.filter(\.isLasting)
            guard let standing = await lasting.first?.standing() else { continue }
            for answer in lasting { answer.review(by: standing) }
        }
    }
}
