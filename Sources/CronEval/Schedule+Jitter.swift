// Fire times (scheduled time plus jitter delay) of a schedule whose jitter has been edited.
//
// Jitter delays every run of a job by one fixed amount, which is derived from the job's uid. A time
// keeps the delay that it had before an edit, so the edits divide time into periods.

package import Vocabulary

/// The scheduled times in `(after, through]`, which all have the same delay.
struct DelayPeriod: Equatable, Sendable {
    /// Sentinels outside all fire times, but far enough from the integer limits to avoid overflow.
    fileprivate static let earliest = Instant(unixSeconds: -1_000_000)
    fileprivate static let latest = Instant(unixMilliseconds: Grid.last * 2)

    var after = earliest
    var through = latest
    let delay: Duration
    /// If set, restricts the period to times that this schedule also matches.
    var filter: Schedule?

    /// The scheduled time of `fire`, which is `fire` without the delay.
    fileprivate func time(of fire: Instant) -> Instant {
        min(max(fire, Self.earliest), Self.latest) - delay
    }

    fileprivate func contains(_ time: Instant) -> Bool { after < time && time <= through }

    /// The period's first time after `start` that `times` (without jitter) and any `filter` share.
    fileprivate func first(after start: Instant, of times: Schedule) -> Instant? {
        var start = max(start, after)
        while start < through, let time = times.next(after: start), time <= through {
            guard let filter, !filter.fires(at: time) else { return time }
            start = filter.next(after: time)?.advanced(by: .milliseconds(-1)) ?? through
        }
        return nil
    }

    /// The period's last time at or before `end` that `times` and any `filter` share.
    fileprivate func last(through end: Instant, of times: Schedule) -> Instant? {
        var end = min(end, through)
        while end > after, let time = times.previous(before: end + .milliseconds(1)),
            time > after
        {
            guard let filter, !filter.fires(at: time) else { return time }
            end = filter.previous(before: time) ?? after
        }
        return nil
    }

    /// How many of the period's scheduled times fall in `fires` once they are delayed.
    fileprivate func count(in fires: Range<Instant>, of times: Schedule) -> Int {
        let own = (after + .milliseconds(1))..<(through + .milliseconds(1))
        let range = (time(of: fires.lowerBound)..<time(of: fires.upperBound)).clamped(to: own)
        guard let filter else { return times.count(in: range) }
        return times.fires(in: range).count(where: { filter.fires(at: $0) })
    }
}

extension Schedule {
    /// Returns the schedule with each time delayed according to the jitter history in `changes`.
    ///
    /// `seed` is the job's uid.
    package func following(_ changes: [JitterChange], seed: String, in zones: ZoneCatalog) -> Self {
        guard let newest = changes.last else { return self }
        var periods: [DelayPeriod] = []
        var start = DelayPeriod.earliest
        var earlier: [(delay: Duration, through: Instant)] = []
        func appendPeriod(through end: Instant, _ delay: Duration, filter: Schedule?) {
            guard end > start else { return }
            periods.append(DelayPeriod(after: start, through: end, delay: delay, filter: filter))
            start = end
        }
        func add(through end: Instant, _ delay: Duration, filter: Schedule? = nil) {
            // Delays that differ by whole seconds could give two scheduled times one fire time. So
            // until an earlier, longer delay has no fire times left, this one gets `extra` added.
            let colliding = earlier.filter { ($0.delay - delay).milliseconds.isMultiple(of: 1_000) }
            let collisionsEnd = colliding.map { $0.through + ($0.delay - delay) }.max() ?? start
            let extra = 1 + (earlier.last?.through.unixMilliseconds ?? 0) % 997  // 1 to 997 ms
            let distinctDelay: Duration = delay + .milliseconds(extra)
            appendPeriod(through: min(collisionsEnd, end), distinctDelay, filter: filter)
            appendPeriod(through: end, delay, filter: filter)
        }
        for change in changes {
            let era = change.former
            let delay = Spread.delay(upTo: era.rules.jitter, of: seed)
            guard era.keepsDelay else {
                // Edits by releases up to 0.3.0 took effect by fire time, not by scheduled time.
                add(through: era.until - delay, delay)
                start = era.until - Spread.delay(upTo: change.newJitter, of: seed)
                continue
            }
            if era.schedule != text || era.timeZone != zoneName {
                // The edit also changed the schedule, so delay only times that the old one had too.
                add(through: era.until - delay, delay)
                if let former = schedule(of: era, seed: seed, in: zones) {
                    add(through: era.until, delay, filter: former)
                }
                start = max(start, era.until)
            }
            add(through: change.through, delay)
            earlier.append((delay, change.through))
        }
        let present = Spread.delay(upTo: newest.newJitter, of: seed)
        add(through: DelayPeriod.latest, present)
        return delayed(by: present, periods: periods)
    }

    /// The job's schedule in `era`, a past period of its edit history; `nil` if none or invalid.
    private func schedule(of era: Era, seed: String, in zones: ZoneCatalog) -> Self? {
        guard let text = era.schedule else { return nil }
        return ifValid {
            try Self(
                parsing: text,
                zone: era.timeZone,
                in: zones,
                seed: seed,
                clockChanges: era.rules.clockChanges,
                calendar: restriction?.value.calendar
            ).anchored(by: era.rules.bounds)
        }
    }

    /// The delay between `fire` and its scheduled time.
    package func delay(at fire: Instant) -> Duration {
        let possible = periods.filter { $0.contains($0.time(of: fire)) }
        // If periods overlap, a later one applies only if the schedule has the time that it gives.
        let matching = possible.dropFirst().first { withoutJitter.fires(at: $0.time(of: fire)) }
        return (matching ?? possible.first)?.delay ?? delay
    }

    /// The fire time of the latest-scheduled run whose scheduled time is at or before `limit` and
    /// whose fire time is at or before `end`.
    package func newest(through end: Instant, scheduledBy limit: Instant) -> Instant? {
        lastFires(through: end, scheduledBy: limit).last
    }

    /// The delay periods, oldest first; one covers all time if the jitter was never edited.
    private var periods: [DelayPeriod] {
        restriction?.value.periods.nonEmpty ?? [DelayPeriod(delay: delay)]
    }

    private var withoutJitter: Self { delayed(by: .zero) }

    /// The first fire time after `instant`.
    ///
    /// After jitter is shortened, the fire times of two periods may interleave, so all are checked.
    func nextInPeriods(after instant: Instant) -> Instant? {
        let times = withoutJitter
        return periods.compactMap { period in
            period.first(after: period.time(of: instant), of: times)?.advanced(by: period.delay)
        }.min()
    }

    func previousInPeriods(before instant: Instant) -> Instant? {
        let end = max(instant, DelayPeriod.earliest) - .milliseconds(1)
        return lastFires(through: end, scheduledBy: .endOfTime).max()
    }

    func countInPeriods(_ range: Range<Instant>) -> Int {
        let times = withoutJitter
        return periods.reduce(0) { $0 + $1.count(in: range, of: times) }
    }

    /// Each period's last fire time up to `end` whose scheduled time is not after `limit`.
    private func lastFires(through end: Instant, scheduledBy limit: Instant) -> [Instant] {
        let times = withoutJitter
        return periods.compactMap { period in
            period.last(through: min(limit, period.time(of: end)), of: times)?
                .advanced(by: period.delay)
        }
    }
}
