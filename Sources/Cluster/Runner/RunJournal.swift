// What a runner leaves behind for its next life: its orders, its processes, its reports.

internal import Documents
internal import LockLease
package import Platform
package import Vocabulary

/// One file for all runs, each from before its start until the store has recorded its end.
///
/// Each step is a line: the order, the process that leads the run's session, the report. Making and
/// removing a file for each run would cost nine times as much.
package final class RunJournal {
    /// What one line says.
    fileprivate typealias Step = KeyedMapping<Key>

    fileprivate enum Key: String { case boot, order, pid, start, barred, report }

    /// What is known of a run of a previous life.
    package struct Entry: Equatable {
        package let run: RunID
        var order: RunOrder?
        var bootID = ""
        /// `nil`: the runner died between the decision to start and the start's being noted.
        var processID: Int32?
        var startTime: UInt64?
        /// Whether a success of its worker must not count; runners before 0.3.0 do not say.
        var isSuccessBarred = true
        /// How it ended, if that was noted.
        var report: RunReport?
    }

    /// The note that an order is about to be started, without the secrets that it carries.
    struct Intent: Sendable {
        let run: RunID
        fileprivate let line: String

        /// Encodes `order`, on any thread.
        ///
        /// `request`: The line that has brought it; taken as it is unless it has secrets.
        init(_ order: RunOrder, saidBy request: [UInt8]? = nil) {
            run = order.grant.run
            var step: Step = [.boot: .string(RunJournal.bootID)]
            if case .worker = order.spec.task { step[.barred] = false }
            var order = order
            // These hold the executors' access tokens, and a next life calls no executor.
            let executors = order.grant.inputs.removeValue(forKey: ExecutorTask.executorsInput)
            if let request, request.first == UInt8(ascii: "{"), executors == nil,
                order.secrets.values.isEmpty
            {
                let members = JSON.bytes(step.value).dropLast() + ",".utf8 + request.dropFirst()
                line = "\(run) " + String(decoding: members, as: UTF8.self)
            } else {
                step[.order] = order.value
                line = RunJournal.line(step, of: run)
            }
        }
    }

    /// From so many bytes on what is needed no longer is dropped.
    private static let slack = 1 << 20
    private static let bootID = ProcessTable.bootID

    private let notes: LineJournal
    /// What a previous life left and is not forgotten yet, in the order the runs were made.
    package private(set) var entries: [Entry]
    private var prepared: [RunID: Intent] = [:]
    private var noted: Set<RunID> = []
    private var sizeWhenDropped = 0

    package init(dataFolder: String) throws(SystemError) {
        try FileStore.makeFolder(dataFolder, mode: 0o700)
        let path = dataFolder + "/runs.journal"
        // A node that resumes its session gives back the runs that the journal does not name. So
        // it must not resume one of which the journal may have lost a run.
        let session = RunnerPaths.sessionFile(in: dataFolder)
        if !FileStore.exists(path) { try FileStore.remove(session) }
        notes = try LineJournal(path: path)
        entries = Self.entries(in: try notes.lines())
        noted = Set(entries.map(\.run))
        if entries.contains(where: { $0.order == nil }) { try FileStore.remove(session) }
    }

    /// Keeps `intent` for ``intend(_:)``, which then has nothing to encode.
    func prepare(_ intent: Intent) {
        if !noted.contains(intent.run) { prepared[intent.run] = intent }
    }

    /// Notes that `order` is about to be started.
    func intend(_ order: RunOrder) throws(SystemError) {
        try notes.append((prepared.removeValue(forKey: order.grant.run) ?? Intent(order)).line)
        noted.insert(order.grant.run)
    }

    /// Notes that `run` has started as the process `leader`.
    func record(_ run: RunID, leader: ProcessEntry) throws(SystemError) {
        try record(
            [
                .pid: .integer(Int64(leader.processID)),
                .start: .integer(Int64(clamping: leader.startTime)),
            ],
            of: run
        )
    }

    /// Notes that `run` has results, a kill or a timeout, of which a next life knows nothing.
    func barSuccess(of run: RunID) throws(SystemError) { try record([.barred: true], of: run) }

    /// Notes how a run has ended; it may have been ended before it was intended.
    func conclude(_ report: RunReport, of order: RunOrder) throws(SystemError) {
        if !noted.contains(report.run) { try intend(order) }
        try record([.report: report.value], of: report.run)
    }

    func forget(_ run: RunID) {
        guard noted.remove(run) != nil else { return }
        entries.removeAll { $0.run == run }
        guard !noted.isEmpty else { return notes.clear() }
        // If there is no room for it, the run is reported once more, and recorded already.
        bestEffort { try notes.append("\(run) \(Self.forgotten)") }
        guard notes.size > max(Self.slack, 4 * sizeWhenDropped) else { return }
        bestEffort { try notes.shrink { line in Self.run(of: line).map(noted.contains) ?? false } }
        sizeWhenDropped = notes.size
    }

    private static func entries(in lines: [Substring]) -> [Entry] {
        var found: [RunID: Entry] = [:]
        for line in lines {
            guard let run = Self.run(of: line) else { continue }
            let text = line.dropFirst(run.text.count + 1)
            if text == Self.forgotten {
                found[run] = nil
            } else if let value = JSON.parseIfValid(Array(text.utf8)) {
                // A line that was cut short, by a crash or for want of room, did not happen.
                found[run, default: Entry(run: run)].apply(Step(value))
            }
        }
        return found.values.sorted { $0.run < $1.run }
    }

    private static let forgotten = "-"

    private func record(_ step: Step, of run: RunID) throws(SystemError) {
        try notes.append(Self.line(step, of: run))
    }

    private static func line(_ step: Step, of run: RunID) -> String {
        "\(run) " + String(decoding: JSON.bytes(step.value), as: UTF8.self)
    }

    /// Whose a line is, from what it begins with.
    private static func run(of line: Substring) -> RunID? {
        line.firstIndex(of: " ").map { RunID(String(line[..<$0])) }
    }

    /// Whether its processes, if any are left, are of this boot of the machine.
    func isOfThisBoot(_ entry: Entry) -> Bool { entry.bootID == Self.bootID }

    /// The processes in `snapshot`, a look for leftovers, that belong to the run of `entry`.
    ///
    /// A process id names the same process only within one boot and with the same start time. Who
    /// has left the leader's session, or outlived the leader, is recognised by the run's mark.
    func members(of entry: Entry, in snapshot: ProcessSnapshot) -> [ProcessEntry] {
        guard isOfThisBoot(entry) else { return [] }
        let mark = ProcessMark(entry.run.text)
        guard let processID = entry.processID, processID > 1, let startTime = entry.startTime,
            snapshot.entry(processID)?.startTime == startTime
        else { return snapshot.marked(mark).filter { !$0.isZombie && !$0.isOwn } }
        var tree = ProcessTree(session: processID, mark: mark)
        return tree.members(in: snapshot).filter { !$0.isOwn }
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
