package import Vocabulary

/// The session whose runs a runner may continue, and how long it is certain to stay valid.
package struct SessionTrust: Equatable, Sendable {
    package let session: SessionID
    /// The time until which runs may start and cannot be taken over.
    package let until: MonotonicInstant
    /// The delay between TERM and KILL after `until`, when other nodes may soon restart the runs.
    package let grace: Duration

    package init(session: SessionID, until: MonotonicInstant, grace: Duration) {
        self.session = session
        self.until = until
        self.grace = grace
    }

    /// Derives the grace from `term`, which is how long a session lasts without renewal.
    ///
    /// `until` is 0.6 terms after a renewal, and no takeover happens before 1.2 terms. A grace of
    /// half a term is therefore safe, with some time to spare for KILL.
    package init(session: SessionID, until: MonotonicInstant, term: Duration) {
        self.init(session: session, until: until, grace: term / 2)
    }
}
