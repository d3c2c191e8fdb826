internal import API
package import Gossip
package import LockLease
package import LogSink
internal import Manifests
internal import Operations
package import Vocabulary
internal import Platform

/// Reads any run's log through this master or node, so that clients need not reach the others.
package struct LogProxy: Sendable {
    /// How often ``output(of:limit:)`` looks again for a closed log, with growing pauses.
    private static let outputRetries = 10
    /// How far from the end of a log its last line is looked for, and how much of it is kept.
    private static let tailBytes = 1_024
    private static let lastLineBytes = 300

    let store: any LeaseStore
    let members: @Sendable () -> [Member]
    package let client: MemberClient
    let shared: (any LogReader)?
    var locator: LogLocator { LogLocator(proxy: self) }

    /// - Parameters:
    ///   - store: Records which node ran each run.
    ///   - members: Returns gossip's current members.
    ///   - client: Calls other members.
    ///   - shared: The log store that all nodes write to, if this member knows one.
    package init(
        store: any LeaseStore,
        members: @escaping @Sendable () -> [Member],
        client: MemberClient,
        shared: (any LogReader)? = nil
    ) {
        self.store = store
        self.members = members
        self.client = client
        self.shared = shared
    }

    func isPresent(_ node: NodeName) -> Bool {
        members().contains { $0.name == node && $0.isPresent }
    }

    /// The run whose id is in the path; throws 404 if it belongs to another tenant, or to a job
    /// that the caller's app token may not access.
    package func run(of call: Call) async throws -> RunRecord {
        let id = RunID(call.capture("id")).normalized
        guard let run = try await Tenancy(store).run(id, of: call.tenant),
            call.filter.admits(run.name.name)
        else { throw Problem.noSuchRun(id) }
        return run
    }

    /// The run whose log to serve, which is normally the requested one.
    ///
    /// If that run did nothing because an earlier run, declared lost, had completed the work, the
    /// earlier run is returned.
    func runWithLog(of call: Call) async throws -> RunRecord {
        let requested = try await run(of: call)
        guard let reason = requested.ending.details?.reason,
            reason.code == Reasons.endings.doneByLostRun.code,
            let lost = reason.values["run"]?.string
        else { return requested }
        return try await Tenancy(store).run(RunID(lost), of: call.tenant) ?? requested
    }

    /// The progress and results reported by `run`; `nil` if its node does not respond within 1 s.
    package func facts(of run: RunRecord) async -> RunFacts? {
        run.values.isMarkedOutcome ? nil : await locator.facts(of: run)
    }

    /// The results of a finished run; `nil` while its log is incomplete or unavailable.
    package func finalResults(of run: RunRecord) async -> [String: String]? {
        guard !run.values.isMarkedOutcome else { return run.values.results }
        let found = await ifSuccessful { try await locator.find(run, asksAbsentNode: false) }
        guard let (log, first) = found, first.isComplete,
            let facts = await ifSuccessful({ try await log.facts(of: run.id) })
        else { return nil }
        // A dropped result's logged value is stale, unless only the total size was too large.
        return facts.results.filter { [nil, .total].contains(run.values.dropped[$0.key]) }
    }

    /// The end of what `run` printed, without Rota's notes; waits briefly for the log to be closed.
    package func output(of run: RunRecord, limit: Int) async -> String {
        for round in 0...Self.outputRetries {
            if let (log, head) = await ifSuccessful({ try await locator.find(run) }) {
                let isFinal = head.isComplete || log.location == .abandoned
                if isFinal || round == Self.outputRetries {
                    return await tail(of: run.id, in: log, end: head.end, limit: limit)
                }
            }
            // The log is missing or still open, so try again while its node is alive.
            let isNodeAlive = members().contains { $0.name == run.node && $0.state == .alive }
            guard isNodeAlive else { break }
            await Task.pause(for: .milliseconds(50 * round))
        }
        return ""
    }

    private func tail(of run: RunID, in log: RemoteLog, end: Int64, limit: Int) async -> String {
        let start = max(0, end - Int64(limit))
        let page = await ifAvailable { try await log.read(run, from: start, limit: 2 * limit) }
        let taskLines = (page?.lines ?? []).map(\.line).filter { $0.stream != .note }
        let bytes = taskLines.flatMap(\.printed)
        return (end > limit ? "…\n" : "") + String(decoding: bytes.suffix(limit), as: UTF8.self)
    }

    /// The last line that `run` printed; `nil` if there is none or its log is unavailable.
    package func lastLine(of run: RunRecord) async -> String? {
        guard !run.values.isMarkedOutcome else { return nil }
        let page = await locator.tryRead(at: run, ifEmpty: RemoteLog.emptyPage) { log in
            let start = try await max(0, log.head(of: run.id).end - Int64(Self.tailBytes))
            return try await log.fetchPage(run.id, from: start, limit: 2 * Self.tailBytes)
        }
        let lines = (page?.lines ?? []).filter { !$0.line.text.isEmpty }
        // Prefer task output to Rota's own notes, such as the size of an HTTP response.
        return (lines.last { $0.line.stream != .note } ?? lines.last).map {
            String(decoding: $0.line.text.prefix(Self.lastLineBytes), as: UTF8.self)
        }
    }
}
