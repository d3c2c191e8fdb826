// The ways in which an imported job may do something else than its original.

/// A kind of change, which a person accepts by this name.
package enum Difference: String, CaseIterable, Sendable {
    /// It loses its image or root folder, and what its Pod gave it.
    case image
    case sandbox
    case user
    case variables
    /// It starts where the original would first have tested something.
    case conditions
    /// It no longer starts, or waits for, other work.
    case chain
    case timing
    case nodes
    case executors
    case limits
    /// What counts as a failure, or what follows a run.
    case outcome
    case request
    /// Those whom its scheduler told of its runs are not told.
    case alerts
    /// It gets a setting from its tenant that it did not have.
    case defaults
    /// No rule knows the field, so nobody can say.
    case unknown
}
