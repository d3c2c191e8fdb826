// Starts tasks without letting the loop wait for a file, a user or a program that a job has named.

internal import LockLease
internal import Platform
internal import Vocabulary

/// The starts that are under way on other threads, including those whose runs have ended.
struct StartsInProgress {
    /// How long a start blocks the next one, so that quick starts keep their order on few threads.
    private static let turn = Duration.milliseconds(5)

    var tasks: [RunID: StartingTask] = [:]
    var latest: RunID?
    /// Whether the loop has a timer that begins the next order.
    var isResumeArmed = false

    /// The time until which no other order is begun, if the latest start still has its turn.
    var busyUntil: MonotonicInstant? {
        guard let latest, let start = tasks[latest] else { return nil }
        let end = start.beganAt + Self.turn
        return SystemClock.monotonic < end ? end : nil
    }
}

extension RunManager {
    /// How many threads may hang in starts of one job's definition after their runs have ended.
    private static let abandonedStartLimit = 4

    /// Begins the next order at `time`, with only one such timer, since each would arm another.
    func resumeStarts(at time: MonotonicInstant) {
        guard !starts.isResumeArmed else { return }
        starts.isResumeArmed = true
        schedule(at: time) { manager in
            manager.starts.isResumeArmed = false
            manager.startNext()
        }
    }

    func launch(_ entry: Active) {
        let order = entry.order
        let run = order.grant.run
        guard isTrusted(order) else {
            let why = Reasons.endings.notStarted("its node could not reach the store in time")
            return handle(.declined(why), for: run)
        }
        do throws(SystemError) {
            try journal.recordIntent(order)
        } catch {
            // Without a journal entry, the run's processes could outlive the runner undetected.
            fitness.isJournalInDoubt = true
            let why = Reasons.endings.journalUnwritable("\(error)")
            return giveBack(run, forHostError: "\(error)", as: why)
        }
        do throws(SpawnError) {
            let tenantHost = try host(of: order.name.tenant)
            if PreparedTask.mayBlock(order) {
                try prepareOffLoop(entry, at: tenantHost)
            } else {
                try adopt(PreparedTask(order, at: tenantHost, folders: folders, as: nil), as: entry)
            }
            handle(.started, for: run)
        } catch {
            failStart(of: run, with: error)
        }
    }

    private func prepareOffLoop(_ entry: Active, at tenantHost: TenantHost) throws(SpawnError) {
        let (order, run) = (entry.order, entry.order.grant.run)
        let hanging = starts.tasks.filter { runs[$0] == nil && $1.definition == order.grant.digest }
        if hanging.count >= Self.abandonedStartLimit, let why = hanging.first?.value.obstacle {
            throw .forbidden("not started, because earlier starts of this job hang: \(why)")
        }
        let start = StartingTask(of: order) { [loop, weak self] in
            loop.call { [weak self] in self?.assumeIsolated { $0.handle(.startCancelled, for: run) }
            }
        }
        do throws(SystemError) {
            try BlockingCalls.start { [loop, folders, weak self] in
                let prepared = PreparedTask(order, at: tenantHost, folders: folders, as: start)
                loop.call { [weak self] in self?.assumeIsolated { $0.finishStart(prepared, start) }
                }
            }
        } catch {
            throw .system(error)
        }
        starts.tasks[run] = start
        starts.latest = run
        entry.task = start
        schedule(after: StartingTask.patience) { manager in
            guard manager.runs[run] != nil, let why = manager.starts.tasks[run]?.obstacle else {
                return
            }
            manager.logWriter.addNote(why.text, in: run)
        }
    }

    private func finishStart(_ prepared: PreparedTask, _ start: StartingTask) {
        let run = prepared.inputs.order.grant.run
        starts.tasks[run] = nil
        defer { startNext() }
        guard let entry = runs[run] else {
            // The run has ended meanwhile, so a command that has started after all is killed.
            guard case .success(.shell(let late)) = prepared.work else { return }
            let task = ShellRun(late, on: loop) { _ in }
            task.end(.kill, in: snapshotOfThisTurn())
            return task.release()
        }
        // If the task was stopped before it had a child, `.startCancelled` ends its run instead.
        guard !start.child.isCancelled else { return }
        do throws(SpawnError) {
            try adopt(prepared, as: entry)
            if entry.isPaused { entry.task?.pauseOutput() }
            if let signal = start.missedSignal { entry.task?.end(signal, in: ProcessSnapshot()) }
        } catch {
            failStart(of: run, with: error)
        }
    }

    private func adopt(_ prepared: PreparedTask, as entry: Active) throws(SpawnError) {
        let run = entry.order.grant.run
        logWriter.logs[run]?.hide(prepared.hidden.map { Array($0.utf8) })
        entry.task = try makeTask(prepared)
        log.debug("run.started", ["run": run.text, "job": entry.order.name.description])
        guard let leader = entry.task?.processID.flatMap(ProcessTable.entry(of:)) else { return }
        do throws(SystemError) {
            try journal.record(run, leader: leader)
        } catch {
            // The intent is journaled, so the next runner finds the processes by their environment.
            log.warning("run.unrecorded", ["run": run.text, "error": "\(error)"])
        }
    }
}
