internal import Fields
internal import Vocabulary

/// The sets of job names that an app's processes have declared, one for each kind of process.
///
/// A process has a new name after each start, so a kind is recognized by its set of names. A job
/// is dropped when no set contains it any more.
struct DeclaredSets: Equatable {
    private struct Entry: Document, Equatable {
        var names: Set<String> = []
        var build = 0
        /// When a process last declared exactly these names.
        var seen = Instant.epoch

        static let blank = Self()

        static let table = FieldTable<Self>(
            [
                Field(stored: "names", \.names, sorted),
                Field(stored: "build", \.build, .anyInteger),
                Field(stored: "seen", \.seen, .instant),
            ].map(\.alwaysEncoded)
        )

        private static let sorted = Format.anyStrings.mapped({ Set($0) }, back: { $0.sorted() })
    }

    /// How long until a process counts as gone; each repeats its declaration once a minute.
    static let timeout = Duration.seconds(180)
    /// The resolution of stored times, so that many processes cause no more writes than one.
    private static let precision = Duration.seconds(30)
    private static let entryLimit = 32

    private var entries: [Entry] = []
    /// The build number of the app's code whose declarations are in effect.
    private var build = 0
    /// When that build's unbroken series of declarations began, and when it last declared.
    private var since = Instant.epoch
    private(set) var lastDeclared = Instant.epoch
    /// The conflicts by job, only for jobs whose spec recently changed within the build.
    private var conflicts: [String: SpecConflict] = [:]

    private init() {}

    /// Decodes what ``value`` encoded; `nil` means that nothing was declared yet.
    init(_ value: Value?) { self.init(lenient: value ?? .null) }

    var value: Value { encoded }

    /// The jobs that some process still declares.
    var names: Set<String> { Set(entries.flatMap(\.names)) }

    /// Adds the `known` jobs that are in no set, since nodes of release 0.2.0 store no sets.
    mutating func adopt(_ known: Set<String>, of build: Int, at now: Instant) {
        add(known.subtracting(names), of: build, at: now)
    }

    /// Records that a process which declares `names` is alive, although its build is superseded.
    mutating func recordSuperseded(_ names: Set<String>, at now: Instant) {
        guard let index = entries.firstIndex(where: { $0.names == names }) else { return }
        entries[index].seen = Self.renewed(entries[index].seen, at: now)
    }

    /// Records a declaration from the current build, and drops the sets that it makes obsolete.
    mutating func declare(_ names: Set<String>, of build: Int, at now: Instant) {
        // Restart the timeout for a new build, or if nothing arrived, as when all nodes were down.
        if build != self.build || lastDeclared.duration(to: now) >= Self.timeout { since = now }
        let gap = lastDeclared.duration(to: now)
        for name in conflicts.keys { conflicts[name]?.resume(after: gap, at: now) }
        conflicts = conflicts.filter { build == self.build && !$1.isOver(at: now) }
        self.build = build
        lastDeclared = Self.renewed(lastDeclared, at: now)
        if let index = entries.firstIndex(where: { $0.names == names }) {
            entries[index].build = build
            entries[index].seen = Self.renewed(entries[index].seen, at: now)
        } else {
            if let index = predecessor(of: names) { entries.remove(at: index) }
            add(names, of: build, at: now)
        }
        let since = since
        entries.removeAll { entry in
            // Sets of the current build never time out, unless the app has no build numbers (0).
            let isOutdated = entry.build != build || build == 0
            return isOutdated && max(since, entry.seen).duration(to: now) >= Self.timeout
        }
    }

    /// Records conflicts among processes of one build, and returns the specs that must not change.
    ///
    /// `present` has the specs in force and `specs` the ones just declared, by job name. While
    /// processes disagree about a job, its present spec is kept so that it does not alternate.
    mutating func specsToKeep(
        _ present: [String: Value],
        against specs: [String: Value],
        at now: Instant
    ) -> [String: Value] {
        var kept: [String: Value] = [:]
        for (name, spec) in specs {
            guard let old = present[name], old != spec || conflicts[name] != nil else { continue }
            var conflict = conflicts[name] ?? SpecConflict(replacing: old, at: now)
            if !conflict.admit(spec, over: old, at: now) { kept[name] = old }
            conflicts[name] = conflict
        }
        return kept
    }

    mutating func rename(_ renames: JobRenames) {
        for index in entries.indices {
            entries[index].names = Set(entries[index].names.map { renames[$0] })
        }
    }

    /// The jobs whose processes have declared conflicting specs since `time` or earlier.
    func contested(since time: Instant) -> Set<String> {
        Set(conflicts.filter { $1.since <= time }.keys)
    }

    /// The index of the set that this kind of process declared in an earlier deployment.
    ///
    /// That is the one set that shares the most names with `names`, if it is from another build.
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
        // Merge the two oldest sets, so that the limit drops no job.
        let oldest = entries.removeFirst()
        entries[0].names.formUnion(oldest.names)
        entries[0].build = max(entries[0].build, oldest.build)
        entries[0].seen = max(entries[0].seen, oldest.seen)
    }

    /// Returns `now`, or `time` if that is recent enough to save a write.
    static func renewed(_ time: Instant, at now: Instant) -> Instant {
        time <= now && time.duration(to: now) < precision ? time : now
    }
}

extension DeclaredSets: Document {
    static let blank = Self()

    static let table = FieldTable<Self>(
        [
            Field(stored: "sets", \.entries, sets),
            Field(stored: "build", \.build, .anyInteger),
            Field(stored: "since", \.since, .instant),
            Field(stored: "heard", \.lastDeclared, .instant),
        ].map(\.alwaysEncoded),
        [Field(stored: "contests", \.conflicts, .map(of: conflict, count: .max))]
    )

    private static let conflict = Format<SpecConflict>.document(defaults: SpecConflict.blank)
    private static let sets = Format.list(of: .document(defaults: Entry.blank), count: .max)
}
