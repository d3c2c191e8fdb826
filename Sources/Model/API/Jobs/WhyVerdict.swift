// The verdicts of `rota why`.

/// What became, or will become, of an instant.
package enum WhyVerdict: String, Worded {
    /// Started by the node whose turn it was, when it was due.
    case ran
    /// Started later than that, or caught up.
    case late
    /// Its last attempt was lost with its node.
    case lost
    /// Not run because of what the job says: overlap, a pause.
    case skipped
    /// Not run because nobody could in time, or nobody can tell.
    case missed
    /// A run of it waits for its turn.
    case waiting
    /// Due, and not decided yet.
    case pending
    /// Still to come.
    case toCome = "to-come"
    /// In a pause that still lasts.
    case paused
    /// Taken out or moved by a calendar.
    case calendar
    case notDue = "not-due"
    /// Before the job was made.
    case unborn = "before-the-job"
    /// After the job was deleted.
    case deleted
    /// It was decided, and what was decided is no longer kept.
    case pruned
}
