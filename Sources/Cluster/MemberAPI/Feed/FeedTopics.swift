// The topics to which a client of `/v1/events` can subscribe.

internal import LockLease
internal import Manifests
internal import Vocabulary

/// The topics that a client has named.
struct FeedTopics: Equatable, Sendable {
    /// The kinds of objects whose changes are requested.
    var kinds: Set<ObjectKind> = []
    var hasRuns = false
    var hasSkips = false
    var hasNodes = false

    private static let words = ManifestKind.allCases.map(\.plural) + ["runs", "skips", "nodes"]

    /// - Throws: A ``Problem`` that names the unknown topic.
    init(_ words: [String]) throws(Problem) {
        for word in words {
            switch word {
            case "runs": hasRuns = true
            case "skips": hasSkips = true
            case "nodes": hasNodes = true
            case _:
                guard let kind = ManifestKind.allCases.first(where: { $0.plural == word }) else {
                    throw Refusals.feeds.noSuchTopic(
                        word,
                        word.nearest(among: Self.words),
                        Self.words
                    )
                }
                kinds.insert(kind.objectKind)
            }
        }
    }

    /// Whether the store's events are needed.
    var hasEvents: Bool { hasRuns || hasSkips }

    func matches(_ event: RunEvent) -> Bool {
        switch event {
        case .claimed, .ended: hasRuns
        case .skipped: hasSkips
        }
    }
}
