// Finds a run's log on the node that ran it, or else on a node that has a copy.

internal import Gossip
internal import LockLease
internal import LogSink
internal import Membership
internal import Platform
internal import Vocabulary

/// Looks for logs among the nodes.
struct LogLocator {
    /// The timeout for the first read from the node that ran the run.
    private static let timeout = Duration.seconds(5)
    /// The timeout for each node that may have a copy, and the most nodes to query.
    private static let copyTimeout = Duration.seconds(2)
    private static let copyLimit = 16
    /// How many more nodes to query after a partial copy, since one may have taken over copying.
    private static let extraCandidates = 2
    /// How long after a run ends its log may still arrive.
    private static let closeGrace = Duration.seconds(2)
    let proxy: LogProxy

    /// Locates a readable log of `run`, and returns it with a minimal first page.
    func find(_ run: RunRecord) async throws(Problem) -> (log: RemoteLog, page: LogPage) {
        if run.values.isMarkedOutcome, case .nodeLoss(let lost) = run.cause {
            throw Problems.logs.logOfLateSuccess(run.id, lost)
        }
        guard !run.values.isMarkedOutcome else {
            throw Problems.logs.logOfMark(run.id, run.cause.detail)
        }
        do throws(Problem) {
            let own = try await originalLog(of: run)
            do throws(LogError) {
                return (own, try await own.head(of: run.id, timeout: Self.timeout))
            } catch {
                throw Self.problem(error, of: run)
            }
        } catch {
            guard let copy = await copy(of: run) else { throw error }
            return copy
        }
    }

    /// Applies `read` to the log of `run` or to its copy; `nil` if neither can be read.
    ///
    /// Only nodes known to be alive are contacted. `empty` is returned for a timer's run that
    /// succeeded without output, which leaves no log.
    func tryRead<Answer>(
        at run: RunRecord,
        ifEmpty empty: Answer,
        _ read: (RemoteLog) async throws -> Answer
    ) async -> Answer? {
        if let node = proxy.members().aliveNodes.first(where: { $0.name == run.node }) {
            do {
                return try await read(remoteLog(of: run, at: node.httpAddress))
            } catch {
                guard case LogError.noSuchLog = error else { return nil }
                if run.cause.timer != nil, run.state.isSuccessful { return empty }
            }
        }
        guard let copy = await copy(of: run) else { return nil }
        return await ifSuccessful { try await read(copy.log) }
    }

    /// The log on the node that ran `run`, located through gossip or the store's sessions.
    private func originalLog(of run: RunRecord) async throws(Problem) -> RemoteLog {
        let known = proxy.members().first { $0.name == run.node }
        if let known, known.isPresent { return remoteLog(of: run, at: known.httpAddress) }
        let address = try await Problem.translating { () -> String? in
            // Never call a removed host: that would send the current member token to its new owner.
            let record = try await proxy.store.object(MemberDocument.key(of: run.node))
            guard MemberRemoval(record) == nil else { return nil }
            let session = try await proxy.store.sessions().last { $0.node.name == run.node }
            return known?.httpAddress ?? session?.node.address
        }
        guard let address else {
            throw Problems.logs.logNodeGone(run.id, run.node)
        }
        return remoteLog(of: run, at: address)
    }

    private func remoteLog(of run: RunRecord, at address: String) -> RemoteLog {
        let (store, id, tenant) = (proxy.store, run.id, run.name.tenant)
        return RemoteLog(node: run.node, address: address, client: proxy.client, tenant: tenant) {
            () async throws(LogError) in
            let found: RunRecord?
            do { found = try await store.anyRun(id) } catch { throw .unavailable("\(error)") }
            guard let run = found else { return false }
            // A run is reported before its log is closed.
            guard let end = run.finishedAt else { return true }
            return end.duration(to: SystemClock.wall) < Self.closeGrace
        }
    }

    /// Searches the other nodes for a copy of the log, likeliest first.
    ///
    /// A node that failed while copying has only the beginning, so the longest copy wins.
    func copy(of run: RunRecord) async -> (log: RemoteLog, page: LogPage)? {
        let nodes = proxy.members().aliveNodes
        var further = Self.extraCandidates
        var longest: (log: RemoteLog, page: LogPage)?
        for name in LogCopyPlacement.ranked(nodes.map(\.name), for: run.node).prefix(Self.copyLimit)
        {
            if longest != nil { further -= 1 }
            guard further >= 0 else { break }
            guard let address = nodes.first(where: { $0.name == name })?.httpAddress else {
                continue
            }
            let log = RemoteLog(
                node: name,
                address: address,
                client: proxy.client,
                tenant: run.name.tenant,
                location: .copy(of: run.node)
            )
            let page = await ifSuccessful {
                try await log.head(of: run.id, timeout: Self.copyTimeout)
            }
            guard let page else { continue }
            if page.end > longest?.page.end ?? -1
                || page.isComplete && page.end == longest?.page.end
            {
                longest = (log, page)
            }
            if longest?.page.isComplete == true { break }
        }
        return longest
    }

    /// The progress and results reported by `run`; `nil` if its node does not respond within 1 s.
    func facts(of run: RunRecord) async -> RunFacts? {
        if let log = await ifSuccessful({ try await originalLog(of: run) }) {
            return await ifAvailable { try await log.facts(of: run.id) }
        }
        // The node of a restored run may never have been in this cluster.
        return await ifAvailable { try await copy(of: run)?.log.facts(of: run.id) }
    }

    /// Checks the log on the lost run's own node, and returns why its end is unconfirmed, if it is.
    ///
    /// Copies are not consulted, because they are also closed when they get old.
    func unconfirmedEndInLog(of run: RunRecord) async -> UnconfirmedEnd? {
        guard let log = await ifSuccessful({ try await originalLog(of: run) }) else {
            return .nodeSilent
        }
        return await LogClosing.unconfirmedEnd { offset, limit in
            await ifSuccessful {
                try await log.fetchPage(run.id, from: offset, limit: limit, timeout: .seconds(1))
            }
        }
    }

    static func problem(_ error: LogError, of run: RunRecord) -> Problem {
        switch error {
        case .noSuchLog
        where run.cause.timer != nil && (run.state.isSuccessful || run.state.isOpen):
            Problems.logs.logOfSilentTimer(run.id)
        case .noSuchLog where run.cause.timer != nil && run.exit == nil:
            Problems.logs.logOfUnfinishedTimer(run.id, run.node)
        case .noSuchLog:
            Problems.logs.logRemoved(run.id, run.node)
        case .full, .unavailable, .tooManyConnections, .closed, .gap, .misconfigured:
            Problems.logs.logNodeSilent(run.id, run.node, "\(error)")
        }
    }
}
