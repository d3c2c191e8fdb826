package import API
internal import CronEval
internal import Documents
package import Fields
internal import LockLease
package import Vocabulary

/// A maintenance window as stored: the pauses and silences that were planned together; pure.
///
/// The scheduler uses only the pauses, so a window works even with every master down.
package struct MaintenanceWindow: Equatable, Sendable {
    /// The most times that a window with catch-up may stop a chain of dependent jobs midway.
    ///
    /// Catch-up runs the skipped work after the window. Only a chain's last 100 scheduled times can
    /// be resumed, and new ones keep arriving.
    static let interruptionLimit = 50
    /// The maximum number of job name patterns in a window.
    static let nameLimit = 50
    /// The maximum length in days; a backfill needs skip records, which are kept for 30 days.
    static let dayLimit = 28

    package var id = ""
    var tenant = ""
    var plan = WindowRequest()
    /// The jobs that labels or owners selected when it was planned, since those may change.
    var selectedJobs: Set<String>?
    var author = ""
    /// The number of starts that the window skips.
    var starts = 0
    /// The ids of the alert silences that were created with the window.
    var silences: [String] = []
    /// The jobs whose skipped runs are still to be caught up; `nil` until the catch-up begins.
    var pendingJobs: [String]?
    var catchUpFailure: Reason?

    static func prefix(of tenant: String) -> String { LedgerKind.window.key(in: tenant) }

    var key: String { Self.prefix(of: tenant) + id }
    var write: LedgerWrite { .put(key, JSON.bytes(encoded)) }
    /// The range in which scheduled times are skipped.
    package var span: Range<Instant> { min(plan.from ?? plan.until, plan.until)..<plan.until }

    /// The caller to whom the window's catch-up is attributed.
    var caller: Caller { Caller(onBehalfOf: author, in: tenant, via: "window \(id)") }
    var owner: Pause.Owner { Pause.Owner(.window, name: id) }

    /// The pause applied to each of the window's jobs.
    package var pause: Pause {
        let (reason, end) = (plan.reason, plan.until)
        let part = Pause.Part.ofWindow(id, reason: reason, until: end, catchesUp: plan.catchesUp)
        return Pause([part], since: span.lowerBound)
    }

    var selector: JobSelector { JobSelector(plan.jobs) }

    func covers(_ job: String) -> Bool {
        selectedJobs?.contains(job) ?? selector.matches(.init(job))
    }

    func state(at now: Instant) -> WindowView.State {
        if now < span.upperBound { return now < span.lowerBound ? .planned : .open }
        return plan.catchesUp ? .catchingUp : .over
    }

    /// The number of starts that the window skips and no other pause does, unless `evenIfPaused`.
    func countStarts(in timeline: JobTimeline, evenIfPaused: Bool = false) -> Int {
        let tick = Duration.milliseconds(1)  // A part is `(after, through]`, unlike `span`.
        return timeline.spans.reduce(0) { sum, part in
            let start = max(span.lowerBound, part.after + tick)
            let end = part.through < plan.until ? part.through + tick : plan.until
            guard evenIfPaused || !part.period.isPaused, start < end else { return sum }
            return sum + (part.schedule?.count(in: start..<end) ?? 0)
        }
    }

    package func view(at now: Instant) -> WindowView {
        var view = WindowView()
        view.id = id
        view.plan = plan
        view.state = OpenEnum(state(at: now))
        view.author = author
        view.starts = starts
        view.silences = silences
        view.jobsToCatchUp = pendingJobs
        view.catchUpFailure = catchUpFailure
        return view
    }
}

extension MaintenanceWindow: Document {
    package static let blank = Self()

    /// The format stored in the ledger.
    package static let table = FieldTable<Self>([
        Field(stored: "id", \.id, .anyText).markedRequired,
        Field(stored: "tenant", \.tenant, .anyText).markedRequired,
        Field(stored: "plan", \.plan, .document(defaults: .blank)).markedRequired,
        Field(stored: "by", \.author, .anyText).markedRequired,
        Field(
            stored: "jobs",
            \.selectedJobs,
            Format.anyStrings.mapped({ Set($0) }, back: { $0.sorted() })
        ),
        Field(stored: "starts", \.starts, .anyInteger),
        Field(stored: "silences", \.silences, .anyStrings),
        Field(stored: "behind", \.pendingJobs, .anyStrings),
        Field(stored: "obstacle", \.catchUpFailure, Reason.wireFormat),
    ])
}
