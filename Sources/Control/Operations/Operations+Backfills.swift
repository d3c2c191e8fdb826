// Past instants that are to run after all.

internal import CronEval
internal import Gossip
package import LockLease
internal import Manifests
internal import Sealing
package import Vocabulary

/// What became of a wish to run instants of the past.
package struct Backfill: Equatable, Sendable {
    /// What became of one instant.
    package struct Item: Equatable, Sendable {
        package let instant: Instant
        package let verdict: BackfillVerdict
    }

    package let job: ObjectKey
    /// Oldest first.
    package let items: [Item]
    /// Where to go on if more were due than were wanted.
    package let next: Instant?
    /// The pause of the job, during which nothing of it starts.
    package let pause: Pause?
    /// By which it is listed; `nil` for a plan, and if nothing starts.
    package let id: String?
    /// Whether the job's chain has one of its instants at a time; `nil` if there is no chain.
    package let isSerial: Bool?
    /// The later jobs of its chain that are paused now.
    package let pausedFollowers: [String]
    /// The jobs whose ends each instant is judged by.
    package let preconditions: [String]
}

extension Operations {
    /// Starts a job for instants of the past that surely never ran.
    ///
    /// Instants are those of the schedules that were in force then, pauses included; before the job
    /// was made, those that its present schedule would have named.
    ///
    /// - Parameters:
    ///   - name: The job.
    ///   - wish: Which instants.
    ///   - expectation: What the job is to be like.
    ///   - caller: Who wants it.
    ///   - intent: Whether to do it, or only to see what would become of each instant.
    /// - Returns: What became of each instant, or would.
    /// - Throws: What is wrong with the wish, that there are too many instants, that there is no
    ///   such job, or that it has never had a schedule.
    /// - Complexity: Two reads of the store, and one write for each 500 instants.
    package func backfill(
        _ name: String,
        _ wish: BackfillWish,
        expecting expectation: ObjectExpectation = .anything,
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws(Problem) -> Backfill {
        try caller.demand(.backfillJob)
        try wish.check(at: clock.now)
        let (record, job) = try await editor.job(name, tenant: caller.tenant)
        try expectation.check(record)
        try await demandApprover(before: [record], caller)
        guard !wish.isParallel || !job.spec.flow.isSerial else {
            throw .field("parallel", Refusals.starts.parallelOfSerial(name))
        }
        let (instants, next) = try await instants(of: record, job, wish)
        var wish = wish
        // A node of an earlier release would start the next instant all the same.
        wish.isParallel = wish.isParallel || !fleet.lacking(.serialChains).isEmpty
        let id = try await id(of: wish, record, intent)
        try await demandRoomToWait(of: record, for: instants.count) { () throws(Problem) in
            try await write(instants, of: record.key, wish, nil, caller, .trial).count(
                where: \.isStart
            )
        }
        let verdicts = try await write(instants, of: record.key, wish, id, caller, intent)
        let hasStarts = intent != .trial && verdicts.contains(where: \.isStart)
        if hasStarts { await fleet.tellOfStarts() }
        let followers = try await chain(of: record).dropFirst()
        return Backfill(
            job: record.key,
            items: zip(instants, verdicts).map { .init(instant: $0, verdict: $1) },
            next: next,
            pause: job.pause(at: clock.now),
            id: hasStarts ? id : wish.continued,
            isSerial: followers.isEmpty ? nil : !wish.isParallel,
            pausedFollowers: followers.filter { $0.job?.isPaused(at: clock.now) == true }.map(
                \.name
            ),
            preconditions: job.spec.flow.after.keys.sorted()
        )
    }

    /// The same for a repetition of the request.
    private func id(
        of wish: BackfillWish,
        _ job: ObjectRecord,
        _ intent: Intent
    ) async throws(Problem) -> String? {
        if let id = wish.continued {
            let record = try await backfillRecord(id, in: job.key.tenant)
            guard record?.job == job.uid, record?.cancelledBy == nil else {
                throw .field(
                    "continues",
                    Refusals.starts.backfillNotContinued(id.cut(to: 40).plain)
                )
            }
            return id
        }
        guard case .change(let request) = intent else { return nil }
        return String(Hashing.digest(Array(request.text.utf8)).description.prefix(10))
    }

    /// What was due, as much of it as is wanted, and the first instant beyond that.
    private func instants(
        of record: ObjectRecord,
        _ job: Job,
        _ wish: BackfillWish
    ) async throws(Problem) -> (wanted: [Instant], next: Instant?) {
        let timeline = JobTimeline(
            record: record,
            job: job,
            calendars: await calendars.all(of: job, in: record.key.tenant),
            zones: editor.zones
        )
        guard timeline.spans.contains(where: { $0.stretch.schedule != nil }) else {
            throw Refusals.starts.noScheduleToBackfill(record.key.name)
        }
        let limit = wish.limit ?? BackfillWish.unasked
        var found = timeline.instants(from: wish.from, through: wish.to, limit: limit + 1)
        guard found.count > limit, let next = found.popLast() else { return (found, nil) }
        guard wish.limit == nil else { return (found, next) }
        throw Refusals.starts.backfillTooLong(limit, limit + 1, next, BackfillWish.most)
    }

    private func write(
        _ instants: [Instant],
        of job: ObjectKey,
        _ wish: BackfillWish,
        _ backfill: String?,
        _ caller: Caller,
        _ intent: Intent
    ) async throws(Problem) -> [BackfillVerdict] {
        var verdicts: [BackfillVerdict] = []
        for start in stride(from: 0, to: instants.count, by: BackfillOrder.limit) {
            var order = BackfillOrder(
                job: job,
                instants: Array(instants[start..<min(start + BackfillOrder.limit, instants.count)]),
                isAgain: wish.isAgain,
                isPlan: intent == .trial
            )
            order.isParallel = wish.isParallel
            order.id = backfill
            // Each order of one request is remembered by itself.
            let id =
                switch intent {
                case .change(let request): RequestID("\(request.text)+\(start)")
                case .trial: RequestID.random
                }
            verdicts += try await write(order, id: id, as: caller)
        }
        return verdicts
    }

    /// Sends the same request again if nobody can tell what became of it.
    private func write(
        _ order: BackfillOrder,
        id: RequestID,
        as caller: Caller
    ) async throws(Problem) -> [BackfillVerdict] {
        let span = (order.instants.prefix(1) + order.instants.suffix(1)).map(\.description)
        let entry = audit(
            "job.backfill",
            order.job.name,
            by: caller,
            diff: ["instants: \(span.joined(separator: " … "))"]
        )
        var attempt = 0
        while true {
            do throws(StoreError) {
                return try await store.backfill(order, id: id, author: caller.name, posting: entry)
            } catch {
                attempt += 1
                guard case .unknown = error, attempt < 5 else { throw Problem(error) }
            }
        }
    }
}
