internal import LockLease
internal import Manifests
internal import Vocabulary

/// The topics that a client of `/v1/events` has named.
struct FeedTopics: Equatable, Sendable {
    /// The kinds of objects whose changes are requested.
    var kinds: Set<ObjectKind> = []
    var hasRuns = false
    var hasSkips = false
    var hasNodes = false

    private static let names = ManifestKind.allCases.map(\.plural) + ["runs", "skips", "nodes"]

    /// - Throws: A ``Problem`` that names the unknown topic.
    init(_ names: [String]) throws {
        for name in names {
            switch name {
            case "runs": hasRuns = true
            case "skips": hasSkips = true
            case "nodes": hasNodes = true
            default:
                guard let kind = ManifestKind.allCases.first(where: { $0.plural == name }) else {
                    throw Problems.feeds.noSuchTopic(
                        name,
                        name.nearest(among: Self.names),
                        Self.names
                    )
                }
                kinds.insert(kind.objectKind)
            }
        }
    }

    /// Whether run events (starts, ends or skips) must be read from the store.
    var hasEvents: Bool { hasRuns || hasSkips }

    func matches(_ event: RunEvent) -> Bool {
        if case .skipped = event { hasSkips } else { hasRuns }
    }
}
