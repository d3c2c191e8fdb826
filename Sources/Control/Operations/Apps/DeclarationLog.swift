internal import API
internal import Documents
internal import Fields
internal import Vocabulary

/// The recent declarations of one app, and whose definition of each job is in force; pure.
///
/// A process owns a job if its declaration has the job as `applied`. While an owner is alive,
/// another definition from the same build (code version) is not applied, and is `contested`. A
/// sender is "unlisted" if it gave no name, or if its record had no room for more names.
struct DeclarationLog: Equatable {
    /// The most processes named for one declaration; each causes at most two writes a minute.
    static let senderLimit = 16
    static let recordLimit = 32
    private static let byteLimit = 128 << 10
    private static let reasonLimit = 10
    private static let lifetime = Duration.seconds(86_400)
    /// The silence after which unlisted processes count as gone; each declares once a minute.
    private static let unlistedTimeout = Duration.seconds(100)

    /// The records by declaration id, a hash of the build and its jobs.
    private(set) var records: [String: DeclarationRecord] = [:]

    /// Whether any declaration has a refusal or a conflict that is reported to operators.
    var hasReports: Bool { records.values.contains(where: \.isReported) }

    /// Whether `job` is refused or contested in a declaration that the app's incident is about.
    func reports(_ job: String) -> Bool {
        records.values.contains { $0.isReported && [.refused, .contested].contains($0.jobs[job]) }
    }

    /// Whether the process that has sent `code` is recorded by name.
    func lists(_ code: Declaration) -> Bool { sender(of: code) != nil }

    private func sender(of code: Declaration) -> DeclarationRecord.Sender? {
        code.process.flatMap { records[code.id]?.senders[$0] }
    }

    /// When a build above `build` last declared `job`; `.epoch` if none has.
    func lastDeclared(_ job: String, above build: Int) -> Instant {
        records.values.filter { $0.build > build && $0.jobs[job] != nil }.map(\.seen).max()
            ?? .epoch
    }

    /// Records that a process has sent `code`, and drops stale senders and expired records.
    mutating func enter(_ code: Declaration, at now: Instant) {
        var record = records[code.id] ?? DeclarationRecord(build: code.build, since: now)
        if Self.isStale(record.seen, at: now) { record.contestedSince = .epoch }
        record.senders = record.senders.filter { !Self.isStale($1.seen, at: now) }
        if let name = code.process,
            record.senders[name] != nil || record.senders.count < Self.senderLimit
        {
            var sender = sender(of: code) ?? .init(since: now)
            sender.seen = DeclaredSets.renewed(sender.seen, at: now)
            record.senders[name] = sender
            // A process is listed under only one declaration: `record`, which is stored below.
            for id in records.keys { records[id]?.senders[name] = nil }
        } else {
            record.unlistedSeen = DeclaredSets.renewed(record.unlistedSeen, at: now)
        }
        records[code.id] = record
        records = records.filter { $1.seen != .epoch && $1.seen.duration(to: now) < Self.lifetime }
    }

    /// A live owner for each of `jobs` that has one, other than the senders of `code`.
    ///
    /// The owner is `nil` if its name is unknown.
    func owners(
        of jobs: Set<String>,
        against code: Declaration,
        among live: LiveWorkers,
        at now: Instant
    ) -> [String: String?] {
        var owners: [String: String?] = [:]
        for (id, record) in records.sorted(by: { $0.key < $1.key })
        where id != code.id && record.build == code.build {
            let name = liveSender(of: record, among: live, at: now)
            guard name != nil || hasUnlisted(record, besides: code, among: live, at: now) else {
                continue
            }
            for job in jobs where record.jobs[job] == .applied {
                owners.updateValue(name, forKey: job)  // Also stores a `nil` name.
            }
        }
        return owners
    }

    private func liveSender(
        of record: DeclarationRecord,
        among live: LiveWorkers,
        at now: Instant
    ) -> String? {
        record.senders.filter { live.mayInclude($0, after: $1.seen.duration(to: now)) }.keys.min()
    }

    /// Whether a live worker that no record names may be a sender of `record`.
    private func hasUnlisted(
        _ record: DeclarationRecord,
        besides code: Declaration,
        among live: LiveWorkers,
        at now: Instant
    ) -> Bool {
        let silence = record.unlistedSeen.duration(to: now)
        // If the sender of `code` has no name, it may itself be the worker that no record names.
        guard let process = code.process, silence < Self.unlistedTimeout else { return false }
        let listed = Set(records.values.flatMap(\.senders.keys) + [process])
        return live.mayOmitWorker(after: silence)
            || live.builds.contains { $1 == record.build && !listed.contains($0) }
    }

    /// Stops reporting the declarations whose processes are gone, or of an older build.
    ///
    /// A refusal may be what stopped its process, so only a process that came later can end it.
    mutating func endReports(besides code: Declaration, among live: LiveWorkers, at now: Instant) {
        let since = sender(of: code)?.since ?? now
        for (id, record) in records where id != code.id && record.isReported {
            let hasRecentUnlisted = record.unlistedSeen.duration(to: now) < Self.unlistedTimeout
            let isAlive =
                liveSender(of: record, among: live, at: now) != nil
                || hasUnlisted(record, besides: code, among: live, at: now)
                || (code.process == nil && hasRecentUnlisted)
            let isUnfixed = record.state == .refused && since < record.since
            let isCurrent = isAlive && record.build >= code.build
            records[id]?.isReported = isCurrent || isUnfixed
        }
    }

    /// Records that the definitions of `jobs` have changed, so that they lose their owners.
    mutating func supersede(_ jobs: Set<String>) {
        for (id, record) in records {
            for job in jobs where record.jobs[job] == .applied {
                records[id]?.jobs[job] = .superseded
            }
        }
    }

    /// Records what came of `code`, whose jobs are in `state` unless refused or `contested`.
    ///
    /// - Returns: The problem to report: a refusal, or a conflict that has lasted for `grace`.
    mutating func settle(
        _ code: Declaration,
        as state: AppDeclarationView.State,
        contested: [String: Problem] = [:],
        grace: Duration = .zero,
        at now: Instant
    ) -> Problem? {
        guard var record = records[code.id] else { return nil }
        var jobs = code.specs.mapValues { _ in state }
        for name in contested.keys { jobs[name] = .contested }
        for name in code.refused.keys { jobs[name] = .refused }
        // A reason may differ each time, so it is updated only if the record changes anyway.
        let wasJustRenewed = record.seen == now
        if jobs != record.jobs || wasJustRenewed {
            let all = contested.merging(code.refused) { $1 }.sorted { $0.key < $1.key }
            let first = all.prefix(Self.reasonLimit).map { ($0.key, $0.value.shortReason) }
            record.reasons = Dictionary(uniqueKeysWithValues: first)
        }
        record.jobs = jobs
        let conflictBegan = record.contestedSince == .epoch ? now : record.contestedSince
        record.contestedSince = contested.isEmpty ? .epoch : conflictBegan  // `.epoch`: none.
        let isLasting = record.contestedSince.duration(to: now) >= grace
        let conflict = isLasting ? contested.min { $0.key < $1.key }?.value : nil
        let problem = state == .superseded ? nil : (code.refusalSummary ?? conflict)
        record.isReported = problem != nil
        records[code.id] = record
        trim(at: now)
        return problem
    }

    /// How soon the sender of `code` should repeat it, if it waits for other processes to go.
    ///
    /// Only listed processes are asked to, which bounds the load.
    func repeatDelay(of code: Declaration, at now: Instant) -> Duration? {
        guard let sender = sender(of: code), let states = records[code.id]?.jobs.values,
            states.contains(.contested) || states.contains(.superseded)
        else { return nil }
        let isStarting = sender.since.duration(to: now) < DeclarationAttempt.startupTime
        return .seconds(isStarting ? 1 : 5)
    }

    mutating func rename(_ renames: JobRenames) {
        for (id, record) in records {
            records[id]?.jobs = renames.rekeyed(record.jobs)
            records[id]?.reasons = renames.rekeyed(record.reasons)
        }
    }

    /// Removes records beyond the limits: stale ones, then the newest contested, then the oldest.
    private mutating func trim(at now: Instant) {
        while records.count > Self.recordLimit
            || records.count > 2 && JSON.bytes(encoded).count > Self.byteLimit
        {
            let byAge = records.sorted { ($0.value.seen, $0.key) < ($1.value.seen, $1.key) }
            let stale = byAge.first { Self.isStale($0.value.seen, at: now) }
            let contested = byAge.last { $0.value.jobs.values.contains(.contested) }
            records[(stale ?? contested ?? byAge[0]).key] = nil
        }
    }

    private static func isStale(_ seen: Instant, at now: Instant) -> Bool {
        seen.duration(to: now) >= DeclaredSets.timeout
    }
}

extension DeclarationLog: Document {
    static let blank = Self()

    static let table = FieldTable<Self>([
        Field(stored: "declarations", \.records, .map(of: record, count: .max))
    ])

    private static let record = Format.document(defaults: DeclarationRecord.blank)
}
