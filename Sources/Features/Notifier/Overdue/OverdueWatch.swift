// From obligations that stay unmet to incidents.

internal import Messages
package import Vocabulary

/// Lists a job once one of its obligations has been seen at every scan for long enough; pure.
///
/// A single look proves little: a pool may have a free place for a moment, and after an outage all
/// work is behind.
struct OverdueWatch {
    /// No more than this counts between two scans, in case the store was away.
    private static let longestStep = Duration.seconds(10)

    private let patience: Duration
    private var ages: [Obligation.Work: Duration] = [:]
    private var watchedFor = Duration.zero
    private var lastScan: Instant?

    init(_ timings: Timings) { patience = timings.overdueWork - timings.obligationDelay }

    /// `obligations` has to repeat those of the last call that are still unmet.
    mutating func take(
        _ obligations: [Obligation],
        into alerts: inout AlertMachine,
        at now: Instant
    ) {
        let step = min(max(.zero, (lastScan ?? now).duration(to: now)), Self.longestStep)
        lastScan = now
        watchedFor += step
        ages = Dictionary(
            obligations.filter { !$0.isExcused }.map {
                ($0.identity, ages[$0.identity].map { $0 + step } ?? .zero)
            }
        ) {
            $1
        }
        let overdue = obligations.filter {
            ages[$0.identity, default: .zero] >= patience + $0.allowance
        }
        for (job, found) in Dictionary(grouping: overdue, by: \.job) {
            guard let first = found.min(by: { $0.reason.text < $1.reason.text }) else { continue }
            var incident = Incident(
                .init(.overdue, of: job),
                since: now,
                reason: "",
                job: first.spec
            )
            incident.job = first.uid
            incident[.run] = first.run?.text
            alerts.raise(incident, saying: first.reason, causes: [first.reason.code], at: now)
        }
        // A new notifier cannot tell yet whether what its predecessor has listed is still overdue.
        let listed = Set(
            (watchedFor < patience * 2 ? obligations : overdue + obligations.filter(\.isExcused))
                .map(\.job)
        )
        for topic in alerts.open.keys
        where topic.kind == .overdue && topic.job.map(listed.contains) != true {
            let uid = alerts[topic]?.job
            if obligations.contains(where: { $0.uid == uid && $0.job != topic.job }) {
                // The job was renamed, and its work is still owed.
                alerts.close(topic, as: .deleted, at: now)
            } else if alerts[topic]?.isPaused == true {
                alerts.close(topic, as: .paused, at: now)
            } else {
                alerts.recover(topic, at: now)
            }
        }
    }
}

extension Timings {
    /// How long after its time work is first looked into, so that punctual work costs no reads.
    package var obligationDelay: Duration { overdueWork / 4 }
}
