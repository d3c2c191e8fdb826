// Which jitter a scheduled time has, across the edits of its job.

/// An edit of a job's jitter, the maximum delay that is added to its scheduled times.
///
/// A scheduled time keeps the delay that applied when it was reached, so an edit neither repeats a
/// run that has started, nor drops one that is still waiting out its delay.
package struct JitterChange: Hashable, Sendable {
    /// The delay after an edit before the new jitter takes effect.
    ///
    /// Nodes keep claiming under the old definition between an edit's timestamp and its commit.
    package static let activationDelay = Duration.seconds(60)

    /// The era (period of schedule history) that the edit ended, which has the old jitter.
    package let former: Era
    package let newJitter: Duration

    /// The last scheduled time that has the former jitter.
    package var through: Instant { former.until + Self.activationDelay }

    /// Whether this change must be kept at `now`, as it may still decide a waiting run's delay.
    package func isPending(at now: Instant) -> Bool {
        former.keepsDelay && now <= through + max(former.rules.jitter, newJitter)
    }
}

extension Job {
    /// The time up to which the job's past schedules (``eras``) may be incomplete, because only a
    /// limited number are kept; `nil` if that limit has not been reached.
    package var uncertainThrough: Instant? {
        guard eras.count >= JobSpec.eraLimit else { return nil }
        // An era that keeps its delays may have outlasted newer ones, so gaps may follow it.
        return (eras.first { !$0.keepsDelay } ?? eras[0]).until
    }

    /// The jitter edits that are still recorded in the job's eras, oldest first.
    package var jitterChanges: [JitterChange] {
        eras.indices.compactMap { index in
            let next = index + 1 < eras.count ? eras[index + 1].rules : spec.rules
            guard next.jitter != eras[index].rules.jitter else { return nil }
            return JitterChange(former: eras[index], newJitter: next.jitter)
        }
    }
}
