// How the flow rules request data that is not yet loaded into a slice.

package import Vocabulary

/// Data that the rules need, and that a back end cannot know to load in advance.
package enum StoreFact: Hashable {
    case ledger(String)
    case job(UID)
    /// A job with its open runs and its triggers.
    case work(UID)
    /// A job's closed runs for one scheduled time.
    case past(UID, Instant)
}

/// The facts that a back end has loaded on request, and those the rules still lack.
///
/// A decision made with missing facts is discarded: the back end loads them and retries.
package struct SliceFacts {
    package private(set) var loaded: Set<StoreFact> = []
    package fileprivate(set) var lacking: Set<StoreFact> = []
    /// The job whose claim or end is being decided.
    var subject: UID?
    /// The facts that the rules consulted for each subject, apart from that job itself.
    private(set) var consulted: [UID?: Set<StoreFact>] = [:]

    package init() {}

    package mutating func add(_ facts: Set<StoreFact>) { loaded.formUnion(facts) }

    mutating func consult(_ fact: StoreFact) { consulted[subject, default: []].insert(fact) }
}

extension Set<StoreFact> {
    package var ledgerKeys: [String] {
        compactMap { if case .ledger(let key) = $0 { key } else { nil } }
    }
    package var works: [UID] { compactMap { if case .work(let job) = $0 { job } else { nil } } }
    package var pasts: [RunKey] {
        compactMap {
            if case .past(let job, let instant) = $0 {
                RunKey(job: job, instant: instant)
            } else {
                nil
            }
        }
    }

    /// The requested jobs that are not in `model`.
    package func jobs(besides model: StoreModel) -> [UID] {
        let all = works + compactMap { if case .job(let job) = $0 { job } else { nil } }
        return Set<UID>(all).filter { model.jobs[$0] == nil }.sorted()
    }
}

extension StoreModel {
    /// Returns whether `fact` is loaded, and requests it if not.
    @discardableResult
    mutating func has(_ fact: StoreFact) -> Bool {
        isInFlow = true
        facts?.consult(fact)
        guard facts?.loaded.contains(fact) == false else { return true }
        facts?.lacking.insert(fact)
        return false
    }

    /// Returns whether `job` has a flow.
    ///
    /// If so, the back end protects everything the call reads from concurrent changes, as for any
    /// call that requests a fact.
    @discardableResult
    mutating func enterFlow(of job: JobCursor) -> Bool {
        if job.gate.flow != nil { has(.ledger(StepIndex.key(job.uid))) }
        return job.gate.flow != nil
    }

    /// Returns the job unless it is deleted, and requests it if it is not loaded.
    mutating func job(_ uid: UID) -> JobCursor? {
        if jobs[uid] == nil { has(.job(uid)) } else { facts?.consult(.job(uid)) }
        return jobs[uid].flatMap { $0.cursor.isDeleted ? nil : $0.cursor }
    }

    mutating func value(_ key: String) -> [UInt8]? { has(.ledger(key)) ? ledger[key] : nil }

    /// A job's pending triggers, oldest first; its open runs are loaded with them.
    mutating func triggers(of job: UID) -> [Trigger] {
        has(.work(job))
        return pending.values.lazy.map(\.trigger).filter { $0.key.job == job }.sorted {
            ($0.notBefore, $0.id) < ($1.notBefore, $1.id)
        }
    }

    mutating func index(of job: UID) -> StepIndex? {
        value(StepIndex.key(job)).flatMap { bytes in ifValid { try StepIndex(bytes) } }
    }

    /// Returns the stored step, or else one rebuilt from its runs, or else a blank one.
    mutating func step(_ job: UID, _ instant: Instant) -> FlowStep {
        let key = FlowStep.key(job, instant)
        let isLoaded = [has(.ledger(key)), has(.ledger(StepIndex.key(job)))].allSatisfy(\.self)
        if let kept = ledger[key].flatMap({ bytes in ifValid { try FlowStep(bytes) } }) {
            return kept
        }
        guard isLoaded, instant <= index(of: job)?.horizon ?? .endOfTime else { return FlowStep() }
        return rebuiltStep(job, instant)
    }

    /// Rebuilds a step from the runs of a scheduled time, ignoring any stored step.
    mutating func rebuiltStep(_ job: UID, _ instant: Instant) -> FlowStep {
        has(.past(job, instant))
        let isWaiting = triggers(of: job).contains {
            $0.key.instant == instant && $0.key.attempt > 1
        }
        let found = runs.values.map(\.record).filter {
            $0.key.job == job && $0.key.instant == instant
        }
        return FlowStep(
            rebuiltFrom: found.sorted { $0.fence < $1.fence },
            isWaiting: isWaiting,
            under: jobs[job]?.cursor.flow ?? JobFlow()
        )
    }

    mutating func save(_ step: FlowStep, _ job: UID, _ instant: Instant, at now: Instant) {
        var index = index(of: job) ?? StepIndex(horizon: now)
        ledger[FlowStep.key(job, instant)] = step.bytes
        if let forgotten = index.put(instant, isOver: step.isOver) {
            has(.ledger(FlowStep.key(job, forgotten)))
            ledger[FlowStep.key(job, forgotten)] = nil
        }
        ledger[StepIndex.key(job)] = index.bytes
    }
}

extension RunState {
    /// The combined outcome of two shards.
    func worse(_ other: Self) -> Self {
        [.failed, .timedOut, .lost, .killed, .succeeded].first { $0 == self || $0 == other }
            ?? .skipped
    }
}

extension JobCursor {
    /// The job's flow or an empty one, so that running shards continue if an edit removes it.
    var flow: JobFlow { gate.flow ?? JobFlow() }
}
