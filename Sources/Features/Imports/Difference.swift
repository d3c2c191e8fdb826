/// A way in which an imported job behaves unlike the original; users accept it by its raw value.
package enum Difference: String, CaseIterable, Sendable {
    /// The job loses its image or root directory, and whatever its Pod provided.
    case image
    /// The job runs without the isolation that the original had.
    case sandbox
    /// The job runs as a different user or with different groups.
    case user
    /// Some environment variables are missing or have different values.
    case variables
    /// The job starts without checking the original's preconditions.
    case conditions
    /// The job no longer starts, or waits for, other work.
    case chain
    /// Runs start, are retried or time out at different times.
    case timing
    /// The job may run on different nodes, or on a different number of them.
    case nodes
    /// Rota does not know the XXL-JOB job's app, or the addresses of its executors.
    case executors
    /// A limit on resources or concurrency is lost or works differently.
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
