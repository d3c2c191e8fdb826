// The state of one scheduled time of a job, across all its attempts and shards, in the ledger.

package import Vocabulary

/// The stored state of one scheduled time of a job with dependencies, shards, a pool or the like.
package struct FlowStep: Equatable, Sendable {
    package enum Phase: String, Sendable {
        /// The step is waiting for its upstream jobs.
        case waiting
        /// The step has a pending start or a run.
        case begun
        /// The step has finished, and no further attempt follows.
        case ended
        /// The step ended without a run.
        case passed
    }

    package internal(set) var phase = Phase.waiting
    /// The step's outcome; with shards, the worst so far.
    package internal(set) var state = RunState.skipped
    /// Why the step ended, if no run records the reason.
    package internal(set) var reason = ""
    /// The outcomes of the upstream jobs, by name.
    package internal(set) var upstreamStates: [String: RunState] = [:]
    /// For a job with its own schedule, the awaited scheduled time of each upstream job.
    package internal(set) var awaited: [String: Instant] = [:]
    /// The step's inputs, keyed by ``InputName``.
    package internal(set) var inputs: [String: String] = [:]
    package internal(set) var results: [String: String] = [:]
    package internal(set) var shards = StepShards()
    /// The highest attempt number among the step's runs.
    package internal(set) var attempt = 0
    /// Whether the step was started manually mid-chain, so no other job shares its scheduled time.
    package internal(set) var isStandalone = false
    /// The parameters that the chain was started with, keyed by unprefixed name.
    package internal(set) var startParameters: [String: String] = [:]
    /// The step's own results that are not passed downstream.
    package internal(set) var dropped: [String: ResultLoss] = [:]
    /// Why each missing input, which an upstream job may have set, was lost; by ``InputName``.
    package internal(set) var withheld: [String: ResultLoss] = [:]
    /// When the step was skipped because of a pause.
    package internal(set) var pausedAt: Instant?
    /// The upstream jobs that restarted while this step was in progress.
    var outdated: Set<String> = []
    /// Whether the step belongs to a chain or backfill that runs one scheduled time at a time.
    var isSerial = false
    /// For a downstream job, the chain's first job and the upstream run that led to this step.
    var origin: ChainOrigin?
    /// The step's most recently finished run, ignoring outcomes that a user recorded manually.
    var lastRun: RunID?
    /// Whether the step was rebuilt from its runs because it is no longer retained; never stored.
    var isRebuilt = false

    package var isFinished: Bool { phase == .ended || phase == .passed }

    /// How the step has ended; `nil` until it is finished.
    package var end: StepEnd? {
        guard isFinished else { return nil }
        var end = StepEnd()
        end.state = state
        end.hasBegun = phase == .ended
        end.reason = reason
        end.endedUpstream = Set(upstreamStates.keys)
        return end
    }

    var isBlank: Bool { self == FlowStep() }

    /// Whether the step was skipped only because its job was paused.
    package var isSkippedByPause: Bool {
        phase == .passed && (pausedAt != nil || isPausedInLegacyRecord)
    }

    /// Detects a pause in a 0.2.0 record, which has only this reason and no ``pausedAt``.
    private var isPausedInLegacyRecord: Bool { reason == "it was paused" }

    /// Enters `phase`, and forgets why the step had stopped.
    mutating func enter(_ phase: Phase) {
        self.phase = phase
        reason = ""
        pausedAt = nil
    }

    /// The ledger key prefix for all data about a job's steps.
    package static func prefix(of job: UID) -> String { "local/flow/\(job)/" }

    static func key(_ job: UID, _ time: Instant) -> String {
        prefix(of: job) + time.unixMilliseconds.ledgerKey
    }
}

/// The shards of a step, numbered from 1.
package struct StepShards: Equatable, Sendable {
    /// The most shards with a pending start or run at once, which bounds the size of commits.
    static let window = 256

    /// The number of shards, or 0 if the step is not sharded.
    package internal(set) var count = 0
    package internal(set) var failed: [Int] = []
    /// The number of shards that have been given a pending start, starting from the first.
    var issued = 0
    /// The shards that are waiting to start or running.
    var live: [Int] = []
    var toRerun: [Int] = []
    /// The attempt number with which shards start, raised each time the step is rerun.
    var firstAttempt = 1
    /// Whether the step was killed, so that no further shards start.
    var isStopped = false
    /// For a broadcast, the node of each shard.
    var nodes: [NodeName] = []
    /// The shard that supplied each of the step's results.
    var owners: [String: Int] = [:]
    /// Each result's values, by shard.
    var results: [String: [Int: String]] = [:]
    /// The results that were dropped only by unsuccessful shards.
    var lostByFailed: Set<String> = []

    /// The number of shards that have finished and are not waiting to be rerun.
    package var ended: Int { issued - live.count - toRerun.count }

    /// Returns the next shard to start and marks it live, if `window` has room.
    mutating func issue() -> Int? {
        guard !isStopped, live.count < Self.window else { return nil }
        if let rerun = toRerun.popLast() {
            live.append(rerun)
        } else {
            guard issued < count else { return nil }
            issued += 1
            live.append(issued)
        }
        return live.last
    }
}

/// The index of a job's retained steps.
struct StepIndex {
    static let finishedLimit = 100
    /// The maximum number of starts that may wait for one job.
    static let backlogLimit = 1_000

    /// Steps up to this time may have been discarded, so a time without one may still have run.
    var horizon: Instant
    var open: [Instant] = []
    var finished: [Instant] = []
    /// For a chain's first job, the scheduled time most recently started or manually marked done.
    var lastBegun: Instant?

    static func key(_ job: UID) -> String { FlowStep.prefix(of: job) + "index" }

    /// Adds a step to the index, and returns the scheduled time evicted to make room, if any.
    mutating func put(_ time: Instant, isFinished: Bool) -> Instant? {
        open.removeAll { $0 == time }
        finished.removeAll { $0 == time }
        if isFinished { finished.append(time) } else { open.append(time) }
        var evicted: Instant?
        if finished.count > Self.finishedLimit {
            evicted = finished.removeFirst()
        } else if open.count > 2 * Self.backlogLimit {
            evicted = open.removeFirst()
        }
        horizon = max(horizon, evicted ?? horizon)
        return evicted
    }
}

extension FlowStep: StoredValue {
    package func write(to writer: inout ByteWriter) {
        for text in [phase.rawValue, state.rawValue, reason] { writer.put(text) }
        writer.put(named: upstreamStates) { $0.put($1.rawValue) }
        writer.put(named: awaited) { $0.put($1) }
        for texts in [inputs, results] { writer.put(named: texts) { $0.put($1) } }
        for number in [attempt, shards.count, shards.issued, shards.firstAttempt] {
            writer.put(Int64(number))
        }
        for flag in [isStandalone, shards.isStopped] { writer.put(flag) }
        for list in [shards.failed, shards.live, shards.toRerun] {
            writer.put(each: list) { $0.put(Int64($1)) }
        }
        writer.put(each: shards.nodes) { $0.put($1.text) }
        // Members before 0.3.0 stop reading here.
        writer.put(named: startParameters) { $0.put($1) }
        for losses in [dropped, withheld] { writer.put(losses: losses) }
        writer.put(pausedAt) { $0.put($1) }
        writer.put(isSerial)
        writer.put(named: shards.owners) { $0.put(Int64($1)) }
        writer.put(named: shards.results) { writer, values in
            writer.put(each: values.sorted { $0.key < $1.key }) { writer, pair in
                writer.put(Int64(pair.key))
                writer.put(pair.value)
            }
        }
        for names in [shards.lostByFailed, outdated] {
            writer.put(each: names.sorted()) { $0.put($1) }
        }
        writer.put(origin) { $0.put($1) }
        writer.put(lastRun) { $0.put($1.text) }
    }

    package init(from reader: inout ByteReader) throws(UnreadableValue) {
        (phase, state, reason) = try (reader.choice(), reader.choice(), reader.text())
        upstreamStates = try reader.named { try $0.choice() }
        awaited = try reader.named { try $0.instant() }
        inputs = try reader.namedTexts()
        results = try reader.namedTexts()
        (attempt, shards.count) = try (Int(reader.number()), Int(reader.number()))
        (shards.issued, shards.firstAttempt) = try (Int(reader.number()), Int(reader.number()))
        (isStandalone, shards.isStopped) = try (reader.flag(), reader.flag())
        (shards.failed, shards.live, shards.toRerun) = try (
            reader.numbers(), reader.numbers(), reader.numbers()
        )
        shards.nodes = try reader.texts().map { NodeName($0) }
        guard !reader.isAtEnd else { return }
        startParameters = try reader.namedTexts()
        dropped = try reader.losses()
        withheld = try reader.losses()
        pausedAt = try reader.flag() ? reader.instant() : nil
        isSerial = try reader.flag()
        shards.owners = try reader.named { Int(try $0.number()) }
        shards.results = try reader.named { reader in
            let pairs = try reader.list { (Int(try $0.number()), try $0.text()) }
            return Dictionary(pairs) { $1 }
        }
        shards.lostByFailed = Set(try reader.texts())
        outdated = Set(try reader.texts())
        guard !reader.isAtEnd else { return }  // An older record may lack the last two fields.
        origin = try reader.flag() ? reader.chainOrigin() : nil
        lastRun = try reader.flag() ? RunID(reader.text()) : nil
    }
}

extension StepIndex: StoredValue {
    func write(to writer: inout ByteWriter) {
        writer.put(horizon)
        for list in [open, finished] { writer.put(each: list) { $0.put($1) } }
        // Members before 0.3.0 stop reading here.
        if let lastBegun { writer.put(lastBegun) }
    }

    init(from reader: inout ByteReader) throws(UnreadableValue) {
        horizon = try reader.instant()
        open = try reader.list { try $0.instant() }
        finished = try reader.list { try $0.instant() }
        if !reader.isAtEnd { lastBegun = try reader.instant() }
    }
}

extension LeaseStore {
    /// Returns the retained step for each of `runs`, in order, using one read.
    package func steps(of runs: [RunKey]) async throws(StoreError) -> [FlowStep?] {
        let keys = runs.map { FlowStep.key($0.job, $0.scheduledTime) }
        let found = try await ledger(keys: Array(Set(keys)))
        return keys.map { key in decoded(found[key], at: key) { try FlowStep($0) } }
    }

    /// The scheduled times of `job` whose steps are retained, oldest first.
    package func stepInstants(of job: UID) async throws(StoreError) -> [Instant] {
        let key = StepIndex.key(job)
        let index = decoded(try await ledger(key), at: key) { try StepIndex($0) }
        return index.map { ($0.open + $0.finished).sorted() } ?? []
    }

    /// Claims `items`, and attaches inputs to the grants of those that request them.
    ///
    /// - Throws: As ``claim(_:id:items:)``; `unknown` if only the inputs could not be read.
    package func claimWithInputs(
        _ session: SessionID,
        id: RequestID,
        items: [ClaimItem]
    ) async throws(StoreError) -> [ClaimOutcome] {
        let outcomes = try await claim(session, id: id, items: items)
        var keys: [RunKey] = []
        var laterApprovals: [RunID] = []
        for case (let item, .won(let grants)) in zip(items, outcomes)
        where item.snapshot?.needsInputs == true {
            keys += grants.map(\.key)
            guard item.snapshot?.isApproval == true else { continue }
            laterApprovals += grants.filter { $0.key.attempt > 1 }.map(\.run)
        }
        guard !keys.isEmpty else { return outcomes }
        var found: [RunKey: FlowStep]
        var waitStarts: [RunID: Instant] = [:]
        do {
            let stored = Dictionary(zip(keys, try await steps(of: keys))) { $1 }
            found = stored.compactMapValues { $0 }
            for (key, step) in found {
                found[key] = try await addingDelivery(to: step, of: key)
            }
            // An approval that has moved to another node keeps the time at which its wait began.
            for id in laterApprovals { waitStarts[id] = try await run(id)?.claimedAt }
        } catch {
            throw .unknown("\(error)")
        }
        return outcomes.map { outcome in
            guard case .won(var grants) = outcome else { return outcome }
            for index in grants.indices {
                let step = found[grants[index].key]
                grants[index].inputs = step?.inputs ?? [:]
                grants[index].waitStart = waitStarts[grants[index].run]
                grants[index].withheld = step?.withheld ?? [:]
                grants[index].firstJob = step?.origin?.first
            }
            return .won(grants)
        }
    }
}
