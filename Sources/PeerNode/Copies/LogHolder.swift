internal import LogSink
internal import MemberAPI
internal import Membership
internal import Platform
internal import Synchronization
internal import Vocabulary

/// Gives access to this node's own logs, its copies of others' logs, and logs from backups.
///
/// A log's origin is the node that wrote it, and its holders are the nodes that store it.
final class LogHolder: Sendable {
    static let surveyPath = "/v1/member/log-holdings"
    static let storePath = "/v1/member/held-logs"
    /// The most logs in one request.
    static let batchLimit = 200
    private static let cutoffLifetime = Duration.seconds(10)

    let name: NodeName
    /// The logs of this node's own runs, except those that went to a shared log store.
    let own: SQLiteLogReader
    /// The copies of other nodes' logs; `nil` if their file cannot be opened.
    let copies: LogCopies?
    let restored: RestoredLogs
    /// Whether this node is handing its logs over, so that no other may rely on it.
    let isLeaving = Mutex(false)
    /// The origins that have gained logs here since their holders were last counted.
    let changedOrigins = Mutex<Set<NodeName>>([])
    private let copyBytes: Int64
    private let lastCutoff = Mutex<(value: LogCutoff?, expiry: MonotonicInstant)?>(nil)

    init(_ settings: NodeSettings, log: DaemonLog) {
        let data = settings.member.dataFolder
        name = settings.member.name
        var path = LogStoreURL.localPath(in: data)
        if case .sqlite(let chosen) = settings.logStore { path = chosen }
        own = SQLiteLogReader(path: path)
        restored = RestoredLogs(path: data + "/restored.db")
        copyBytes = settings.retention.copyBytes
        var opened: LogCopies?
        do throws(LogError) { opened = try LogCopies(dataFolder: data) } catch {
            // This is not fatal: the node just keeps no copies for others.
            log.error("copies.not-opened", ["error": "\(error)"])
        }
        copies = opened
    }

    /// Returns the files with logs that were written elsewhere.
    func copyFiles() throws(LogError) -> [SQLiteLogSink] {
        [copies?.sink, try restored.existing()].compactMap { $0 }
    }

    /// Returns the nodes whose logs may be here, beginning with this one.
    func origins() async throws(LogError) -> [NodeName] {
        var others: Set<NodeName> = []
        for file in try copyFiles() { others.formUnion(try await file.origins()) }
        return [name] + others.subtracting([name]).sorted()
    }

    /// Lists the logs of `origin` by file, without those that ``LogCopier`` is still following.
    func logs(of origin: NodeName) async throws(LogError) -> [(any LogReader, [HeldLog])] {
        var lists: [(any LogReader, [HeldLog])] = []
        if origin == name {
            let includesOpen = isLeaving.withLock { $0 }
            let logs = try await own.heldLogs().filter { includesOpen || $0.length.isComplete }
            lists.append((own, logs))
        }
        for file in try copyFiles() {
            lists.append((file, try await file.heldLogs(of: origin, margin: LogCopies.margin)))
        }
        return lists
    }

    var routes: [Route] {
        [route(Self.surveyPath, holdings), route(Self.storePath, store)]
    }

    private func route(
        _ path: String,
        _ handle: @escaping @Sendable ([Value], LogCopies) async throws -> Value
    ) -> Route {
        .storingLogs(at: path) { [self] call in
            guard let copies else { throw Problems.nodes.noCopiesHere() }
            guard let items = try call.document()["logs"]?.array, items.count <= Self.batchLimit
            else { throw Problems.nodes.logPageMalformed() }
            let answer = try await handle(items, copies)
            // Check this last: a log stored after the handover has begun must not be confirmed.
            return isLeaving.withLock { $0 } ? ["leaving": .bool(true)] : answer
        }
    }

    private func holdings(of items: [Value], _ copies: LogCopies) async throws -> Value {
        let runs = items.compactMap(\.string).map { RunID($0) }
        var holdings = Holdings(lengths: try await own.lengths(of: runs))
        for file in try copyFiles() {
            holdings.lengths.merge(try await file.storedLengths(of: runs)) {
                $0.covers($1) ? $0 : $1
            }
        }
        holdings.cutoff = try await cutoff(of: copies)
        return holdings.value
    }

    /// Returns which copies would be pruned for lack of space, or `nil` if there is room.
    ///
    /// The result is cached, since computing it reads the row of every copy.
    private func cutoff(of copies: LogCopies) async throws(LogError) -> LogCutoff? {
        if let last = lastCutoff.withLock({ $0 }), SystemClock.monotonic < last.expiry {
            return last.value
        }
        // Pruning leaves a full file a little below its limit.
        let value = try await copies.sink.cutoff(ifOver: copyBytes / 10 * 9)
        let expiry = SystemClock.monotonic + Self.cutoffLifetime
        lastCutoff.withLock { $0 = (value: value, expiry: expiry) }
        return value
    }

    /// Encodes a part of `log` for ``storePath``.
    static func item(_ part: SavedLog, of log: HeldLog) -> Value {
        part.value.with([
            "bytes": .of(log.keep.logBytes), "runs": .of(log.keep.runs),
            "age": .integer(log.keep.age.components.seconds),
            "time": .integer(log.time.unixMilliseconds),
        ])
    }

    private func store(_ items: [Value], _ copies: LogCopies) async throws -> Value {
        for item in items {
            guard let log = SavedLog(item), let bytes = item["bytes"]?.integer,
                let runs = item["runs"]?.integer, let age = item["age"]?.integer,
                let time = item["time"]?.integer, time >= 0
            else { throw Problems.nodes.logPageMalformed() }
            var keep = Retention()
            (keep.logBytes, keep.runs, keep.age) = (Int(bytes), Int(runs), .seconds(age))
            try await copies.store(log, keep: keep, time: Instant(unixMilliseconds: time))
            changedOrigins.withLock { _ = $0.insert(log.node) }
        }
        return [:]
    }
}
