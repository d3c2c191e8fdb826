// Compiled schedules, shared by all jobs with the same text.

internal import CronEval
internal import Vocabulary

/// A cache that compiles each schedule once and frees it with its last reference.
///
/// An expression with `H` is one entry, whose schedules are compiled on first use. Jobs that hash
/// to the same `H` values share one. Jitter is applied at each lookup.
struct ScheduleLibrary: Sendable {
    typealias Index = Int

    private struct Key: Hashable {
        let text: String
        let zone: String
        let clockChanges: ClockChangePolicy
        let jitter: Duration
        let jitterChanges: [JitterChange]
        let bounds: ScheduleBounds
        /// The versions of the calendars in use; `nil` if there are none.
        let calendar: RuleKey?

        var hasJitter: Bool { jitter > .zero || !jitterChanges.isEmpty }
    }

    /// A schedule with its last result cached, for other jobs that ask about the same time.
    private struct Compiled {
        let schedule: Schedule
        private var from = Instant.endOfTime
        private var next: Instant?

        init(_ schedule: Schedule) {
            self.schedule = schedule
        }

        mutating func next(after instant: Instant) -> Instant? {
            if from <= instant, next.map({ instant < $0 }) ?? true { return next }
            from = instant
            next = schedule.next(after: instant)
            return next
        }
    }

    private struct Cache {
        let key: Key
        let rule: CalendarRule?
        /// The `H` fields that vary by job; `nil` if all jobs share one compiled schedule.
        let dials: HashTerms?
        /// The index in `compiled` for each combination of `H` values, or -1.
        ///
        /// Empty if there are too many combinations to cache.
        var places: [Int32] = []
        var compiled: [Compiled] = []
        var users = 1

        /// The index of a job's schedule in `compiled`; `nil` if it is not cached.
        func place(for seed: JobSeed) -> Int? {
            guard let dials else { return 0 }
            guard !places.isEmpty else { return nil }
            let place = places[Int(dials.variant(after: seed.hash))]
            return place < 0 ? nil : Int(place)
        }

        mutating func keep(_ schedule: Schedule, for seed: JobSeed) -> Int? {
            guard let dials, !places.isEmpty else { return nil }
            places[Int(dials.variant(after: seed.hash))] = Int32(compiled.count)
            compiled.append(Compiled(schedule))
            return compiled.count - 1
        }
    }

    /// Identifies a calendar rule by its calendars' versions and how they are applied.
    struct RuleKey: Hashable {
        struct State: Hashable {
            let digest: Digest
            let place: Int
        }

        let states: [State]
        let hasOnly: Bool
        let shift: CalendarShift?
    }

    private struct RuleCache {
        let rule: CalendarRule
        /// The number of schedules that use the rule.
        var users: Int
    }

    /// Expressions with more combinations of `H` values than this are compiled at every lookup.
    private static let settingLimit: UInt64 = 16_384

    let zones: ZoneCatalog
    private var indexes: [Key: Index] = [:]
    private var caches: [Cache?] = []
    /// Calendar rules, shared between schedules because they are large and few.
    private var ruleShelves: [RuleKey: RuleCache] = [:]
    private var vacant: [Index] = []

    init(zones: ZoneCatalog) {
        self.zones = zones
    }

    /// Recompiles all schedules with the current time zones, keeping those that no longer compile.
    mutating func renew() {
        for index in caches.indices {
            guard var cache = caches[index],
                let schedule = ifValid({ try compile(cache.key, cache.rule, seed: "") })
            else { continue }
            cache.places = Array(repeating: -1, count: cache.places.count)
            cache.compiled = cache.dials == nil ? [Compiled(schedule)] : []
            caches[index] = cache
        }
    }

    /// How many schedules are compiled, or will be when they are asked for.
    var count: Int {
        caches.reduce(0) { $0 + ($1.map { max(1, $0.compiled.count) } ?? 0) }
    }

    /// The number of cached calendar rules.
    var ruleCount: Int { ruleShelves.count }

    /// Retains a schedule, compiling it on first use.
    ///
    /// Balance each call with ``release(_:)``.
    mutating func acquire(
        _ text: String,
        zone: String,
        rules: ScheduleRules = .standard,
        jitterChanges: [JitterChange] = [],
        calendar: (key: RuleKey, rule: () -> CalendarRule)? = nil
    ) throws(ScheduleError) -> Index {
        let key = Key(
            text: text,
            zone: zone,
            clockChanges: rules.clockChanges,
            jitter: rules.jitter,
            jitterChanges: jitterChanges,
            bounds: rules.bounds,
            calendar: calendar?.key
        )
        if let index = indexes[key] {
            caches[index]?.users += 1
            return index
        }
        let rule = calendar.map { ruleShelves[$0.key]?.rule ?? $0.rule() }
        // Whether a schedule parses does not depend on the seed.
        let schedule = try compile(key, rule, seed: "")
        var cache = Cache(key: key, rule: rule, dials: try HashTerms(of: text))
        if let count = cache.dials?.count, count <= Self.settingLimit {
            cache.places = Array(repeating: -1, count: Int(count))
        } else if cache.dials == nil {
            cache.compiled = [Compiled(schedule)]
        }
        if let use = key.calendar, let rule {
            ruleShelves[use, default: RuleCache(rule: rule, users: 0)].users += 1
        }
        let index = vacant.popLast() ?? caches.count
        if index == caches.count { caches.append(cache) } else { caches[index] = cache }
        indexes[key] = index
        return index
    }

    private func compile(
        _ key: Key,
        _ rule: CalendarRule?,
        seed: String
    ) throws(ScheduleError) -> Schedule {
        try Schedule(
            parsing: key.text,
            zone: key.zone,
            in: zones,
            seed: seed,
            clockChanges: key.clockChanges,
            calendar: rule
        ).within(key.bounds)
    }

    mutating func release(_ index: Index) {
        caches[index]?.users -= 1
        guard let cache = caches[index], cache.users <= 0 else { return }
        caches[index] = nil
        indexes[cache.key] = nil
        vacant.append(index)
        if let use = cache.key.calendar { releaseRule(use) }
    }

    private mutating func releaseRule(_ key: RuleKey) {
        guard var cache = ruleShelves[key] else { return }
        cache.users -= 1
        ruleShelves[key] = cache.users > 0 ? cache : nil
    }

    // MARK: Asking

    /// The schedule for the job with `seed`; `nil` if the entry has been freed.
    func schedule(_ index: Index, for seed: JobSeed) -> Schedule? {
        guard let cache = caches[index] else { return nil }
        let schedule =
            cache.place(for: seed).map { cache.compiled[$0].schedule }
            ?? ifValid { try compile(cache.key, cache.rule, seed: seed.text) }
        guard cache.key.hasJitter else { return schedule }
        return schedule?.delayed(upTo: cache.key.jitter, seed: seed.text)
            .following(cache.key.jitterChanges, seed: seed.text, in: zones)
    }

    /// When the job with `seed` is next due after `instant`.
    ///
    /// - Complexity: A few nanoseconds for a cached result, and about 50 more with `H`. Otherwise a
    ///   search, plus a compilation of about 1 µs for jitter or new `H` values.
    mutating func next(
        _ index: Index,
        for seed: JobSeed,
        after instant: Instant
    ) -> Instant? {
        if caches[index]?.key.hasJitter == false {
            if caches[index]?.dials == nil {
                return caches[index]?.compiled[0].next(after: instant)
            }
            if let place = place(index, for: seed) {
                return caches[index]?.compiled[place].next(after: instant)
            }
            return schedule(index, for: seed)?.next(after: instant)
        }
        return schedule(index, for: seed)?.next(after: instant)
    }

    /// How the fires of a schedule depend on the job.
    enum Spreading {
        case none, hash, other
    }

    func spreading(of index: Index) -> Spreading {
        guard let cache = caches[index], !cache.key.hasJitter else { return .other }
        if cache.dials == nil { return .none }
        return cache.places.isEmpty ? .other : .hash
    }

    /// Maps a seed's `hash` to a number below ``settings(of:)``, for ``Spreading/hash``.
    ///
    /// Jobs with the same number are always due at the same time.
    func setting(_ index: Index, for hash: StableHash) -> Int {
        caches[index]?.dials.map { Int($0.variant(after: hash)) } ?? 0
    }

    func settings(of index: Index) -> Int { caches[index]?.places.count ?? 0 }

    /// The cache index of a job's schedule, compiled if necessary; `nil` if it is not cacheable.
    private mutating func place(_ index: Index, for seed: JobSeed) -> Int? {
        if let place = caches[index]?.place(for: seed) { return place }
        guard let cache = caches[index], !cache.places.isEmpty,
            let schedule = ifValid({ try compile(cache.key, cache.rule, seed: seed.text) })
        else { return nil }
        return caches[index]?.keep(schedule, for: seed)
    }
}
