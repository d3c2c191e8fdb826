/// A task's influence on its next attempt; it never adds to the job's `retries`.
package enum RetryAdvice: Equatable, Sendable {
    case never
    /// A worker's handler has chosen this delay in place of the job's backoff.
    case after(Duration)
    /// A server has asked for at least this delay, with `Retry-After`.
    case notBefore(Duration)

    /// Reads the delay of the worker and runner protocols, in which a negative one means never.
    package init(delay: Duration) { self = delay < .zero ? .never : .after(delay) }
}
