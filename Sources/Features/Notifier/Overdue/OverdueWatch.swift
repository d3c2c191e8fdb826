// Raises incidents for obligations (past-due starts, kills and the like) that stay unmet.

internal import Messages
package import Vocabulary

/// Pure logic that flags a job once an obligation has appeared in every scan for long enough.
///
/// One scan proves little: a pool may briefly have a free slot, and after an outage all work lags.
struct OverdueWatch {
    /// The most time counted between two scans, in case the store was unavailable.
    private static let longestStep = Duration.seconds(10)

    private let threshold: Duration
    /// How long each piece of work has appeared, unexcused, in consecutive scans.
    private var ages: [Obligation.Work: Duration] = [:]
    /// The incidents whose start waits no longer; an event may yet show that it has begun.
    private var gone: Set<Incident.Topic> = []
    private var watchedFor = Duration.zero
    private var lastScan: Instant?

    init(_ timings: Timings) { threshold = timings.overdueWork - timings.obligationDelay }

    /// Updates overdue incidents; `obligations` must repeat earlier ones that are still unmet.
    mutating func apply(
        _ obligations: [Obligation],
        into alerts: inout AlertMachine,
        at now: Instant
    ) {
        let step = min(max(.zero, (lastScan ?? now).duration(to: now)), Self.longestStep)
        lastScan = now
        watchedFor += step
        let former = exchange(&ages, with: [:])
        for obligation in obligations where !obligation.isExcused {
            ages[obligation.identity] = former[obligation.identity].map { $0 + step } ?? .zero
        }
        let overdue = obligations.filter {
            ages[$0.identity, default: .zero] >= threshold + $0.allowance
        }
        for (job, found) in Dictionary(grouping: overdue, by: \.job) {
            guard let first = found.min(by: { $0.reason.text < $1.reason.text }) else { continue }
            let topic = Incident.Topic(.overdue, of: job)
            var incident = Incident(topic, since: now, reason: "", job: first.spec)
            incident.job = first.uid
            incident[.run] = first.run?.text
            incident[.instant] = first.time?.description
            let reason = first.reason
            alerts.raise(wait: incident, because: reason, causes: [reason.code], at: now)
        }
        // A new notifier keeps inherited incidents open until it has watched long enough to judge.
        let canJudge = watchedFor >= threshold * 2
        let outstanding = canJudge ? overdue + obligations.filter(\.isExcused) : obligations
        let listed = Set(outstanding.map(\.job))
        let wereGone = exchange(&gone, with: [])
        for topic in alerts.open.keys
        where topic.kind == .overdue && topic.job.map(listed.contains) != true {
            let uid = alerts[topic]?.job
            if obligations.contains(where: { $0.uid == uid && $0.job != topic.job }) {
                // The job was renamed, and its work is still outstanding.
                alerts.close(topic, as: .deleted, at: now)
            } else if alerts[topic]?.isPaused == true {
                alerts.close(topic, as: .paused, at: now)
            } else if alerts[topic]?.awaitsStart != true {
                alerts.recover(topic, at: now)
            } else if wereGone.contains(topic) {
                // The start was cancelled or skipped.
                alerts.close(topic, as: .ended, at: now)
            } else {
                gone.insert(topic)
            }
        }
    }
}

extension Timings {
    /// How late work must be before it is examined, so that punctual work costs no reads.
    package var obligationDelay: Duration { overdueWork / 4 }
}
