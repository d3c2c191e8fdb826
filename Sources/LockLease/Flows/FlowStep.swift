// How one instant of one job stands, over all its attempts and parts.

package import Vocabulary

/// One instant of a job that has a ``JobFlow``, as the ledger keeps it.
package struct FlowStep: Equatable, Sendable {
    package enum Phase: String, Sendable {
        /// For the jobs before it.
        case waiting
        /// It has a trigger or a run.
        case begun
        /// No further attempt comes.
        case ended
        /// It ended without a run.
        case passed
    }

    package internal(set) var phase = Phase.waiting
    /// How it has ended; of parts, the worst so far.
    package internal(set) var state = RunState.skipped
    /// Why it ended, where no run says so.
    package internal(set) var reason = ""
    /// How the jobs before it have ended, by name.
    package internal(set) var heard: [String: RunState] = [:]
    /// Of a job with a schedule: which instant of each it waits for.
    package internal(set) var awaited: [String: Instant] = [:]
    /// By ``InputName``.
    package internal(set) var inputs: [String: String] = [:]
    package internal(set) var results: [String: String] = [:]
    package internal(set) var parts = StepParts()
    /// The highest that any of its runs has had.
    package internal(set) var attempt = 0
    /// Started by hand in the middle of a chain: no other job has this instant.
    package internal(set) var isAlone = false
    /// The parameters that its chain was started with, by their own names.
    package internal(set) var startParameters: [String: String] = [:]
    /// Its own results that do not travel.
    package internal(set) var dropped: [String: ResultLoss] = [:]
    /// The inputs that it lacks although they may have been set, by ``InputName``.
    package internal(set) var withheld: [String: ResultLoss] = [:]
    /// When a pause has passed it over.
    package internal(set) var cutAt: Instant?
    /// The jobs before it that have begun anew while it was under way.
    var outdated: Set<String> = []
    /// Whether it is of a serial chain or backfill, whose instants take turns.
    var isSerial = false
    /// Of a follower.
    var origin: ChainOrigin?
    /// Its run that has ended last; a mark is none.
    var lastRun: RunID?
    /// Whether it is no longer kept itself, and was made of what its runs tell; never stored.
    var isRebuilt = false

    package var isOver: Bool { phase == .ended || phase == .passed }

    /// Whether nothing is known of it.
    var isBlank: Bool { self == FlowStep() }

    /// Whether it would have run but for a pause of its job.
    package var isCut: Bool { phase == .passed && (cutAt != nil || isCutInLegacyRecord) }

    /// Release 0.2.0 stored only this sentence, and no ``cutAt``.
    private var isCutInLegacyRecord: Bool { reason == "it was paused" }

    /// Where all is kept that the store knows of a job's steps.
    package static func prefix(of job: UID) -> String { "local/flow/\(job)/" }

    static func key(_ job: UID, _ instant: Instant) -> String {
        prefix(of: job) + instant.unixMilliseconds.ledgerKey
    }
}

/// The parts of a step, by their numbers from 1.
package struct StepParts: Equatable, Sendable {
    /// So many have a trigger or a run at once, so that no commit grows with their number.
    static let window = 256

    /// 0: it is not divided.
    package internal(set) var count = 0
    package internal(set) var failed: [Int] = []
    /// How many have been given a trigger, from the first on.
    var issued = 0
    var live: [Int] = []
    /// Those that are to run once more.
    var again: [Int] = []
    var firstAttempt = 1
    var isStopped = false
    /// Of a broadcast, the node of each.
    var nodes: [NodeName] = []
    /// For each of the step's results, the part whose value it is.
    var owners: [String: Int] = [:]
    /// The value that each part has given each result.
    var results: [String: [Int: String]] = [:]
    /// The results that only parts have lost which did not go well.
    var lostByFailed: Set<String> = []

    package var ended: Int { issued - live.count - again.count }

    /// The next one to be given a trigger, if there is room.
    mutating func issue() -> Int? {
        guard !isStopped, live.count < Self.window, !again.isEmpty || issued < count else {
            return nil
        }
        if again.isEmpty { issued += 1 }
        live.append(again.popLast() ?? issued)
        return live.last
    }
}

/// Which steps of a job are kept.
struct StepIndex {
    static let keptOver = 100
    /// More starts than this do not wait for one job.
    static let backlog = 1_000

    /// Up to here an instant may have run although it has no step.
    var horizon: Instant
    var open: [Instant] = []
    var over: [Instant] = []
    /// Of a first job: the instant that it has last begun to run, or was marked for.
    var lastBegun: Instant?

    static func key(_ job: UID) -> String { FlowStep.prefix(of: job) + "index" }

    /// Lists a step; answers the one that is forgotten for it.
    mutating func put(_ instant: Instant, isOver: Bool) -> Instant? {
        open.removeAll { $0 == instant }
        over.removeAll { $0 == instant }
        if isOver { over.append(instant) } else { open.append(instant) }
        let forgotten =
            over.count > Self.keptOver
            ? over.removeFirst() : open.count > 2 * Self.backlog ? open.removeFirst() : nil
        horizon = max(horizon, forgotten ?? horizon)
        return forgotten
    }
}

extension FlowStep {
    var bytes: [UInt8] {
        var writer = CompactWriter()
        for text in [phase.rawValue, state.rawValue, reason] { writer.put(text) }
        writer.put(named: heard) { $0.put($1.rawValue) }
        writer.put(named: awaited) { $0.put($1) }
        for texts in [inputs, results] { writer.put(named: texts) { $0.put($1) } }
        for number in [attempt, parts.count, parts.issued, parts.firstAttempt] {
            writer.put(Int64(number))
        }
        for flag in [isAlone, parts.isStopped] { writer.put(flag) }
        for list in [parts.failed, parts.live, parts.again] {
            writer.put(each: list) { $0.put(Int64($1)) }
        }
        writer.put(each: parts.nodes) { $0.put($1.text) }
        // Members before 0.3.0 stop reading here.
        writer.put(named: startParameters) { $0.put($1) }
        for losses in [dropped, withheld] { writer.put(losses: losses) }
        writer.put(cutAt) { $0.put($1) }
        writer.put(isSerial)
        writer.put(named: parts.owners) { $0.put(Int64($1)) }
        writer.put(named: parts.results) { writer, values in
            writer.put(each: values.sorted { $0.key < $1.key }) { writer, pair in
                writer.put(Int64(pair.key))
                writer.put(pair.value)
            }
        }
        for names in [parts.lostByFailed, outdated] {
            writer.put(each: names.sorted()) { $0.put($1) }
        }
        writer.put(origin) { $0.put($1) }
        writer.put(lastRun) { $0.put($1.text) }
        return writer.bytes
    }

    init(_ bytes: [UInt8]) throws(UnreadableValue) {
        var reader = CompactReader(bytes)
        (phase, state, reason) = try (reader.choice(), reader.choice(), reader.text())
        heard = try reader.named { reader throws(UnreadableValue) in try reader.choice() }
        awaited = try reader.named { reader throws(UnreadableValue) in try reader.instant() }
        inputs = try reader.namedTexts()
        results = try reader.namedTexts()
        (attempt, parts.count) = try (Int(reader.number()), Int(reader.number()))
        (parts.issued, parts.firstAttempt) = try (Int(reader.number()), Int(reader.number()))
        (isAlone, parts.isStopped) = try (reader.flag(), reader.flag())
        (parts.failed, parts.live, parts.again) = try (
            reader.numbers(), reader.numbers(), reader.numbers()
        )
        parts.nodes = try reader.texts().map { NodeName($0) }
        guard !reader.isAtEnd else { return }
        startParameters = try reader.namedTexts()
        dropped = try reader.losses()
        withheld = try reader.losses()
        cutAt = try reader.flag() ? reader.instant() : nil
        isSerial = try reader.flag()
        parts.owners = try reader.named { reader throws(UnreadableValue) in Int(try reader.number())
        }
        parts.results = try reader.named { reader throws(UnreadableValue) in
            let pairs = try reader.list { reader throws(UnreadableValue) in
                (Int(try reader.number()), try reader.text())
            }
            return Dictionary(pairs) { $1 }
        }
        parts.lostByFailed = Set(try reader.texts())
        outdated = Set(try reader.texts())
        guard !reader.isAtEnd else { return }
        origin = try reader.flag() ? reader.chainOrigin() : nil
        lastRun = try reader.flag() ? RunID(reader.text()) : nil
    }
}

extension StepIndex {
    var bytes: [UInt8] {
        var writer = CompactWriter()
        writer.put(horizon)
        for list in [open, over] { writer.put(each: list) { $0.put($1) } }
        // Members before 0.3.0 stop reading here.
        if let lastBegun { writer.put(lastBegun) }
        return writer.bytes
    }

    init(_ bytes: [UInt8]) throws(UnreadableValue) {
        var reader = CompactReader(bytes)
        horizon = try reader.instant()
        open = try reader.list { reader throws(UnreadableValue) in try reader.instant() }
        over = try reader.list { reader throws(UnreadableValue) in try reader.instant() }
        if !reader.isAtEnd { lastBegun = try reader.instant() }
    }
}

extension LeaseStore {
    /// The steps that are kept of these instants, in their order; one read.
    package func steps(of runs: [RunKey]) async throws(StoreError) -> [FlowStep?] {
        let keys = runs.map { FlowStep.key($0.job, $0.instant) }
        let found = try await ledger(keys: Array(Set(keys)))
        return keys.map { key in decoded(found[key], at: key) { try FlowStep($0) } }
    }

    /// The instants of `job` whose steps are kept, oldest first.
    package func stepInstants(of job: UID) async throws(StoreError) -> [Instant] {
        let key = StepIndex.key(job)
        let index = decoded(try await ledger(key), at: key) { try StepIndex($0) }
        return index.map { ($0.open + $0.over).sorted() } ?? []
    }

    /// Claims, and gives each grant its inputs where its item asks for them.
    ///
    /// - Throws: As ``claim(_:id:items:)``; `unknown` if only the inputs could not be read.
    package func claimWithInputs(
        _ session: SessionID,
        id: RequestID,
        items: [ClaimItem]
    ) async throws(StoreError) -> [ClaimOutcome] {
        let outcomes = try await claim(session, id: id, items: items)
        var keys: [RunKey] = []
        for case (let item, .won(let grants)) in zip(items, outcomes)
        where item.snapshot?.needsInputs == true {
            keys += grants.map(\.key)
        }
        guard !keys.isEmpty else { return outcomes }
        let found: [RunKey: FlowStep?]
        do { found = Dictionary(zip(keys, try await steps(of: keys))) { $1 } } catch {
            throw .unknown("\(error)")
        }
        return outcomes.map { outcome in
            guard case .won(var grants) = outcome else { return outcome }
            for index in grants.indices {
                let step = found[grants[index].key] ?? nil
                grants[index].inputs = step?.inputs ?? [:]
                grants[index].withheld = step?.withheld ?? [:]
                grants[index].firstJob = step?.origin?.first
            }
            return .won(grants)
        }
    }
}
