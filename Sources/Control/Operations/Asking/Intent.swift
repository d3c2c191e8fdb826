// The choice between a real change and a dry run.

internal import Sealing
package import Vocabulary

/// Whether a change is committed or only previewed.
package enum Intent: Equatable, Sendable {
    /// Commit the change; a retry with the same id changes nothing and returns the first outcome.
    case change(RequestID)
    /// Compute the result as a dry run, without changing anything.
    case dryRun

    /// Commit the change under a new random id, so that a retry is not recognized as one.
    package static var once: Self { .change(.random) }
}

extension RequestID {
    /// A random id, for a request that will not be retried.
    package static var random: Self {
        Self(Hashing.digest(SecureRandom.bytes(16)).description)
    }
}

/// A ten-digit id derived from `text`, so that a repeated request gets the same one.
func shortID(of text: String) -> String {
    String(Hashing.digest(Array(text.utf8)).description.prefix(10))
}

extension String {
    /// An id that a caller has sent, shortened and safe to repeat in an error.
    var shownAsID: String { truncated(to: 40).sanitized }
}
