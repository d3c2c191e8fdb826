internal import API
internal import Documents
internal import LockLease
internal import LogSink
internal import MemberAPI
internal import Operations
internal import Platform
internal import Vocabulary

/// A page of a backup, which collects runs and their logs up to its size limit or time limit.
struct RunPage {
    /// A log with its first page, or why there is none.
    private typealias OpenedLog = Result<(log: LogBackup, first: SavedLog), Problem>

    /// The number of logs requested at once, so that a silent node costs only one timeout.
    static let runLimit = 32
    private static let byteLimit = 1 << 20
    private static let timeLimit = Duration.seconds(3)

    /// Fetches logs from the nodes that hold them.
    private let origin: LogProxy
    private let begunAt = SystemClock.monotonic
    private var runs: [RunRecord] = []
    private var logs: [Value] = []
    private var missing: [BackupContents.MissingLog] = []
    private var counts: [String: Int] = [:]
    private var byteCount = 0

    init(origin: LogProxy) {
        self.origin = origin
    }

    var contents: BackupContents {
        let past = runs.map { $0.state.isOpen ? RunEvent.claimed($0) : .ended($0) }
        return BackupContents { page in
            page.history = BackupCodec.text(of: past)
            page.logs = logs
            page.missing = missing.map(Encoded.init)
            page.counts = counts
        }
    }

    /// Adds as many `candidates` as fit; returns the next cursor, or `nil` if no run was added.
    mutating func fill(with candidates: [RunRecord]) async -> BackupCursor? {
        let openings = await candidates.concurrentResults { [origin] in
            await Self.open($0, rest: nil, origin)
        }
        for run in candidates where byteCount < Self.byteLimit {
            guard let opening = openings[run.id] else { continue }
            runs.append(run)
            counts["runs", default: 0] += 1
            if case .failure(let problem) = opening, problem.kind == .notFound {
                counts["logs_expired", default: 0] += 1
            } else if let rest = await read(opening, of: run.id) {
                return .log(run.id, rest: rest)  // The next page continues this log.
            }
        }
        return runs.last.map { .runs(before: $0.id) }
    }

    /// Continues a long log; `run` is `nil` if its record has been pruned meanwhile.
    mutating func fill(
        with rest: Range<Int64>,
        of id: RunID,
        _ run: RunRecord?
    ) async -> BackupCursor {
        guard let run else {
            recordMissingLog(id, because: "Run \(id) was pruned while its log was read.")
            return .runs(before: id)
        }
        let left = await read(await Self.open(run, rest: rest, origin), of: id)
        return left.map { .log(id, rest: $0) } ?? .runs(before: id)
    }

    private static func open(
        _ run: RunRecord,
        rest: Range<Int64>?,
        _ origin: LogProxy
    ) async -> OpenedLog {
        do {
            var log = try await LogBackup(of: run, rest: rest, origin)
            let first = try await log.next()
            return .success((log, first))
        } catch {
            return .failure(error.problem)
        }
    }

    /// Adds pages of one log, and returns the range that is left for the next request.
    private mutating func read(_ opening: OpenedLog, of run: RunID) async -> Range<Int64>? {
        do {
            let opened = try opening.get()
            var log = opened.log
            add(opened.first)
            while !log.rest.isEmpty {
                let isLate = begunAt.duration(to: SystemClock.monotonic) > Self.timeLimit
                guard byteCount < Self.byteLimit, !isLate else { return log.rest }
                add(try await log.next())
            }
            if let why = log.truncationReason {
                recordMissingLog(run, because: why)
            } else {
                counts["logs", default: 0] += 1
            }
        } catch {
            recordMissingLog(run, because: error.problem.detail)
        }
        return nil
    }

    private mutating func add(_ log: SavedLog) {
        let value = log.value
        logs.append(value)
        byteCount += JSON.bytes(value).count
    }

    private mutating func recordMissingLog(_ run: RunID, because why: String) {
        var log = BackupContents.MissingLog()
        log.run = run
        log.why = why
        missing.append(log)
        counts["logs_missing", default: 0] += 1
    }
}
