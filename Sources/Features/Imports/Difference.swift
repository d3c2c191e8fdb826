// The ways in which an imported job may behave differently from the original.

/// A kind of behavior change; users accept it by its raw value.
package enum Difference: String, CaseIterable, Sendable {
    /// The job loses its image or root directory, and whatever its Pod provided.
    case image
    case sandbox
    case user
    case variables
    /// The job starts without checking the original's preconditions.
    case conditions
    /// The job no longer starts, or waits for, other work.
    case chain
    case timing
    case nodes
    case executors
    case limits
    /// The definition of failure changes, or what happens after a run.
    case outcome
    /// The job's HTTP request is sent differently, for example with certificate checks.
    case request
    /// The original scheduler's notifications about runs are no longer sent.
    case alerts
    /// The job inherits a tenant default that the original did not have.
    case defaults
    /// The field is not recognized, so the effect is unknown.
    case unknown
}
