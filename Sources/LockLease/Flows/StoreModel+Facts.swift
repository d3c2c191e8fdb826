// How the rules of flows ask for what a slice does not have yet.

package import Vocabulary

/// Something that the rules look at, and that no back end could know to load before they ask.
package enum StoreFact: Hashable {
    case ledger(String)
    case job(UID)
    /// A job with its open runs and its triggers.
    case work(UID)
    /// A job's closed runs of one instant.
    case past(UID, Instant)
}

/// What a back end has loaded on request, and what the rules still lack.
///
/// A decision that lacked something counts for nothing: the back end loads that, and asks again.
package struct SliceFacts {
    package private(set) var loaded: Set<StoreFact> = []
    package fileprivate(set) var lacking: Set<StoreFact> = []
    /// The job whose claim or end is being decided.
    var subject: UID?
    /// What the rules have looked at for each subject, beside that job itself.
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

    /// The jobs that are asked for and not in `model`.
    package func jobs(besides model: StoreModel) -> [UID] {
        let all = works + compactMap { if case .job(let job) = $0 { job } else { nil } }
        return Set<UID>(all).filter { model.jobs[$0] == nil }.sorted()
    }
}

extension StoreModel {
    /// Whether `fact` is here; if not, it is asked for.
    @discardableResult
    mutating func has(_ fact: StoreFact) -> Bool {
        isInFlow = true
        facts?.consult(fact)
        guard facts?.loaded.contains(fact) == false else { return true }
        facts?.lacking.insert(fact)
        return false
    }

    /// Answers whether `job` has a flow.
    ///
    /// If so, the back end holds still all that the call looks at, as it does for every call that
    /// asks for a fact.
    @discardableResult
    mutating func enterFlow(of job: JobCursor) -> Bool {
        if job.gate.flow != nil { has(.ledger(StepIndex.key(job.uid))) }
        return job.gate.flow != nil
    }

    /// A job that is not deleted.
    mutating func job(_ uid: UID) -> JobCursor? {
        if jobs[uid] == nil { has(.job(uid)) } else { facts?.consult(.job(uid)) }
        return jobs[uid].flatMap { $0.cursor.isDeleted ? nil : $0.cursor }
    }

    mutating func value(_ key: String) -> [UInt8]? { has(.ledger(key)) ? ledger[key] : nil }

    /// All that waits for a job, oldest first; its open runs are loaded with them.
    mutating func triggers(of job: UID) -> [Trigger] {
        has(.work(job))
        return pending.values.lazy.map(\.trigger).filter { $0.key.job == job }.sorted {
            ($0.notBefore, $0.id) < ($1.notBefore, $1.id)
        }
    }

    mutating func index(of job: UID) -> StepIndex? {
        value(StepIndex.key(job)).flatMap { bytes in ifValid { try StepIndex(bytes) } }
    }

    /// A step as it is kept, or as the runs tell of one that is not; a new one if nothing does.
    mutating func step(_ job: UID, _ instant: Instant) -> FlowStep {
        let key = FlowStep.key(job, instant)
        let isLoaded = [has(.ledger(key)), has(.ledger(StepIndex.key(job)))].allSatisfy(\.self)
        if let kept = ledger[key].flatMap({ bytes in ifValid { try FlowStep(bytes) } }) {
            return kept
        }
        guard isLoaded, instant <= index(of: job)?.horizon ?? .endOfTime else { return FlowStep() }
        return rebuiltStep(job, instant)
    }

    /// What the runs of an instant tell, whether or not a step is kept.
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
    /// What two parts come to together.
    func worse(_ other: Self) -> Self {
        [.failed, .timedOut, .lost, .killed, .succeeded].first { $0 == self || $0 == other }
            ?? .skipped
    }
}

extension JobCursor {
    /// Parts that are under way go on if an edit takes the job's flow away.
    var flow: JobFlow { gate.flow ?? JobFlow() }
}
