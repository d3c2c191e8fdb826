// Which jobs the code of an app still names, where each of its processes names only its own.

internal import Fields
internal import Vocabulary

/// The sets of job names that an app's processes have declared, one for each kind of process.
///
/// A declaration does not say which process it is from, so a kind is known by its names. A job is
/// dropped when no set has it any more.
struct DeclaredSets: Equatable {
    private struct Entry: Document, Equatable {
        var names: Set<String> = []
        var build = 0
        /// When a process last declared exactly these names.
        var seen = Instant.epoch

        static let blank = Self()

        static let table = FieldTable<Self>(
            [
                Field("names", \.names, sorted, help: "Those of its jobs."),
                Field("build", \.build, .anyInteger, help: "Which has declared it."),
                Field("seen", \.seen, .instant, help: "When that was last done."),
            ].map(\.alwaysWritten)
        )

        private static let sorted = Format.anyTexts.mapped({ Set($0) }, back: { $0.sorted() })
    }

    /// Workers declare every minute; after so long, one that is silent has missed two turns.
    static let patience = Duration.seconds(180)
    /// Times are kept no closer than this, so that many processes make no more writes than one.
    private static let precision = Duration.seconds(30)
    private static let entryLimit = 32

    private var entries: [Entry] = []
    /// The build that counts.
    private var build = 0
    /// Since when that build has declared without a break, and when it last did.
    private var since = Instant.epoch
    private(set) var heard = Instant.epoch
    /// By job; only those whose spec has lately changed within the build.
    private var contests: [String: SpecContest] = [:]

    private init() {}

    /// Reads what ``value`` wrote; `nil`: nothing was declared yet.
    init(_ value: Value?) { self.init(lenient: value ?? .null) }

    var value: Value { written }

    /// The jobs that some process still names.
    var names: Set<String> { Set(entries.flatMap(\.names)) }

    /// Takes in those of `known` that no set has: a node of release 0.2.0 keeps no sets.
    mutating func adopt(_ known: Set<String>, of build: Int, at now: Instant) {
        add(known.subtracting(names), of: build, at: now)
    }

    /// Notes that a process lives which declares `names`, although its build does not count.
    mutating func hearSuperseded(_ names: Set<String>, at now: Instant) {
        guard let index = entries.firstIndex(where: { $0.names == names }) else { return }
        entries[index].seen = Self.renewed(entries[index].seen, at: now)
    }

    /// Takes in a declaration of the build that counts, and forgets the sets that it has outdated.
    mutating func declare(_ names: Set<String>, of build: Int, at now: Instant) {
        // Silence says nothing of a time in which nobody was heard, as when all nodes were down.
        if build != self.build || heard.duration(to: now) >= Self.patience { since = now }
        let gap = heard.duration(to: now)
        for name in contests.keys { contests[name]?.resume(after: gap, at: now) }
        contests = contests.filter { build == self.build && !$1.isOver(at: now) }
        self.build = build
        heard = Self.renewed(heard, at: now)
        if let index = entries.firstIndex(where: { $0.names == names }) {
            entries[index].build = build
            entries[index].seen = Self.renewed(entries[index].seen, at: now)
        } else {
            if let index = predecessor(of: names) { entries.remove(at: index) }
            add(names, of: build, at: now)
        }
        let since = since
        entries.removeAll { entry in
            // An app that numbers no builds has no other sign of new code than silence.
            let isOutdated = entry.build != build || build == 0
            return isOutdated && max(since, entry.seen).duration(to: now) >= Self.patience
        }
    }

    /// Returns those `present` specs that stay, although the same build now declares `specs`.
    mutating func defend(
        _ present: [String: Value],
        against specs: [String: Value],
        at now: Instant
    ) -> [String: Value] {
        var kept: [String: Value] = [:]
        for (name, spec) in specs {
            guard let old = present[name], old != spec || contests[name] != nil else { continue }
            var contest = contests[name] ?? SpecContest(replacing: old, at: now)
            if !contest.admit(spec, over: old, at: now) { kept[name] = old }
            contests[name] = contest
        }
        return kept
    }

    /// The jobs that have been contested since `time` or longer.
    func contested(since time: Instant) -> Set<String> {
        Set(contests.filter { $1.since <= time }.keys)
    }

    /// The set of another build that has most names in common with `names`, if one alone has.
    private func predecessor(of names: Set<String>) -> Int? {
        let shared = entries.map { $0.names.intersection(names).count }
        guard let most = shared.max(), most > 0, shared.count(where: { $0 == most }) == 1,
            let index = shared.firstIndex(of: most), entries[index].build != build
        else { return nil }
        return index
    }

    private mutating func add(_ names: Set<String>, of build: Int, at now: Instant) {
        guard !names.isEmpty else { return }
        entries.append(Entry(names: names, build: build, seen: now))
        guard entries.count > Self.entryLimit else { return }
        // The two oldest become one, so that no job is dropped for want of room.
        let oldest = entries.removeFirst()
        entries[0].names.formUnion(oldest.names)
        entries[0].build = max(entries[0].build, oldest.build)
        entries[0].seen = max(entries[0].seen, oldest.seen)
    }

    static func renewed(_ time: Instant, at now: Instant) -> Instant {
        time <= now && time.duration(to: now) < precision ? time : now
    }
}

extension DeclaredSets: Document {
    static let blank = Self()

    /// As the ledger keeps it.
    static let table = FieldTable<Self>(
        [
            Field("sets", \.entries, sets, help: "One for each kind of process."),
            Field("build", \.build, .anyInteger, help: "The one that counts."),
            Field("since", \.since, .instant, help: "Since when it has declared."),
            Field("heard", \.heard, .instant, help: "When it last did."),
        ].map(\.alwaysWritten),
        [Field("contests", \.contests, byJob, help: "Jobs that are declared in several ways.")]
    )

    private static let byJob = Format<[String: SpecContest]>.map(
        of: .document(defaults: SpecContest.blank),
        count: .max
    )
    private static let sets = Format.list(of: .document(defaults: Entry.blank), count: .max)
}
