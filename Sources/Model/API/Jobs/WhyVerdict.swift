// The verdicts of `rota why`.

/// The past or expected outcome of a scheduled time.
package enum WhyVerdict: String, WireEnum {
    /// Started by the node whose turn it was, when it was due.
    case ran
    /// Started later than it was due, or caught up.
    case late
    /// Its last attempt was lost with its node.
    case lost
    /// Not run because of the job's own settings, such as its overlap policy or a pause.
    case skipped
    /// No node could run it in time, or it is unknown whether one did.
    case missed
    /// Its run is queued.
    case waiting
    /// Due, and not decided yet.
    case pending
    /// Still to come.
    case toCome = "to-come"
    /// Falls within a pause that is still in effect.
    case paused
    /// Excluded or moved by a calendar.
    case calendar
    case notDue = "not-due"
    /// Before the job was made.
    case unborn = "before-the-job"
    /// After the job was deleted.
    case deleted
    /// Decided, but the record has since been pruned.
    case pruned
}
