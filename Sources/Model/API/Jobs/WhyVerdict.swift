/// The past or expected outcome of a scheduled time, as `rota why` reports it.
package enum WhyVerdict: String, WireEnum {
    /// Started on time.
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
    /// Due, but no node has started or skipped it yet.
    case pending
    /// In the future.
    case toCome = "to-come"
    /// Falls within a pause that is still in effect.
    case paused
    /// Excluded or moved by a calendar.
    case calendar
    /// The time asked about is not one of the job's scheduled times.
    case notDue = "not-due"
    /// Before the job was created.
    case unborn = "before-the-job"
    /// After the job was deleted.
    case deleted
    /// Run or skipped, but the record has since been pruned.
    case pruned
}
