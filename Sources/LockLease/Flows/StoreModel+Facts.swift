// Loads data on demand into a slice, the part of the store that one call holds in memory.

package import Vocabulary

/// Data that the rules need, and that a back end cannot know to load in advance.
package enum FlowDataKey: Hashable {
    case ledger(String)
    case job(UID)
    /// A job with its open runs and its pending starts.
    case work(UID)
    /// A job's closed runs for one scheduled time.
    case history(UID, Instant)
}

/// The facts that a back end has loaded on request, and those the rules still lack.
///
/// A decision made with missing facts is discarded: the back end loads them and retries.
package struct SliceFacts {
    package private(set) var loaded: Set<FlowDataKey> = []
    package fileprivate(set) var missing: Set<FlowDataKey> = []
    /// The job whose claim or end is being decided.
    var subject: UID?
    /// The facts that the rules consulted for each subject, apart from that job itself.
    private(set) var consulted: [UID?: Set<FlowDataKey>] = [:]

    package init() {}

    package mutating func add(_ facts: Set<FlowDataKey>) { loaded.formUnion(facts) }

    mutating func consult(_ fact: FlowDataKey) { consulted[subject, default: []].insert(fact) }
}

extension Set<FlowDataKey> {
    package var ledgerKeys: [String] {
        compactMap { if case .ledger(let key) = $0 { key } else { nil } }
    }
    package var jobsWithWork: [UID] {
        compactMap { if case .work(let job) = $0 { job } else { nil } }
    }
    package var historyKeys: [RunKey] {
        compactMap {
            guard case .history(let job, let time) = $0 else { return nil }
            return RunKey(job: job, scheduledTime: time)
        }
    }

    /// The requested jobs that are not in `model`.
    package func jobs(besides model: StoreModel) -> [UID] {
        let all = jobsWithWork + compactMap { if case .job(let job) = $0 { job } else { nil } }
        return Set<UID>(all).filter { model.jobs[$0] == nil }.sorted()
    }
}

extension StoreModel {
    /// Returns whether `fact` is loaded, as it always is in a whole store, and requests it if not.
    @discardableResult
    mutating func require(_ fact: FlowDataKey) -> Bool {
        isInFlow = true
        facts?.consult(fact)
        let isLoaded = facts?.loaded.contains(fact) ?? true
        if !isLoaded { facts?.missing.insert(fact) }
        return isLoaded
    }

    /// Returns whether `job` has a flow: dependencies, shards, a pool or the like.
    ///
    /// If so, it requests the job's step index, because any request for a fact makes the back end
    /// protect everything that the call reads from concurrent changes.
    @discardableResult
    mutating func enterFlow(of job: JobCursor) -> Bool {
        if job.policy.flow != nil { require(.ledger(StepIndex.key(job.uid))) }
        return job.policy.flow != nil
    }

    /// Returns the job unless it is deleted, and requests it if it is not loaded.
    mutating func job(_ uid: UID) -> JobCursor? {
        if jobs[uid] == nil { require(.job(uid)) } else { facts?.consult(.job(uid)) }
        return liveJob(uid)
    }

    /// Returns a value of the ledger, and requests it if it is not loaded.
    mutating func value(_ key: String) -> [UInt8]? { require(.ledger(key)) ? ledger[key] : nil }

    /// A job's pending starts, oldest first; its open runs are loaded with them.
    mutating func pendingStarts(of job: UID) -> [PendingStart] {
        require(.work(job))
        let starts = pending.values.lazy.map(\.pendingStart).filter { $0.key.job == job }
        return starts.sorted(by: isOlder)
    }

    /// Returns the list of scheduled times for which a step of `job` is stored.
    mutating func index(of job: UID) -> StepIndex? {
        value(StepIndex.key(job)).flatMap { bytes in ifValid { try StepIndex(bytes) } }
    }

    /// Returns the step: stored, rebuilt from its runs, or blank.
    mutating func step(_ job: UID, _ time: Instant) -> FlowStep {
        let key = FlowStep.key(job, time)
        let isStepLoaded = require(.ledger(key))  // Request both, even if this one is missing.
        let isIndexLoaded = require(.ledger(StepIndex.key(job)))
        if let stored = ledger[key].flatMap({ bytes in ifValid { try FlowStep(bytes) } }) {
            return stored
        }
        guard isStepLoaded, isIndexLoaded else { return FlowStep() }
        // No step after the horizon has been discarded, so a missing one is blank.
        let horizon = index(of: job)?.horizon ?? .endOfTime
        guard time <= horizon else { return FlowStep() }
        return rebuiltStep(job, time)
    }

    /// Rebuilds a step from the runs of a scheduled time, ignoring any stored step.
    mutating func rebuiltStep(_ job: UID, _ time: Instant) -> FlowStep {
        require(.history(job, time))
        let isWaiting = pendingStarts(of: job).contains {
            $0.key.scheduledTime == time && $0.key.attempt > 1
        }
        let found = runs.values.map(\.record).filter {
            $0.key.job == job && $0.key.scheduledTime == time
        }
        return FlowStep(
            rebuiltFrom: found.sorted { $0.fence < $1.fence },
            isWaiting: isWaiting,
            under: jobs[job]?.cursor.flow ?? JobFlow()
        )
    }

    /// Stores `step` and indexes it, which deletes the job's oldest step if it has too many.
    mutating func save(_ step: FlowStep, _ job: UID, _ time: Instant) {
        var index = index(of: job) ?? StepIndex(horizon: now)
        ledger[FlowStep.key(job, time)] = step.bytes
        if let evicted = index.put(time, isFinished: step.isFinished) {
            require(.ledger(FlowStep.key(job, evicted)))  // Only a loaded key can be deleted.
            ledger[FlowStep.key(job, evicted)] = nil
        }
        ledger[StepIndex.key(job)] = index.bytes
    }
}

extension RunState {
    /// The combined outcome of two shards: whichever comes first in this list, from the worst.
    func worse(_ other: Self) -> Self {
        [.failed, .timedOut, .lost, .killed, .succeeded].first { $0 == self || $0 == other }
            ?? .skipped
    }
}

extension JobCursor {
    /// The job's flow or an empty one, so that running shards continue if an edit removes it.
    var flow: JobFlow { policy.flow ?? JobFlow() }
}
