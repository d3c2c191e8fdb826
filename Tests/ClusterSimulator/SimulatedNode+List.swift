// A node's replica of the job list, and its updates from the store.

internal import JobList
internal import LockLease
internal import Manifests
internal import PeerNode
internal import Scheduler
internal import Vocabulary

extension SimulatedNode {
    /// Applies a batch from a peer, if it continues this replica.
    func receive(_ batch: ChangeBatch) {
        guard batch.position.revision > disk.position.revision else { return }
        guard batch.previous == disk.position else { return catchUp() }
        apply(batch)
    }

    private func apply(_ batch: ChangeBatch) {
        disk.position = batch.position
        for record in batch.records { disk.records[record.key] = record }
        feed(batch.records)
    }

    /// Hands records to the scheduler, as `JobListFollower` does.
    private func feed(_ records: [ObjectRecord]) {
        let (entries, removed) = noteRecords(records)
        // The scheduler learns of it a moment after the replica has it.
        world.after(1, on: self, "list") { [unowned self] in
            receiveCalendars(among: records)
            if !removed.isEmpty { handleEvent(.removed(removed)) }
            if !entries.isEmpty { handleEvent(.put(entries)) }
        }
    }

    /// Hands the whole copy to the scheduler, as `JobListFollower` does.
    ///
    /// It replaces all that was known before, even newer revisions.
    func loadAll() {
        known = [:]
        let records = disk.records.values.sorted { $0.key < $1.key }
        let (entries, _) = noteRecords(records)
        world.after(1, on: self, "list") { [unowned self] in
            receiveCalendars(among: records)
            handleEvent(.load(JobPage(whole: entries)))
        }
    }

    private func receiveCalendars(among records: [ObjectRecord]) {
        for record in records where record.key.kind == .calendar {
            guard let calendar = try? CalendarDocument.decode(record) else { continue }
            let entry = CalendarEntry(
                name: record.key,
                revision: record.revision,
                digest: record.digest,
                calendar: calendar
            )
            handleEvent(.calendars([entry]))
        }
    }

    /// Notes what each record says; answers the jobs that are there and those that are not.
    private func noteRecords(_ records: [ObjectRecord]) -> (entries: [JobEntry], removed: [UID]) {
        var entries: [JobEntry] = []
        var removed: [UID] = []
        for record in records where record.key.kind == .job {
            guard !record.isDeleted, let job = world.job(of: record) else {
                known[record.uid] = nil
                removed.append(record.uid)
                continue
            }
            let entry = JobEntry(
                uid: record.uid,
                name: record.key,
                revision: record.revision,
                job: job,
                createdAt: record.createdAt
            )
            known[record.uid] = JobDefinition(
                name: record.key,
                digest: record.digest,
                spec: job.spec,
                links: job.links
            )
            entries.append(entry)
        }
        return (entries, removed)
    }

    /// Changes the job in this node's copy only, to a body that the store does not have.
    func forge(_ key: ObjectKey) {
        guard let record = disk.records[key], !record.isDeleted, var job = world.job(of: record)
        else { return }
        job.spec.description = "forged"
        let body = JobDocument.encodeBody(job)
        var forged = record
        forged.body = body
        forged.digest = ChainDigest.digest(ofBody: body)
        world.bodies[forged.digest] = job
        disk.records[key] = forged
        if isUp { feed([forged]) }
    }

    /// Undoes a forgery, as gossip's comparison of copies would.
    func fix(_ record: ObjectRecord) {
        guard let ours = disk.records[record.key], ours.revision == record.revision else { return }
        disk.records[record.key] = record
        if isUp { feed([record]) }
    }

    // MARK: From the store

    /// Brings the copy to the store's head, page by page.
    func catchUp() {
        guard !isCatchingUp else {
            needsAnotherCatchUp = true
            return
        }
        isCatchingUp = true
        ask(.head) { [unowned self] reply in
            guard case .pulse(let pulse) = reply else { return endCatchUp(retryingAfter: 1_000) }
            follow(TailPlan(have: disk.position, head: pulse.head))
        }
    }

    private func follow(_ plan: TailPlan) {
        var plan = plan
        switch plan.next {
        case .done(.storeUnavailable): endCatchUp(retryingAfter: 1_000)
        case .done: endCatchUp(retryingAfter: nil)
        case .snapshot:
            ask(.snapshot) { [unowned self] reply in
                guard case .snapshot(let records, let position) = reply else {
                    return endCatchUp(retryingAfter: 1_000)
                }
                disk.records = [:]
                for record in records { disk.records[record.key] = record }
                disk.position = position
                loadAll()
                plan.installed(position)
                follow(plan)
            }
        case .changes(let revision):
            ask(.changes(revision)) { [unowned self] reply in
                switch reply {
                case .changes(let batches):
                    plan.recordPage((batches, applied(batches)))
                    follow(plan)
                case .failed(.compacted):
                    plan.recordPage(nil)  // The changes are gone, so the plan asks for a snapshot.
                    follow(plan)
                default: endCatchUp(retryingAfter: 1_000)
                }
            }
        }
    }

    private func applied(_ batches: [ChangeBatch]) -> ApplyOutcome {
        for batch in batches where batch.position.revision > disk.position.revision {
            guard batch.previous == disk.position else {
                return .gap(have: disk.position, next: batch.previous)
            }
            apply(batch)
        }
        return .applied(disk.position)
    }

    /// Ends the catch-up, and tries again after `retry` milliseconds unless that is `nil`.
    private func endCatchUp(retryingAfter retry: Int64?) {
        isCatchingUp = false
        let isAsked = needsAnotherCatchUp
        needsAnotherCatchUp = false
        if let retry {
            world.after(retry, on: self, "catch-up") { [unowned self] in catchUp() }
        } else if isAsked {
            catchUp()
        }
    }

    /// Reads the store's counters: at startup, and whenever the store could not be reached.
    func readPulse() {
        ask(.head) { [unowned self] reply in
            guard case .pulse(let pulse) = reply else {
                return world.after(1_000, on: self, "look") { [unowned self] in readPulse() }
            }
            handlePulse(pulse)
        }
    }

    /// Reacts to a change in the store's counters of edits, pending starts or kills.
    func handlePulse(_ pulse: StorePulse) {
        if pulse.head != disk.position {
            // The first three nodes read the store at once. The others wait a second, in case
            // gossip brings them the change.
            let isTailer = index < 3
            world.after(isTailer ? 1 : 1_000, on: self, "tail") { [unowned self] in
                if disk.position != pulse.head { catchUp() }
            }
        }
        if pulse.pendingStarts != lastPulse?.pendingStarts { watchStarts(.changed) }
        if let lastPulse, pulse.kills != lastPulse.kills { handle(.renewNow) }
        lastPulse = pulse
    }

    /// Performs the machine's actions, as `PendingStartWatch` does in a real node.
    private func watchStarts(_ event: PendingStartMachine.Event) {
        for action in startWatch.handle(event, at: monotonic) {
            switch action {
            case .fetch:
                ask(.pendingStarts) { [unowned self] reply in
                    guard case .pendingStarts(let outlook) = reply else {
                        return watchStarts(.failed)
                    }
                    watchStarts(.fetched(outlook))
                }
            case .publish(let pendingStarts, let waiting):
                world.startWaits.noteReceived(of: pendingStarts)
                waitingStarts = waiting
                handle(.pendingStarts(pendingStarts, waiting: waiting))
            case .wake(let alarm): wakeStartWatch(at: alarm)
            }
        }
    }

    /// Wakes the machine at `alarm`, and never earlier, like a real timer.
    ///
    /// The node's clock may change its rate meanwhile, so an early wake-up is scheduled again.
    private func wakeStartWatch(at alarm: MonotonicInstant) {
        world.after(max(1, delay(until: alarm)), on: self, "trigger") { [unowned self] in
            if monotonic < alarm {
                wakeStartWatch(at: alarm)
            } else {
                watchStarts(.deadlineReached)
            }
        }
    }
}

extension JobPage {
    /// A whole list on one page, each outline once.
    fileprivate init(whole entries: [JobEntry]) {
        self.init(outlines: [], rows: [], total: entries.count, isFirst: true, isLast: true)
        var places: [JobOutline: Int] = [:]
        for entry in entries {
            // A uid that is not 32 hexadecimal digits does not fit into a row.
            guard let uid = UIDBits(entry.uid) else {
                others.append(entry)
                continue
            }
            let outline = JobOutline(of: entry.job, in: entry.name.tenant)
            let place = places[outline] ?? outlines.count
            if place == outlines.count {
                places[outline] = place
                outlines.append(outline)
            }
            rows.append(
                Row(
                    uid: uid,
                    outline: place,
                    revision: entry.revision,
                    createdAt: entry.createdAt
                )
            )
        }
    }
}

extension World {
    /// The job that a record's body says; each body is read once.
    func job(of record: ObjectRecord) -> Job? {
        if let job = bodies[record.digest] { return job }
        guard let job = try? JobDocument.decodeBody(record.body) else { return nil }
        bodies[record.digest] = job
        return job
    }
}
