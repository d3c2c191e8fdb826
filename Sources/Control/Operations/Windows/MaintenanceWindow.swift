// A time in which some jobs do not start, as the ledger keeps it; pure.

package import API
internal import CronEval
internal import Documents
package import Fields
internal import LockLease
internal import Manifests
internal import Messages
package import Vocabulary

/// Ties together the planned pauses and silences that were made at once.
///
/// The scheduler knows only the pauses, so a window holds with every master down.
package struct MaintenanceWindow: Equatable, Sendable {
    /// A chain remembers its last 100 instants, and goes on while the cut ones wait.
    static let cutLimit = 50
    static let nameLimit = 50
    /// A backfill needs the record of a skip, which the store keeps for 30 days.
    static let dayLimit = 28

    package var id = ""
    var tenant = ""
    var plan = WindowRequest()
    var author = ""
    var starts = 0
    var silences: [String] = []
    /// The jobs still to be caught up; `nil` before the first try.
    var behind: [String]?
    var obstacle: Reason?

    static func prefix(of tenant: String) -> String { LedgerKind.window.key(tenant + " ") }

    var key: String { Self.prefix(of: tenant) + id }
    var write: LedgerWrite { .put(key, JSON.bytes(written)) }
    /// What is due in here is taken out.
    package var span: Range<Instant> { min(plan.from ?? plan.until, plan.until)..<plan.until }

    var owner: Pause.Owner { Pause.Owner(.window, name: id) }

    /// The pause that each of its jobs gets.
    package var pause: Pause {
        let part = Pause.Part.ofWindow(
            id,
            reason: plan.reason,
            until: span.upperBound,
            catchesUp: plan.catchesUp
        )
        return Pause([part], since: span.lowerBound)
    }

    func names(_ job: String) -> Bool { plan.jobs.contains(where: job.fits) }

    func state(at now: Instant) -> WindowView.State {
        if now < span.upperBound { return now < span.lowerBound ? .planned : .open }
        return plan.catchesUp ? .catchingUp : .over
    }

    /// How many starts it takes out that no other pause does.
    func countStarts(in timeline: JobTimeline) -> Int {
        let tick = Duration.milliseconds(1)
        return timeline.spans.reduce(0) { sum, part in
            let start = max(span.lowerBound, part.after.advanced(by: tick))
            let end = part.through < plan.until ? part.through.advanced(by: tick) : plan.until
            guard !part.stretch.isPaused, start < end else { return sum }
            return sum + (part.schedule?.count(in: start..<end) ?? 0)
        }
    }

    /// The job without the window's pause; `nil` if it does not have that.
    func releasing(_ job: Job, at moment: Instant) -> Job? {
        job.isHeld(by: owner) ? job.released(by: owner, at: moment) : nil
    }

    /// As the API has it.
    package func view(at now: Instant) -> WindowView {
        var view = WindowView()
        view.id = id
        view.plan = plan
        view.state = Word(state(at: now))
        view.author = author
        view.starts = starts
        view.silences = silences
        view.behind = behind
        view.obstacle = obstacle
        return view
    }
}

extension MaintenanceWindow: Document {
    package static let blank = Self()

    /// As the ledger keeps it.
    package static let table = FieldTable<Self>([
        Field("id", \.id, .anyText, help: "By which it is taken back.").demanded,
        Field("tenant", \.tenant, .anyText, help: "Whose it is.").demanded,
        Field("plan", \.plan, .document(defaults: .blank), help: "What was asked for.").demanded,
        Field("by", \.author, .anyText, help: "Who has asked for it.").demanded,
        Field("starts", \.starts, .anyInteger, help: "How many it takes out."),
        Field("silences", \.silences, .anyTexts, help: "Their ids."),
        Field("behind", \.behind, .anyTexts, help: "The jobs still to be caught up."),
        Field("obstacle", \.obstacle, Reason.wireFormat, help: "The last refusal."),
    ])
}
