internal import LockLease
internal import LogSink
internal import Sealing
internal import Vocabulary

/// The pending writes of one run's log to the log store, in order.
///
/// A failed write is retried at the same offset, so an attempt that did succeed leaves no
/// duplicates. The backoff grows up to ``longestPause``. The task is not blocked meanwhile: the
/// head and tail of its output are kept, within the limit of ``OutputBacklog``. The output is
/// abandoned ``retryTimeout`` after the run ends. Once the sink recovers, ``remnant(at:)`` records
/// in the log how much was lost.
///
/// It is a class, since a dictionary would copy a large struct on each read.
final class RunLog {
    /// The next call to the sink, which is the log store.
    enum Work {
        case open
        case findEnd
        case append(LogBatch, at: Int64)
        case saveFacts(RunFacts)
        case close

        var name: String {
            switch self {
            case .open: "open"
            case .findEnd: "find"
            case .append: "append"
            case .saveFacts: "note"
            case .close: "close"
            }
        }
    }

    /// The minimum interval between writes of a run's facts: its progress and results.
    private static let factsInterval = Duration.milliseconds(200)
    /// How long after the run ends writes are still retried.
    static let retryTimeout = Duration.seconds(60)
    static let firstPause = Duration.milliseconds(100)
    static let longestPause = Duration.seconds(5)

    let job: UID
    let keep: Retention
    var collector = OutputCollector()
    /// Whether a write is in flight; one write at a time preserves the order.
    var isWriting = false
    /// Whether the buffered lines should be written without waiting for more.
    var isDue = false
    /// Whether writing is deferred until the task prints something or fails.
    var isHeldBack = false
    /// Whether output is being buffered so that a short run's log can be stored in a single write.
    ///
    /// This ends within 50 ms after a line is printed, or when the output grows too large.
    var canStoreWhole = false
    /// Whether retention counts the log among those of failed runs.
    var hasRunFailed = false
    /// Whether a previous process, or a write of unknown outcome, may have stored the whole log.
    private var mayBeStored = false
    private var mask = SecretMask.none
    private var lastPrinted: MonotonicInstant?
    private var isOpen = false
    /// The log's end offset; `nil` if it must be looked up, because a previous process wrote it.
    private var end: Int64? = 0
    /// Lines that the sink has not acknowledged yet.
    private var unacknowledged: LogBatch?
    private var isEnding = false
    /// Whether no more writes will be made, because the log was closed or given up.
    private(set) var isComplete = false
    private var progress = ProgressReader()
    private var facts = RunFacts()
    private var hasUnwrittenFacts = false
    private var nextFactsAt: MonotonicInstant?
    /// The number of consecutive failed attempts.
    private(set) var failures = 0
    /// When the next try is due after one that failed.
    private(set) var retryAt: MonotonicInstant?
    private var giveUpAt: MonotonicInstant?
    /// Whether retries timed out before the sink had the whole log.
    private(set) var isAbandoned = false
    private(set) var lostBytes = 0
    /// The message to report about the run while the log store is full.
    private(set) var loss: String?

    init(job: UID, keep: Retention) {
        self.job = job
        self.keep = keep
    }

    /// Continues a log where a previous runner process stopped writing.
    convenience init(continuing order: RunOrder) {
        self.init(job: order.grant.key.job, keep: order.spec.keep)
        end = nil
    }

    /// Whether the log may already exist, with an end that has not been looked up yet.
    var isContinued: Bool { end == nil }
    /// Whether the reader should stop until the sink has caught up.
    var isFull: Bool { !isFailing && collector.pendingBytes >= 2 * OutputCollector.batchLimit }
    /// Whether reading may resume; a failing sink loses output but never blocks a run.
    var hasCapacity: Bool { isFailing || collector.pendingBytes <= OutputCollector.batchLimit }
    var isFailing: Bool { failures > 0 }

    /// Buffers task output.
    ///
    /// Output that follows `quietPeriod` of silence is marked as due, so that followers see it
    /// without delay, unless ``canStoreWhole`` defers it. `share` is the most bytes to buffer while
    /// the log store is failing.
    func append(
        _ bytes: [UInt8],
        from stream: LogStream,
        within share: Int,
        quietPeriod: Duration,
        at now: MonotonicInstant,
        _ wall: Instant
    ) {
        if !bytes.isEmpty, stream != .note { isHeldBack = false }
        collector.limit = isFailing ? share : OutputCollector.pendingLimit
        collector.append(bytes, from: stream, at: wall)
        let silence = lastPrinted?.duration(to: now)
        if silence.isNil(orAtLeast: quietPeriod) { isDue = true }
        lastPrinted = now
    }

    func addNote(_ text: String, at wall: Instant) {
        collector.addNote(masked(text), at: wall)
    }

    /// Sets a result that the task cannot change; an empty value removes it.
    func record(result name: String, _ value: String) {
        progress.reserve(name)
        facts.results[name] = value.isEmpty ? nil : value
        hasUnwrittenFacts = true
    }

    /// Records the build of the worker that started the run, unless it has no build number.
    func record(build: Int) {
        guard build > 0 else { return }
        facts.build = build
        hasUnwrittenFacts = true
    }

    /// The lengths of secrets that are also masked in their base64 form.
    ///
    /// Longer ones are not, because the three possible alignments take four times the space.
    static let passwordBytes = SecretMask.minLength...1_024

    /// Masks `secrets` in all later output and notes.
    ///
    /// Password-sized ones are also masked in base64, as Basic authentication sends them.
    func hide(_ secrets: [[UInt8]]) {
        guard !secrets.isEmpty else { return }
        let passwords = secrets.filter { Self.passwordBytes.contains($0.count) }
        mask = SecretMask(secrets + passwords.flatMap(Base64.fragments).map { Array($0.utf8) })
        collector = OutputCollector(mask: mask)
    }

    /// Returns `text` with the run's secrets masked, since other programs' messages may quote them.
    func masked(_ text: String) -> String { mask.masking(text) }

    /// The task's results that are passed to later jobs, and those dropped.
    func results(at wall: Instant) -> (passed: [String: String], dropped: [String: ResultLoss]) {
        // The lines that are not written yet are read on copies, so that writing finds them again.
        var (collector, progress, facts) = (collector, progress, facts)
        collector.endLines(at: wall)
        facts.update(with: progress.read(collector.takeBatch()))
        var dropped = progress.dropped
        let all = facts.results.filter { dropped[$0.key] == nil }
        let passed = all.forwardedResults
        for name in all.keys where passed[name] == nil { dropped[name] = .total }
        return (passed, dropped)
    }

    func finish(at now: MonotonicInstant, _ wall: Instant) {
        collector.endLines(at: wall)
        isEnding = true
        isHeldBack = false
        giveUpAt = now + Self.retryTimeout
    }

    /// Whether lines or facts are pending, and will only be written by a later flush.
    var isWaiting: Bool { !collector.isEmpty || hasPendingFacts }
    /// Whether facts are pending because they changed too soon after the last write.
    var hasPendingFacts: Bool { hasUnwrittenFacts && isOpen && !isFailing }

    /// Takes the next write from the pending lines and facts; `nil` if there is nothing to do now.
    func next(at now: MonotonicInstant) -> Work? {
        guard !isComplete, !isHeldBack else { return nil }
        if canStoreWhole, !isEnding, collector.pendingBytes <= WholeLog.byteLimit { return nil }
        canStoreWhole = false
        if let retryAt, now < retryAt { return nil }
        guard isOpen else { return .open }
        guard let end else { return .findEnd }
        if let unacknowledged { return .append(unacknowledged, at: end) }
        if isDue || isEnding || collector.pendingBytes >= OutputCollector.batchLimit {
            let batch = collector.takeBatch()
            if !batch.isEmpty {
                read(batch)
                unacknowledged = batch
                return .append(batch, at: end)
            }
        }
        isDue = false
        if hasUnwrittenFacts, isEnding || nextFactsAt.isNil(orAtMost: now) {
            hasUnwrittenFacts = false
            nextFactsAt = now + Self.factsInterval
            return .saveFacts(facts)
        }
        return isEnding ? .close : nil
    }

    /// Takes a finished, short, unflushed log for one write; on failure it is written in steps.
    func takeWhole(of run: RunID) -> WholeLog? {
        guard canStoreWhole, isEnding, collector.pendingBytes <= WholeLog.byteLimit else {
            return nil
        }
        let lines = collector.takeBatch()
        read(lines)
        unacknowledged = lines.isEmpty ? nil : lines
        canStoreWhole = false
        isWriting = true
        mayBeStored = true
        var whole = WholeLog(lines, of: run, job: job, keep: keep)
        whole.facts = facts
        whole.hasFailed = hasRunFailed
        return whole
    }

    /// Extracts progress and results from `batch`, in which secrets are already masked.
    private func read(_ batch: LogBatch) {
        let lines = progress.read(batch)
        guard !lines.isEmpty else { return }
        facts.update(with: lines)
        hasUnwrittenFacts = true
    }
}

// MARK: - Outcomes of writes

extension RunLog {
    /// Records that `work` succeeded; `end` is the log's new end offset, if `work` returns one.
    func succeeded(_ work: Work, end: Int64?) {
        failures = 0
        retryAt = nil
        loss = nil
        switch work {
        case .open: isOpen = true
        case .findEnd: self.end = end
        case .append:
            self.end = end
            unacknowledged = nil
        case .saveFacts: break
        case .close: isComplete = true
        }
    }

    /// Schedules a retry of `work`, unless a retry cannot help or the deadline has passed.
    func failed(_ work: Work, _ error: LogError, at now: MonotonicInstant, _ wall: Instant) {
        switch error {
        case .closed:
            // This is expected for a log inherited from a previous process.
            if case .findEnd = work { mayBeStored = true }
            if mayBeStored { isComplete = true } else { giveUp() }
            return
        case .noSuchLog:
            switch work {
            case .findEnd, .close:
                isComplete = true
                return
            case .open, .append, .saveFacts:
                // The sink has lost the log, so it restarts from offset 0.
                if let end, end > 0 { noteLoss(of: end, at: wall) }
                isOpen = false
                end = 0
            }
        case .gap(_, from: let present, to: let start):
            noteLoss(of: max(0, start - present), at: wall)
            end = present
        case .full: loss = "its output is kept up to byte \(end ?? 0) only: \(error)"
        case .unavailable, .tooManyConnections, .misconfigured: break
        }
        // Facts are not resent as they were; the next write takes the current ones.
        if case .saveFacts = work { hasUnwrittenFacts = true }
        if let giveUpAt, now >= giveUpAt {
            isAbandoned = true
            return giveUp()
        }
        let pause = Self.firstPause * (1 << min(failures, 10))
        failures += 1
        retryAt = now + min(pause, Self.longestPause)
    }

    /// Inserts a note before the pending lines, saying that the sink has lost `count` bytes.
    private func noteLoss(of count: Int64, at wall: Instant) {
        let text = "\(count) bytes are missing here: the log store lost them"
        var batch = LogBatch([LogLine(stream: .note, at: wall, text: Array(text.utf8))])
        if let unacknowledged { batch.append(unacknowledged) }
        unacknowledged = batch
    }

    private func giveUp() {
        lostBytes = (unacknowledged?.size ?? 0) + collector.discard()
        unacknowledged = nil
        isComplete = true
    }

    /// A continuation of this abandoned log, to write once the log store recovers; it holds only a
    /// note on how many bytes were lost.
    func remnant(at wall: Instant) -> RunLog {
        let rest = RunLog(job: job, keep: keep)
        rest.isOpen = isOpen
        rest.end = nil
        rest.hasRunFailed = hasRunFailed
        if lostBytes > 0 { rest.addNote(OutputBacklog.note(onMissing: lostBytes), at: wall) }
        return rest
    }
}
