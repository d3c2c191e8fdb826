internal import Gossip
internal import LockLease
internal import LogSink
internal import Membership
internal import Platform
internal import Vocabulary

/// Finds a run's log in the shared log store, on the node that ran it, or on a node with a copy.
struct LogLocator {
    typealias Found = (log: RemoteLog, page: LogPage)

    /// The timeout for each node that may have a copy, and the most nodes to query.
    private static let copyTimeout = Duration.seconds(2)
    private static let copyLimit = 16
    /// How long after a run ends its log may still arrive.
    private static let closeGrace = Duration.seconds(2)
    /// How long a live node may still write a finished run's log to the shared log store.
    ///
    /// Such a node retries failed writes for a minute.
    private static let retryGrace = Duration.seconds(90)
    let proxy: LogProxy

    /// Locates a readable log of `run`, and returns it with a minimal first page.
    ///
    /// Without `asksAbsentNode`, no time is spent on a node that has failed or left.
    func find(_ run: RunRecord, asksAbsentNode: Bool = true) async throws -> Found {
        if run.values.isMarkedOutcome, case .nodeLoss(let lost) = run.cause {
            throw Problems.logs.logOfLateSuccess(run.id, lost)
        }
        guard !run.values.isMarkedOutcome else {
            throw Problems.logs.logOfMark(run.id, run.cause.detail)
        }
        var storeFailure: LogError?
        do throws(LogError) {
            if let found = try await findInLogStore(run) { return found }
        } catch {
            storeFailure = error
        }
        do {
            return try await findOnNodes(run, asksAbsentNode: asksAbsentNode)
        } catch {
            if let storeFailure {
                throw Problems.logs.logStoreUnreadable(run.id, "\(storeFailure)")
            }
            // A run lost with its host may have written nothing, so its shared log counts as empty.
            guard run.state == .lost, !proxy.isPresent(run.node), var log = sharedLog(of: run),
                await log.cannotGrow()
            else { throw error }
            log.location = .abandoned
            return (log, RemoteLog.emptyPage)
        }
    }

    /// Returns the log in the shared log store; `nil` if there is no such store or log.
    private func findInLogStore(_ run: RunRecord) async throws(LogError) -> Found? {
        guard var log = sharedLog(of: run) else { return nil }
        do throws(LogError) {
            let page = try await log.head(of: run.id)
            if !page.isComplete, await log.cannotGrow() { log.location = .abandoned }
            return (log, page)
        } catch .noSuchLog {
            return nil
        }
    }

    /// A reader for the log in the shared log store, whether or not the log exists there.
    private func sharedLog(of run: RunRecord) -> RemoteLog? {
        guard let shared = proxy.shared else { return nil }
        var log = remoteLog(of: run, at: "")  // No node is contacted, so no address is needed.
        log.shared = shared
        log.isAwaited = { [proxy, isRunning = log.isAwaited] () async throws(LogError) in
            guard proxy.isPresent(run.node) else { return try await isRunning() }
            // The wait is limited even for a present node, since another host may have its name.
            guard let end = run.finishedAt else { return true }
            return end.duration(to: SystemClock.wall) < Self.retryGrace
        }
        return log
    }

    /// Tries the node that ran `run` and then the copies, or the copies first if that node is down.
    private func findOnNodes(_ run: RunRecord, asksAbsentNode: Bool) async throws -> Found {
        let isAbsent = proxy.members().contains { $0.name == run.node && !$0.isPresent }
        var copied: Found?
        if isAbsent {
            // A call to a host that no longer exists ends only with the timeout.
            copied = await copy(of: run)
            if let copied, copied.page.isComplete || !asksAbsentNode { return copied }
            guard asksAbsentNode else { throw Problems.logs.logNodeDown(run.id, run.node) }
        }
        do {
            let own = try await originalLog(of: run)
            do throws(LogError) {
                return (own, try await own.head(of: run.id))
            } catch {
                throw Self.problem(error, of: run, in: own)
            }
        } catch {
            if !isAbsent { copied = await copy(of: run) }
            guard let copied else { throw error }
            return copied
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
        if let found = await ifSuccessful({ try await findInLogStore(run) }) {
            return await ifSuccessful { try await read(found.log) }
        }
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
    private func originalLog(of run: RunRecord) async throws -> RemoteLog {
        let known = proxy.members().first { $0.name == run.node }
        if let known, known.isPresent { return remoteLog(of: run, at: known.httpAddress) }
        // Never call a removed host: that would send the current member token to its new owner.
        let record = try await proxy.store.object(MemberDocument.key(of: run.node))
        guard MemberRemoval(record) == nil else {
            throw Problems.logs.logNodeGone(run.id, run.node)
        }
        // A copy of a store also lists the ended sessions of the original's nodes.
        let session = try await proxy.store.sessions().last {
            $0.node.name == run.node && $0.isLive
        }
        guard let address = known?.httpAddress ?? session?.node.address else {
            throw Problems.logs.logNodeGone(run.id, run.node)
        }
        return remoteLog(of: run, at: address)
    }

    private func remoteLog(of run: RunRecord, at address: String) -> RemoteLog {
        let (store, id, tenant) = (proxy.store, run.id, run.name.tenant)
        // The closure is `isAwaited`: whether the log may still appear or grow.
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

    /// Searches the nodes for a copy of the log, likeliest first.
    ///
    /// A node that failed while copying has only the beginning, so the longest copy wins.
    func copy(of run: RunRecord) async -> Found? {
        let nodes = proxy.members().aliveNodes
        let likely = LogCopyPlacement.candidates(nodes.map(\.name), for: run.node)
        let others = LogCopyPlacement.ranked(nodes.map(\.name), for: run.node)
            .prefix(Self.copyLimit).filter { !likely.contains($0) }
        var longest: Found?
        // The likely nodes are compared; the others are asked only until some copy is found.
        for name in likely + others where longest == nil || likely.contains(name) {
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
            let isLonger = page.end > (longest?.page.end ?? -1)
            let winsTie = page.isComplete && page.end == longest?.page.end
            if isLonger || winsTie { longest = (log, page) }
            if longest?.page.isComplete == true { break }
        }
        return longest
    }

    /// The progress and results reported by `run`; `nil` if its node does not respond within 1 s.
    func facts(of run: RunRecord) async -> RunFacts? {
        if let facts = await ifAvailable({ try await sharedLog(of: run)?.facts(of: run.id) }) {
            return facts
        }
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

    static func problem(_ error: LogError, of run: RunRecord, in log: RemoteLog) -> Problem {
        switch error {
        case .noSuchLog
        where run.cause.timer != nil && (run.state.isSuccessful || run.state.isOpen):
            Problems.logs.logOfSilentTimer(run.id)
        case .noSuchLog where run.cause.timer != nil && run.exit == nil:
            Problems.logs.logOfUnfinishedTimer(run.id, run.node)
        case .noSuchLog:
            Problems.logs.logRemoved(run.id, run.node)
        case _ where log.shared != nil:
            Problems.logs.logStoreUnreadable(run.id, "\(error)")
        // The error's own text would blame a log store, although it is the node that is away.
        case .unavailable(let why):
            Problems.logs.logNodeSilent(run.id, run.node, why)
        case .full, .tooManyConnections, .closed, .gap, .misconfigured:
            Problems.logs.logNodeSilent(run.id, run.node, "\(error)")
        }
    }
}
