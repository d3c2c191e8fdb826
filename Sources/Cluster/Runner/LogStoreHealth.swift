// Notifies the node when the runner's calls to the log store keep failing.

internal import LogSink
internal import Platform
internal import Vocabulary

/// Tracks log store calls, and writes a status file for the node while they keep failing or hang.
///
/// A failure is reported well before ``RunLog/retryTimeout`` runs out and a log is given up.
struct LogStoreHealth {
    private(set) var calls = ActivityHealth(threshold: Timings().failingActivity)
    private let file: String
    private let log: DaemonLog
    /// The failure that the status file currently holds; `nil` if there is no file.
    private var reported: String?
    private var openCalls = 0
    fileprivate var isCheckScheduled = false

    init(dataFolder: String, log: DaemonLog) {
        file = RunnerFile.logFailure.path(in: dataFolder)
        self.log = log
        FileStore.discard(file)
    }

    /// Records the start of a call and returns its ticket; an `isSlow` call may take many minutes.
    mutating func begin(_ call: Activity, isSlow: Bool = false, at now: MonotonicInstant) -> Int {
        openCalls += 1
        return calls.begin(call, isSlow: isSlow, at: now)
    }

    /// Records the outcome of a call; an error about one log is no failure of the store.
    mutating func end(_ ticket: Int, error: LogError?, at now: MonotonicInstant) {
        let failure: LogError? =
            switch error {
            case .unavailable?, .tooManyConnections?, .misconfigured?, .full?: error
            case .closed?, .noSuchLog?, .gap?, nil: nil
            }
        calls.end(ticket, error: failure.map { "\($0)" }, at: now)
        openCalls -= 1
    }

    /// Whether the state can change by time alone.
    fileprivate var needsCheck: Bool { openCalls > 0 || reported != nil }

    /// Writes or removes the file, according to the calls so far.
    mutating func updateFile(at now: MonotonicInstant) {
        let failure: String? =
            switch calls.failures(at: now).min(by: { $0.key < $1.key })?.value {
            case .failing(let error)?: error
            case .hanging?: "it does not respond"
            case nil: nil
            }
        guard failure != reported else { return }
        do {
            if let failure {
                try FileStore.replace(file, with: Array(failure.utf8))
            } else {
                FileStore.discard(file)
            }
            reported = failure
        } catch {
            log.warning("log.failure-not-reported", ["error": "\(error)"])
        }
    }
}

extension RunLogWriter {
    /// Makes a call to the log store, and records its outcome in ``health``.
    func callLogStore<Result>(
        _ call: Activity,
        isSlow: Bool = false,
        _ body: () async throws -> Result
    ) async throws(LogError) -> Result {
        let ticket = health.begin(call, isSlow: isSlow, at: SystemClock.monotonic)
        scheduleLogStoreCheck()
        var failure: LogError?
        defer { health.end(ticket, error: failure, at: SystemClock.monotonic) }
        do {
            return try await body()
        } catch {
            let error = error as? LogError ?? .unavailable("\(error)")
            failure = error
            throw error
        }
    }

    private func scheduleLogStoreCheck() {
        guard !health.isCheckScheduled else { return }
        health.isCheckScheduled = true
        schedule(after: .seconds(2)) { writer in
            writer.health.isCheckScheduled = false
            writer.health.updateFile(at: SystemClock.monotonic)
            if writer.health.needsCheck { writer.scheduleLogStoreCheck() }
        }
    }
}

extension RunManager {
    /// Removes old logs, which also checks the log store while no task prints.
    func pruneLogs(_ policy: LogRetention) async throws(LogError) -> PrunedLogs {
        try await logWriter.callLogStore(.loop("prune"), isSlow: true) {
            try await logWriter.sink.prune(policy)
        }
    }
}
