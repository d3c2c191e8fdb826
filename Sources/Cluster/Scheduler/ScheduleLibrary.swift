internal import CronEval
internal import Vocabulary

/// A cache that compiles each schedule once for all jobs, and frees it with its last reference.
///
/// `H` in a cron field stands for a value hashed from the job's seed. Such an expression is one
/// entry, compiled on first use for each set of values. Jitter is applied at each lookup.
struct ScheduleLibrary: Sendable {
    typealias Index = Int
    typealias KeyedRule = (key: RuleKey, rule: () -> CalendarRule)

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
        /// The time that was last searched from, which gave `next`.
        var from = Instant.endOfTime
        var next: Instant?

        mutating func next(after instant: Instant) -> Instant? {
            // The cached result holds from `from` until `next`, or forever if there is no `next`.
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
        let hashFields: HashTerms?
        /// The index in `compiled` for each combination of `H` values, or -1.
        ///
        /// Empty if there are too many combinations to cache.
        var positions: [Int32] = []
        var compiled: [Compiled] = []
        var referenceCount = 1

        /// The index of a job's schedule in `compiled`; `nil` if it is not cached.
        func position(for seed: JobSeed) -> Int? {
            guard let hashFields else { return 0 }
            guard !positions.isEmpty else { return nil }
            let position = positions[Int(hashFields.variant(after: seed.hash))]
            return position < 0 ? nil : Int(position)
        }

        mutating func store(_ schedule: Schedule, for seed: JobSeed) -> Int? {
            guard let hashFields, !positions.isEmpty else { return nil }
            positions[Int(hashFields.variant(after: seed.hash))] = Int32(compiled.count)
            compiled.append(Compiled(schedule: schedule))
            return compiled.count - 1
        }
    }

    /// Identifies a calendar rule by its calendars' versions and how they are applied.
    struct RuleKey: Hashable {
        let digests: [Digest]
        let versions: [Int]
        /// Whether the job restricts its runs to the days of a calendar, with `only`.
        let hasOnly: Bool
        let shift: CalendarShift?
    }

    /// Expressions with more combinations of `H` values than this are compiled at every lookup.
    private static let variantLimit: UInt64 = 16_384

    let zones: ZoneCatalog
    private var indexes: [Key: Index] = [:]
    private var caches: [Cache?] = []
    /// Calendar rules, shared between schedules because they are large and few.
    private var ruleCaches: [RuleKey: (rule: CalendarRule, referenceCount: Int)] = [:]
    private var vacant: [Index] = []  // The freed positions in `caches`, for reuse.

    init(zones: ZoneCatalog) {
        self.zones = zones
    }

    /// Recompiles all schedules with the current time zones; one that fails keeps its old form.
    mutating func recompileAll() {
        for index in caches.indices {
            guard var cache = caches[index],
                let schedule = ifValid({ try compile(cache.key, cache.rule, seed: "") })
            else { continue }
            cache.positions = Array(repeating: -1, count: cache.positions.count)
            cache.compiled = cache.hashFields == nil ? [Compiled(schedule: schedule)] : []
            caches[index] = cache
        }
    }

    /// The number of compiled schedules; an entry that has none yet counts as one.
    var count: Int {
        caches.reduce(0) { $0 + ($1.map { max(1, $0.compiled.count) } ?? 0) }
    }

    var ruleCount: Int { ruleCaches.count }

    /// Retains a schedule, compiling it on first use.
    ///
    /// Balance each call with ``release(_:)``.
    mutating func acquire(
        _ text: String,
        zone: String,
        rules: ScheduleRules = .standard,
        jitterChanges: [JitterChange] = [],
        calendar: KeyedRule? = nil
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
            caches[index]?.referenceCount += 1
            return index
        }
        let rule = calendar.map { ruleCaches[$0.key]?.rule ?? $0.rule() }
        // Whether a schedule parses does not depend on the seed.
        let schedule = try compile(key, rule, seed: "")
        var cache = Cache(key: key, rule: rule, hashFields: try HashTerms(of: text))
        if let count = cache.hashFields?.count, count <= Self.variantLimit {
            cache.positions = Array(repeating: -1, count: Int(count))
        } else if cache.hashFields == nil {
            cache.compiled = [Compiled(schedule: schedule)]
        }
        if let use = key.calendar, let rule {
            ruleCaches[use, default: (rule, 0)].referenceCount += 1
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
        caches[index]?.referenceCount -= 1
        guard let cache = caches[index], cache.referenceCount <= 0 else { return }
        caches[index] = nil
        indexes[cache.key] = nil
        vacant.append(index)
        guard let use = cache.key.calendar else { return }
        ruleCaches[use]?.referenceCount -= 1
        if ruleCaches[use]?.referenceCount == 0 { ruleCaches[use] = nil }
    }

    // MARK: Queries

    /// The schedule for the job with `seed`; `nil` if the entry has been freed.
    func schedule(_ index: Index, for seed: JobSeed) -> Schedule? {
        guard let cache = caches[index] else { return nil }
        let schedule =
            cache.position(for: seed).map { cache.compiled[$0].schedule }
            ?? ifValid { try compile(cache.key, cache.rule, seed: seed.text) }
        guard cache.key.hasJitter else { return schedule }
        return schedule?.delayed(upTo: cache.key.jitter, seed: seed.text)
            .following(cache.key.jitterChanges, seed: seed.text, in: zones)
    }

    /// When the job with `seed` is next due after `instant`.
    ///
    /// - Complexity: A few nanoseconds for a cached result, and about 50 more with `H`. Otherwise a
    ///   search, plus a compilation of about 1 µs for jitter or new `H` values.
    mutating func next(_ index: Index, for seed: JobSeed, after instant: Instant) -> Instant? {
        if caches[index]?.key.hasJitter == false {
            if caches[index]?.hashFields == nil {
                return caches[index]?.compiled[0].next(after: instant)
            }
            if let position = position(index, for: seed) {
                return caches[index]?.compiled[position].next(after: instant)
            }
        }
        return schedule(index, for: seed)?.next(after: instant)
    }

    /// How due times vary by job: not at all, only by cached `H` values, or in other ways.
    enum Spreading {
        case none, hash, other
    }

    func spreading(of index: Index) -> Spreading {
        guard let cache = caches[index], !cache.key.hasJitter else { return .other }
        if cache.hashFields == nil { return .none }
        return cache.positions.isEmpty ? .other : .hash
    }

    /// Maps a seed's `hash` to a number below ``variantCount(of:)``, for ``Spreading/hash``.
    ///
    /// Jobs with the same number are always due at the same time.
    func variant(_ index: Index, for hash: StableHash) -> Int {
        caches[index]?.hashFields.map { Int($0.variant(after: hash)) } ?? 0
    }

    func variantCount(of index: Index) -> Int { caches[index]?.positions.count ?? 0 }

    /// The cache index of a job's schedule, compiled if necessary; `nil` if it is not cacheable.
    private mutating func position(_ index: Index, for seed: JobSeed) -> Int? {
        if let position = caches[index]?.position(for: seed) { return position }
        guard let cache = caches[index], !cache.positions.isEmpty,
            let schedule = ifValid({ try compile(cache.key, cache.rule, seed: seed.text) })
        else { return nil }
        return caches[index]?.store(schedule, for: seed)
    }
}
