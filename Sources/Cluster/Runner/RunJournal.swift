internal import Documents
internal import LockLease
package import Platform
package import Vocabulary

/// A single file, read after a restart, that tracks every run from before its start until the store
/// has recorded its end.
///
/// Each step is a line: the order to start (the intent), the run's main process (its leader), and
/// the report of its outcome. A file for each run would cost nine times as much.
///
/// A line is the run's id and a JSON object, such as `{"boot":…,"order":…}` or `{"report":…}`.
///
/// Runs that start or end together share a write, but never a line. After a rollback, an earlier
/// release would not recognize the runs in such a line, and would start them again.
package final class RunJournal {
    /// The fields of one journal line.
    fileprivate typealias Step = KeyedMapping<Key>

    fileprivate enum Key: String { case boot, order, pid, start, barred, report }

    /// The recorded state of a run from a previous runner process.
    package struct Entry: Equatable {
        package let run: RunID
        var order: RunOrder?
        var bootID = ""
        /// The leader's pid; `nil` if the runner died between recording the intent and the start.
        var processID: Int32?
        var startTime: UInt64?
        /// Whether to ignore a worker's report that the run succeeded; see `barSuccess`.
        ///
        /// Releases before 0.3.0 did not record this, so it defaults to true.
        var isSuccessBarred = true
        var report: RunReport?
    }

    /// The journal entry for an order that is about to start, without secrets or a large payload.
    struct Intent: Sendable {
        let run: RunID
        fileprivate let line: [UInt8]

        /// Encodes `order`, on any thread.
        init(_ order: RunOrder) {
            var order = order
            for name in order.unjournaledInputs { order.grant.inputs[name] = nil }
            self.init(order, encodedAs: JSON.bytes(order.value))
        }

        /// `encoded` is the order's JSON, with nothing in it that must be left out.
        fileprivate init(_ order: RunOrder, encodedAs encoded: [UInt8]) {
            self.init(order, members: [Self.orderName, encoded, RunJournal.closingBrace])
        }

        /// Reuses `request`, the line in which `order` arrived, unless something must be left out.
        init(_ order: RunOrder, from request: [UInt8]) {
            if request.first == UInt8(ascii: "{"), order.unjournaledInputs.isEmpty,
                order.secrets.values.isEmpty
            {
                // The request is {"order":…}, so all but its opening brace is reused.
                self.init(order, members: [Array(request.dropFirst())])
            } else {
                self.init(order)
            }
        }

        /// `members` is the rest of the step's JSON object, with its closing brace.
        private init(_ order: RunOrder, members: [[UInt8]]) {
            run = order.grant.run
            let start =
                if case .worker = order.spec.task { Self.workerPrefix } else { Self.defaultPrefix }
            line = RunJournal.line(of: run, [start] + members)
        }

        private static let orderName = Array(#""\#(Key.order.rawValue)":"#.utf8)
        /// A worker's run starts with `barred: false`; see `Entry.isSuccessBarred`.
        private static let workerPrefix = opening([
            .boot: .string(RunJournal.bootID), .barred: false,
        ])
        private static let defaultPrefix = opening([.boot: .string(RunJournal.bootID)])

        /// The JSON of `step` with a comma instead of its closing brace.
        private static func opening(_ step: Step) -> [UInt8] {
            JSON.bytes(step.value).dropLast() + [UInt8(ascii: ",")]
        }
    }

    /// The steps that wait for ``flush()``, in the order in which they are written.
    private struct Unwritten {
        var intents: [Intent] = []
        var reports: [RunReport] = []
        var forgotten: [RunID] = []
    }

    private static let reportOpening = Array(#"{"\#(Key.report.rawValue)":"#.utf8)
    private static let closingBrace = Array("}".utf8)
    /// The file size above which the journal is compacted.
    private static let compactionSize = 1 << 20
    private static let bootID = ProcessTable.bootID

    private let file: LineJournal
    /// The runs of the previous process that are not forgotten yet, in creation order.
    package private(set) var entries: [Entry]
    private var prepared: [RunID: Intent] = [:]
    /// The runs that have lines in the file and are not forgotten yet.
    private var journaled: Set<RunID> = []
    private var compactedSize = 0
    private var unwritten = Unwritten()

    package init(dataFolder: String) throws(SystemError) {
        try FileStore.makeFolder(dataFolder, mode: 0o700)
        let path = dataFolder + "/runs.journal"
        // A node that resumes its store session treats runs missing from the journal as never
        // started. So remove the session file if the journal may have lost a run.
        let session = RunnerFile.sessionPath(in: dataFolder)
        if !FileStore.exists(path) { try FileStore.remove(session) }
        file = try LineJournal(path: path)
        entries = Self.entries(in: try file.lines())
        journaled = Set(entries.map(\.run))
        if entries.contains(where: { $0.order == nil }) { try FileStore.remove(session) }
    }

    /// Keeps `intent` for ``recordIntent(_:)``, which then has nothing to encode.
    func prepare(_ intent: Intent) {
        if !journaled.contains(intent.run) { prepared[intent.run] = intent }
    }

    /// Records that `order` is about to be started, unless that is already recorded.
    func recordIntent(_ order: RunOrder) throws(SystemError) {
        guard !journaled.contains(order.grant.run) else { return }
        try file.append(contentsOf: [takeIntent(of: order).line])
        journaled.insert(order.grant.run)
    }

    /// Records in one write that the small HTTP calls at the head of `orders` are about to start.
    ///
    /// A journaled run is lost if the runner dies, whether it has started or not. Other tasks take
    /// much longer to start, so each of them is journaled only when its turn has come. So is a call
    /// with a prepared intent, which may be too large to encode on the event loop.
    ///
    /// - Returns: The number of calls.
    func recordCalls(
        leading orders: ArraySlice<RunOrder>,
        where isNew: (RunID) -> Bool
    ) throws(SystemError) -> Int {
        let calls = orders.prefix(OrderBatch.countLimit).prefix { order in
            let run = order.grant.run
            return order.isHTTPCall && order.unjournaledInputs.isEmpty && prepared[run] == nil
                && !journaled.contains(run)
                && isNew(run)
        }
        guard let batch = OrderBatch(leading: calls) else { return 0 }
        let intents = zip(batch.orders, batch.separateOrders).map { Intent($0, encodedAs: $1) }
        try file.append(contentsOf: intents.map(\.line))
        journaled.formUnion(intents.lazy.map(\.run))
        return intents.count
    }

    private func takeIntent(of order: RunOrder) -> Intent {
        prepared.removeValue(forKey: order.grant.run) ?? Intent(order)
    }

    func record(_ run: RunID, leader: ProcessEntry) throws(SystemError) {
        let start = Value.integer(Int64(clamping: leader.startTime))
        try record([.pid: .of(Int(leader.processID)), .start: start], of: run)
    }

    /// Records that a restarted runner must not accept a worker's report that `run` succeeded.
    ///
    /// The run has results, a kill or a timeout, which that runner would not know about.
    func barSuccess(of run: RunID) throws(SystemError) { try record([.barred: true], of: run) }

    /// Adds a run's outcome to the next ``flush()``, and its intent if it never got that far.
    func addReport(of ended: ReportedRun) {
        let run = ended.report.run
        if journaled.insert(run).inserted { unwritten.intents.append(takeIntent(of: ended.order)) }
        unwritten.reports.append(ended.report)
    }

    /// Drops `run` from the journal with the next ``flush()``.
    func forget(_ run: RunID) {
        guard journaled.remove(run) != nil else { return }
        entries.removeAll { $0.run == run }
        unwritten.forgotten.append(run)
    }

    /// Writes the pending lines at once, and compacts the file if it has grown too large.
    func flush() throws(SystemError) {
        let steps = exchange(&unwritten, with: Unwritten())
        var lines = steps.intents.map(\.line)
        lines += zip(steps.reports, FieldRow.objects(of: steps.reports.map(\.row))).map {
            Self.line(of: $0.run, [Self.reportOpening, $1, Self.closingBrace])
        }
        lines += steps.forgotten.map { Self.line(of: $0, [Self.forgotten]) }
        guard !lines.isEmpty else { return }
        guard !journaled.isEmpty else { return file.clear() }  // No run is left to recover.
        defer { compactIfLarge() }
        try file.append(contentsOf: lines)
    }

    private func compactIfLarge() {
        guard file.size > max(Self.compactionSize, 4 * compactedSize) else { return }
        bestEffort {
            try file.shrink { line in Self.run(of: line).map(journaled.contains) ?? false }
        }
        compactedSize = file.size
    }

    private static func entries(in lines: [ArraySlice<UInt8>]) -> [Entry] {
        var found: [RunID: Entry] = [:]
        for line in lines {
            guard let run = Self.run(of: line) else { continue }
            let text = Array(line.dropFirst(run.text.utf8.count + 1))
            if text == Self.forgotten {
                found[run] = nil
            } else if let value = JSON.parseIfValid(text, limit: .max) {
                // A line truncated by a crash or a full disk is ignored.
                found[run, default: Entry(run: run)].apply(Step(value))
            }
        }
        return found.values.sorted { $0.run < $1.run }
    }

    /// The text of the line that cancels all earlier lines of its run.
    private static let forgotten = Array("-".utf8)

    private func record(_ step: Step, of run: RunID) throws(SystemError) {
        try file.append(contentsOf: [Self.line(of: run, [JSON.bytes(step.value)])])
    }

    /// Joins the run's id, a space, and the `parts` of a step.
    private static func line(of run: RunID, _ parts: [[UInt8]]) -> [UInt8] {
        var line: [UInt8] = []
        line.reserveCapacity(parts.reduce(run.text.utf8.count + 1) { $0 + $1.count })
        line += run.text.utf8
        line.append(UInt8(ascii: " "))
        for part in parts { line += part }
        return line
    }

    private static func run(of line: ArraySlice<UInt8>) -> RunID? {
        line.firstIndex(of: UInt8(ascii: " ")).map {
            RunID(String(decoding: line[..<$0], as: UTF8.self))
        }
    }

    func isOfThisBoot(_ entry: Entry) -> Bool { entry.bootID == Self.bootID }

    /// The processes in `snapshot`, a scan for leftovers, that belong to the run of `entry`.
    ///
    /// A process id identifies a process only within one boot and with the same start time. A
    /// process that left the leader's session or outlived it is recognised by the run's inherited
    /// `ProcessMarker`.
    func members(of entry: Entry, in snapshot: ProcessSnapshot) -> [ProcessEntry] {
        guard isOfThisBoot(entry) else { return [] }
        let marker = ProcessMarker(entry.run.text)
        guard let processID = entry.processID, processID > 1, let startTime = entry.startTime,
            snapshot.entry(processID)?.startTime == startTime
        else { return snapshot.marked(marker).filter { !$0.isZombie && !$0.isOwn } }
        var tree = ProcessTree(session: processID, marker: marker)
        return tree.members(in: snapshot).filter { !$0.isOwn }
    }
}

extension RunOrder {
    /// The names of the inputs that are kept out of the journal.
    fileprivate var unjournaledInputs: [String] {
        // These hold the executors' access tokens, and a restarted runner calls no executor.
        let hasExecutors = grant.inputs[ExecutorTask.executorsInput] != nil
        // A restarted runner starts no task, and the whole journal must fit into memory.
        let isLarge = (grant.inputs[InputName.payload]?.utf8.count ?? 0) > TimerData.byteLimit
        return (hasExecutors ? [ExecutorTask.executorsInput] : [])
            + (isLarge ? [InputName.payload] : [])
    }
}

extension RunJournal.Entry {
    fileprivate mutating func apply(_ step: RunJournal.Step) {
        if let boot = step[.boot]?.string {
            bootID = boot
            order = step[.order].flatMap(RunOrder.init)
        }
        if let number = step[.pid]?.integer { processID = Int32(truncatingIfNeeded: number) }
        if let start = step[.start]?.integer { startTime = UInt64(clamping: start) }
        if let barred = step[.barred] { isSuccessBarred = barred != false }
        if let report = step[.report].flatMap(RunReport.init) { self.report = report }
    }
}
