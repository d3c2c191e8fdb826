// Whether something is to be done, or only worked out.

internal import Sealing
package import Vocabulary

/// What a caller wants of a change.
package enum Intent: Equatable, Sendable {
    /// To make it. Under the same id again nothing changes, and the first outcome is answered.
    case change(RequestID)
    /// To know what it would come to; nothing is changed.
    case trial

    /// To make it, as no repetition of anything.
    package static var once: Self { .change(.random) }
}

extension RequestID {
    /// The name of a request that nobody will repeat.
    package static var random: Self {
        Self(Hashing.digest(SecureRandom.bytes(16)).description)
    }
}
