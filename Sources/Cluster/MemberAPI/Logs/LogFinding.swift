// Finding who can show the log of a run: the node that ran it, else one that has a copy.

internal import Gossip
internal import LockLease
internal import LogSink
internal import Manifests
internal import Membership
internal import Platform
internal import Vocabulary

/// Looks for logs among the nodes.
struct LogFinding {
    /// How long a node is waited for that is to show where the log stands.
    private static let patience = Duration.seconds(5)
    /// How long one is waited for that may have a copy, and how many are asked.
    private static let copyPatience = Duration.seconds(2)
    private static let copyLimit = 16
    /// Who stood in for a neighbour is among so many after it.
    private static let standIns = 2
    /// How long after a run's end its log may come.
    private static let closingTime = Duration.seconds(2)
    let origin: LogOrigin

    /// The log of `run` where it can be read, and its first line or so.
    func find(_ run: RunRecord) async throws(Problem) -> (log: RemoteLog, page: LogPage) {
        if run.values.isMark, case .nodeLoss(let lost) = run.cause {
            throw Refusals.logs.logOfLateSuccess(run.id, lost)
        }
        guard !run.values.isMark else { throw Refusals.logs.logOfMark(run.id, run.cause.detail) }
        let refusal: Problem
        do throws(Problem) {
            let own = try await holder(of: run)
            do throws(LogError) {
                let page = try await own.stored(run.id, from: 0, limit: 1, patience: Self.patience)
                return (own, page)
            } catch {
                refusal = Self.problem(error, of: run)
            }
        } catch {
            refusal = error
        }
        guard let copy = await copy(of: run) else { throw refusal }
        return copy
    }

    /// What `read` makes of the log of `run` or of its copy; `nil` if neither can be read.
    ///
    /// It waits for no node that is not known to be alive. `empty`: The answer for a timer that has
    /// gone well without a word, which leaves no log.
    func glance<Answer>(
        at run: RunRecord,
        ifEmpty empty: Answer,
        _ read: (RemoteLog) async throws -> Answer
    ) async -> Answer? {
        if let node = origin.members().aliveNodes.first(where: { $0.name == run.node }) {
            do {
                return try await read(remoteLog(of: run, at: node.httpAddress))
            } catch {
                guard case LogError.noSuchLog = error else { return nil }
                if run.cause.timer != nil, run.state.wentWell { return empty }
            }
        }
        guard let copy = await copy(of: run) else { return nil }
        return await ifSuccessful { try await read(copy.log) }
    }

    /// The node that ran `run`, by gossip, or by the sessions in the store.
    private func holder(of run: RunRecord) async throws(Problem) -> RemoteLog {
        let known = origin.members().first { $0.name == run.node }
        if let known, known.isPresent { return remoteLog(of: run, at: known.httpAddress) }
        var address: String?
        do throws(StoreError) {
            // A call would hand today's member token to whoever has a removed host now.
            if MemberRemoval(try await origin.store.object(MemberDocument.key(of: run.node))) == nil
            {
                let session = try await origin.store.sessions().last { $0.node.name == run.node }
                address = known?.httpAddress ?? session?.node.address
            }
        } catch {
            throw Problem(error)
        }
        guard let address else {
            throw Refusals.logs.logNodeGone(run.id, run.node)
        }
        return remoteLog(of: run, at: address)
    }

    private func remoteLog(of run: RunRecord, at address: String) -> RemoteLog {
        let (store, id) = (origin.store, run.id)
        return RemoteLog(node: run.node, at: address, .own, origin, tenant: run.name.tenant) {
            () async throws(LogError) in
            let found: RunRecord?
            do { found = try await store.anyRun(id) } catch { throw .unavailable("\(error)") }
            guard let run = found else { return false }
            // A run is reported before its log is closed.
            guard let end = run.finishedAt else { return true }
            return end.duration(to: SystemClock.wall) < Self.closingTime
        }
    }

    /// Asks the other nodes, those first that are the likeliest to have a copy.
    ///
    /// A neighbour that was away has only the beginning, so the longest copy counts.
    func copy(of run: RunRecord) async -> (log: RemoteLog, page: LogPage)? {
        let nodes = origin.members().aliveNodes
        var further = Self.standIns
        var longest: (log: RemoteLog, page: LogPage)?
        for name in CopyChoice.ranked(nodes.map(\.name), for: run.node).prefix(Self.copyLimit) {
            if longest != nil { further -= 1 }
            guard further >= 0 else { break }
            guard let address = nodes.first(where: { $0.name == name })?.httpAddress else {
                continue
            }
            let log = RemoteLog(
                node: name,
                at: address,
                .copy(of: run.node),
                origin,
                tenant: run.name.tenant
            )
            let page = await ifSuccessful {
                try await log.stored(
                    run.id,
                    from: 0,
                    limit: 1,
                    patience: Self.copyPatience
                )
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

    /// What `run` has said of itself; `nil` if its node does not say so within a second.
    func facts(of run: RunRecord) async -> RunFacts? {
        if let log = await ifSuccessful({ try await holder(of: run) }) {
            return await ifAvailable { try await log.facts(of: run.id) }
        }
        // The node of a restored run may never have been in this cluster.
        return await ifAvailable { try await copy(of: run)?.log.facts(of: run.id) }
    }

    /// What the log of the lost `run` leaves in doubt, by the word of the node that ran it.
    ///
    /// Copies are not asked: they are closed when they are old, too.
    func doubtInLog(of run: RunRecord) async -> UnconfirmedEnd? {
        guard let log = await ifSuccessful({ try await holder(of: run) }) else {
            return .nodeSilent
        }
        return await LogClosing.doubt { offset, limit in
            await ifSuccessful {
                try await log.stored(run.id, from: offset, limit: limit, patience: .seconds(1))
            }
        }
    }

    static func problem(_ error: LogError, of run: RunRecord) -> Problem {
        switch error {
        case .noSuchLog where run.cause.timer != nil && (run.state.wentWell || run.state.isOpen):
            Refusals.logs.logOfSilentTimer(run.id)
        case .noSuchLog where run.cause.timer != nil && run.exit == nil:
            Refusals.logs.logOfUnfinishedTimer(run.id, run.node)
        case .noSuchLog:
            Refusals.logs.logRemoved(run.id, run.node)
        case .full, .unavailable, .closed, .gap, .misconfigured:
            Refusals.logs.logNodeSilent(run.id, run.node, "\(error)")
        }
    }
}
