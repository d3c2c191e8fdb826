// A schedule: when a job is due.

package import Vocabulary

/// A set of instants, described by a text such as `0 3 * * *`, `@every 5m` or `@at 1893456000`.
///
/// It is a pure function of its text, zone, seed, anchor and rules, and of the time zone database:
/// no clock, no state. All instants lie between 1970 in UTC and the end of 2199 in the schedule's
/// zone; jitter moves the last ones a little beyond.
package struct Schedule: Equatable, Sendable {
    /// The original text, including whitespace.
    package private(set) var text: String
    /// The schedule's time zone, taken from the `CRON_TZ=` prefix if there is one.
    package let zoneName: String
    private(set) var timing: Timing
    let clock: WallClock
    /// Declared here because it fits into the padding after `clock`.
    private var warningSet: WarningSet
    /// The calendar, bounds, jitter and list members, or `nil` if the schedule has none.
    private(set) var restriction: Shared<Restriction>?
}

extension Schedule {
    /// Parses `text`; the whole dialect is in `docs/reference/details/schedules.md`.
    ///
    /// - Parameters:
    ///   - text: At most 1,024 bytes, of any content.
    ///   - zone: A name from the time zone database. A `CRON_TZ=` prefix overrides it.
    ///   - zones: The zone catalog. It is borrowed, since retaining it costs as much as two fields.
    ///   - seed: The job's uid, which seeds `H` and jitter. Without a seed, both are rejected.
    ///   - anchor: An instant at which `@every` fires.
    ///   - clockChanges: How to treat wall-clock times that are skipped or repeated.
    ///   - calendar: The days on which the schedule may fire.
    ///   - jitter: The upper bound of a delay derived from the seed, capped at a day.
    /// - Throws: The leftmost error.
    /// - Complexity: O(bytes), plus one file read the first time that a zone is used.
    package init(
        parsing text: String,
        zone: String = "UTC",
        in zones: borrowing ZoneCatalog,
        seed: String? = nil,
        anchor: Instant = .epoch,
        clockChanges: ClockChangePolicy = .standard,
        calendar: CalendarRule? = nil,
        jitter: Duration? = nil
    ) throws(ScheduleError) {
        // The fast path, for a plain expression without calendar or jitter, follows this guard.
        guard calendar == nil, jitter == nil || jitter == .zero,
            let rules = zones.rules(named: zone), let plain = PlainReader.read(text)
        else {
            let texts = Self.alternatives(in: text)
            if texts.count > 1 {
                var all: [Self] = []
                for text in texts {
                    all.append(
                        try Self(
                            parsing: text,
                            zone: zone,
                            in: zones,
                            seed: seed,
                            anchor: anchor,
                            clockChanges: clockChanges,
                            calendar: calendar
                        )
                    )
                }
                let delay = try Spread.delay(upTo: jitter ?? .zero, seed: seed)
                self = Self(text, anyOf: all, delay: delay)
                return
            }
            self = try Self.parseFully(
                text: text,
                zone: zone,
                zones: zones,
                seed: seed,
                anchor: anchor,
                clockChanges: clockChanges,
                calendar: calendar,
                jitter: jitter ?? .zero
            )
            return
        }
        self.init(
            text: text,
            zoneName: zone,
            timing: .fields(plain.pattern),
            clock: WallClock(consume rules, clockChanges, isInterval: plain.isInterval),
            warningSet: plain.warnings
        )
    }

    /// The slow path, for anything but a plain expression in a known zone.
    ///
    /// It is a separate function so that the fast path can build its result in place.
    @inline(never)
    private static func parseFully(
        text: String,
        zone: String,
        zones: borrowing ZoneCatalog,
        seed: String?,
        anchor: Instant,
        clockChanges: ClockChangePolicy,
        calendar: CalendarRule?,
        jitter: Duration
    ) throws(ScheduleError) -> Self {
        let warnings: WarningSet
        let (zoneName, timing, clock): (String, Timing, WallClock)
        if let plain = PlainReader.read(text) {
            zoneName = zone
            timing = .fields(plain.pattern)
            clock = WallClock(try zones.required(zone, at: nil), clockChanges, for: timing)
            warnings = plain.warnings
        } else {
            var reader = try ScheduleReader(text: text, seed: seed, anchor: anchor)
            let prefix = reader.readZonePrefix()
            zoneName = prefix?.name ?? zone
            let rules = try zones.required(zoneName, at: prefix?.range)
            timing = try reader.readBody(in: rules)
            clock = WallClock(rules, clockChanges, for: timing)
            warnings = reader.warnings
        }
        var schedule = Self(
            text: text,
            zoneName: zoneName,
            timing: timing,
            clock: clock,
            warningSet: warnings
        )
        guard calendar != nil || jitter > .zero else { return schedule }
        let delay = try Spread.delay(upTo: jitter, seed: seed)
        // `@every` has no day to shift.
        if case .every = timing, calendar?.shift != nil { throw .shiftedGrid }
        if calendar?.allowsNoDay(of: schedule) == true { schedule.warningSet.insert(.neverFires) }
        let blackouts = ExcludedPeriods(calendar?.blackouts ?? [], in: clock.zone)
        let restriction = Restriction(calendar: calendar, blackouts: blackouts, delay: delay)
        schedule.restriction = Shared(restriction)
        return schedule
    }

    /// Creates the union of the schedules `all`, with the zone and calendar of the first.
    private init(_ text: String, anyOf all: [Self], delay: Duration) {
        self = all[0]
        self.text = text
        for other in all { warningSet.formUnion(other.warningSet) }
        if !all.allSatisfy(\.neverFires) { warningSet.remove(.neverFires) }
        let calendar = restriction?.value.calendar
        restriction = Shared(Restriction(calendar: calendar, delay: delay, alternatives: all))
    }

    /// Warnings about valid but possibly surprising parts of the schedule.
    package var warnings: [ScheduleWarning] { warningSet.all }

    /// Whether no date matches, as with `0 0 30 2 *`, so that there are no fire times at all.
    package var neverFires: Bool { warningSet.contains(.neverFires) }

    /// The first fire strictly after `instant`, or `nil` if there is none until the end of 2199.
    ///
    /// Schedules whose second, minute or hour field begins with `*` never fire at times that a
    /// clock change skips, and fire twice at repeated ones. All others fire once for every wall
    /// time: a repeated one at its first occurrence, and a skipped one in the first minute after
    /// the gap. A ``ClockChangePolicy`` may say otherwise.
    ///
    /// - Complexity: About 50 ns; no allocation. One more search for every blackout on the way.
    /// - SeeAlso: `cron(8)`, "Daylight Saving Time and other time changes".
    package func next(after instant: Instant) -> Instant? {
        guard !neverFires else { return nil }
        guard let restriction else { return timing.next(after: instant, by: clock) }
        guard restriction.value.periods.isEmpty else { return nextInPeriods(after: instant) }
        return restriction.value.next(after: instant, of: self)
    }

    /// The last fire strictly before `instant`, or `nil` if there is none since 1970.
    ///
    /// This finds the same fire times as ``next(after:)``, at the same cost.
    package func previous(before instant: Instant) -> Instant? {
        guard !neverFires else { return nil }
        guard let restriction else { return timing.previous(before: instant, by: clock) }
        guard restriction.value.periods.isEmpty else { return previousInPeriods(before: instant) }
        return restriction.value.previous(before: instant, of: self)
    }

    /// Counts the fire times in `range` without enumerating them.
    ///
    /// - Complexity: O(months and offset changes in `range`): about 50 µs for a century.
    package func count(in range: Range<Instant>) -> Int {
        guard !neverFires else { return 0 }
        guard let restriction else { return timing.count(in: range, by: clock) }
        guard restriction.value.periods.isEmpty else { return countInPeriods(range) }
        return restriction.value.count(in: range, of: self)
    }

    /// Returns the schedule with jitter, as in
    /// ``init(parsing:zone:in:seed:anchor:clockChanges:calendar:jitter:)``.
    ///
    /// - Precondition: The schedule has no jitter yet.
    package func delayed(upTo jitter: Duration, seed: String) -> Self {
        precondition(delay == .zero, "the schedule already has a jitter delay of \(delay)")
        let delay = Spread.delay(upTo: jitter, of: seed)
        return delay > .zero ? delayed(by: delay) : self
    }

    /// Returns the schedule restricted to fire times within `bounds`.
    package func within(_ bounds: ScheduleBounds) -> Self {
        guard !bounds.isUnbounded else { return self }
        return anchored(by: bounds).restricted { $0.setBounds(bounds, in: clock.zone) }
    }

    /// Returns the schedule with intervals counted from the first day, if `bounds` requests that.
    package func anchored(by bounds: ScheduleBounds) -> Self {
        guard bounds.anchor == .firstDay, let first = bounds.first else { return self }
        guard alternatives.isEmpty else {
            return Self(text, anyOf: alternatives.map { $0.anchored(by: bounds) }, delay: delay)
        }
        let start = Instant(unixSeconds: first.seconds(in: clock.zone).lowerBound)
        return modified(self) { $0.timing = timing.anchored(at: start, in: clock.zone) }
    }

    package var withoutLastDay: Self {
        guard var bounds = restriction?.value.bounds, bounds.last != nil else { return self }
        bounds.last = nil
        return restricted { $0.setBounds(bounds, in: clock.zone) }
    }

    func delayed(by delay: Duration, periods: [DelayPeriod] = []) -> Self {
        restricted { ($0.delay, $0.periods) = (delay, periods) }
    }

    private func restricted(_ change: (inout Restriction) -> Void) -> Self {
        let changed = modified(restriction?.value ?? Restriction(), change)
        return modified(self) { $0.restriction = Shared(changed) }
    }

    /// The delay that the current jitter adds to each scheduled time.
    package var delay: Duration { restriction?.value.delay ?? .zero }
}

extension ZoneCatalog {
    /// Looks up a zone or throws; `range` locates `name` in the schedule's text, if it is there.
    fileprivate func required(
        _ name: String,
        at range: Range<Int>?
    ) throws(ScheduleError) -> TimeZoneRules {
        guard let rules = rules(named: name) else { throw .unknownTimeZone(name, at: range) }
        return rules
    }
}
