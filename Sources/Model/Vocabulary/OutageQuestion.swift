/// The request of a node without the store that its peers postpone the takeover of its session.
package struct OutageQuestion: Equatable, Sendable {
    package let session: SessionID
    /// The asking node's own clock, which only comes back to it with the answer.
    package let askedAt: MonotonicInstant

    package init(of session: SessionID, at askedAt: MonotonicInstant) {
        self.session = session
        self.askedAt = askedAt
    }
}
