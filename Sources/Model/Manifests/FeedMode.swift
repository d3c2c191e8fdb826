// How a list of objects is watched.

/// How much a watcher wants to hear of what lies behind.
package enum FeedMode: String, CaseIterable, Sendable {
    /// Every change, each once; as far back as the log goes.
    case every
    /// The newest state of everything that changed, deletions included; as far back as tombstones
    /// go, which is much further. What was changed twice comes once, in the place of its last
    /// change, so that an older revision may come with less than all of its changes.
    case latest
}
