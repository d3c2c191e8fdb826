// Records pings and missing pings as runs.

package import CronEval
internal import API
internal import Documents
internal import JobList
package import LockLease
internal import Manifests
internal import Platform
package import Vocabulary

/// Records pings, by which work outside Rota reports its start or end, and finds overdue ones.
package struct PingService: OperationService {
    package let editor: Editor

    /// Finds the job whose ping URL ends in these 32 hexadecimal digits.
    ///
    /// They are the job's `ping.uuid`, or its uid if that field is not set.
    package func pingedJob(_ digits: String) async throws -> ObjectRecord? {
        if let record = try await editor.job(withUUID: digits) { return record }
        if try await editor.replica.object(uid: UID(digits)) == nil {
            try await editor.catchUp()
        }
        // Check with the store, since this member's replica may not have a new `uuid` yet.
        guard let copy = try await editor.replica.object(uid: UID(digits)),
            let record = try await editor.current(copy.key), record.uid == copy.uid,
            let task = PingTask(record.body), task.uuid == nil
        else { return nil }
        return record
    }

    /// Records a ping of `job`; one that reports the end of the work also starts a run to show it.
    ///
    /// `id`, which may be empty, pairs a start with its end, and makes a repeated end count once.
    package func ping(
        _ job: ObjectRecord,
        _ signal: PingState.Signal,
        id: String,
        body: String,
        as caller: Caller
    ) async throws {
        try caller.require(.startJob)
        try await Ledger.retrying {
            let former = try await ledger.value(PingState.prefix + job.uid.text)
            try await record(signal, id: id, body: body, of: job, after: former)
        }
    }

    /// Creates a failed run for each job whose pings have stopped; any member may call this.
    package func recordMissedPings() async throws {
        try await store.ledger(under: PingState.prefix).attemptEach { entry in
            let state = JSON.parseIfValid(entry.value)
            let uid = UID(String(entry.key.dropFirst(PingState.prefix.count)))
            let pings = PingState(state)
            if let corrected = pings.withoutTimesAhead(of: clock.now) {
                return try await ledger.post(
                    LedgerWrite.replace(entry.key, state, by: corrected.value)
                )
            }
            guard let found = try await editor.replica.record(uid: uid), let job = found.validJob,
                case .ping(let task) = job.spec.task,
                let why = pings.downReason(task, of: job, zones: editor.zones, at: clock.now)
            else { return }
            do {
                try await record(.silence(why), of: found, after: state)
            } catch {
                // A ping or another member may be faster, or the job may be busy or gone by now.
                if error.problem.kind.status >= 500, error.problem != .concurrentChange {
                    throw error
                }
            }
        }
    }

    /// Stores `signal` if the state is still `former`; a new end or a silence also starts a run.
    private func record(
        _ signal: PingState.Signal,
        id: String = "",
        body: String = "",
        of job: ObjectRecord,
        after former: Value?
    ) async throws {
        var state = PingState(former)
        let inputs = state.record(signal, id: id, body: body, at: clock.now)
        let writes = LedgerWrite.replace(PingState.prefix + job.uid.text, former, by: state.value)
        guard let inputs else { return try await ledger.post(writes) }
        let key = job.key
        _ = try await store.addManualStart(
            key,
            id: .random,
            author: "ping",
            inputs: inputs,
            posting: writes
        )
        await fleet.announceStarts()
    }
}

extension LeaseStore {
    package func pingState(of uid: UID) async throws -> PingState {
        PingState(try await Ledger(self).value(PingState.prefix + uid.text))
    }
}

/// When the pings of one job are due.
package struct PingDeadlines {
    private let state: PingState
    private let job: Job
    private let task: PingTask
    private let zones: ZoneCatalog
    /// When the first ping is due, counted from the job's creation; `nil` once one has come.
    private let first: Instant?

    /// Reads the job's state from `store`; returns `nil` if the job expects no pings.
    package init?(
        of record: ObjectRecord,
        _ job: Job,
        zones: ZoneCatalog,
        in store: any LeaseStore
    ) async throws {
        guard case .ping(let task) = job.spec.task else { return nil }
        state = try await store.pingState(of: record.uid)
        (self.job, self.task, self.zones) = (job, task, zones)
        first = state.isWatched ? nil : task.due(after: record.createdAt, of: job, zones: zones)
    }

    /// When the job expects its next ping; `nil` if it has had none, or is down already.
    package var nextPing: Instant? { state.due(task, of: job, zones: zones) }

    /// The earliest time at which a ping can be missing, whatever arrives after `now`.
    package func earliest(at now: Instant) -> Instant? {
        // A ping can be missing only when the grace period after one of these times is over.
        let origins = [now, state.started, nextPing, first]
        return origins.compactMap { $0?.advanced(by: task.grace) }.filter { $0 >= now }.min()
    }

    /// Whether a ping was missing by `time`, and no run has been started for that.
    package func isMissed(by time: Instant) -> Bool {
        state.downReason(task, of: job, zones: zones, at: time) != nil
    }

    /// When the first ping was due, if none has ever come and its grace was over by `time`.
    package func missedFirstPing(by time: Instant) -> Instant? {
        first.flatMap { $0 + task.grace < time && !job.isPaused(at: time) ? $0 : nil }
    }
}

extension Editor {
    private static let uuids = LedgerKind.pingUUID.prefix

    fileprivate func job(withUUID digits: String) async throws -> ObjectRecord? {
        guard let entry = try await ledger.value(Self.uuids + digits) else { return nil }
        let key = ObjectKey(tenant: entry.text("tenant"), kind: .job, name: entry.text("name"))
        return try await current(key).flatMap { PingTask($0.body)?.digits == digits ? $0 : nil }
    }

    /// The writes that update the UUID index, and delete the state of jobs that take no more pings.
    func pingWrites(for steps: [Replacement]) async throws -> [LedgerWrite] {
        var (writes, named) = ([LedgerWrite](), Set<String>())
        for (edit, former) in steps where edit.key.kind == .job {
            let old = former.flatMap { PingTask($0.body) }
            let new = edit.body.flatMap { PingTask($0) }
            if let former, old != nil, new == nil {
                writes.append(.remove(PingState.prefix + former.uid.text))
            }
            guard old?.digits != new?.digits || edit.formerKey != nil else { continue }
            if let digits = old?.digits, digits != new?.digits {
                writes.append(.remove(Self.uuids + digits))
            }
            guard let digits = new?.digits else { continue }
            guard UID(digits) != former?.uid else {
                throw Problems.apps.uuidIsUID(edit.key.name)
            }
            let namesake = try await replica.object(uid: UID(digits))
            let holder = try await job(withUUID: digits)
            let isRepeated = !named.insert(digits).inserted
            let isHeldByAnother = holder != nil && holder?.key != edit.formerKey
            let isUIDOfAnother = namesake.map { !$0.isDeleted && $0.key != edit.key } ?? false
            if isRepeated || isHeldByAnother || isUIDOfAnother {
                throw Problems.apps.uuidTaken(edit.key.name)
            }
            let job: Value = ["tenant": .string(edit.key.tenant), "name": .string(edit.key.name)]
            writes.append(.setting(Self.uuids + digits, to: job))
        }
        return writes
    }
}

extension PingTask {
    init?(_ body: [UInt8]) {
        guard case .ping(let task)? = JobDocument.salvage(body)?.job.spec.task else { return nil }
        self = task
    }

    fileprivate var digits: String? { uuid.flatMap(Self.digits) }
}
