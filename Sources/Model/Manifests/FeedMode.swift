/// How much of the past changes to the job list a watcher receives.
package enum FeedMode: String, CaseIterable, Sendable {
    /// Every change, each once, as far back as the job list's change log goes.
    case every
    /// The newest state of every changed object, including deletions.
    ///
    /// It reaches back as long as records of deleted objects are kept, which is much further than
    /// the change log. An object changed twice appears once, at its last change. A commit that
    /// changed several objects therefore arrives without those that changed again later.
    case latest
}
