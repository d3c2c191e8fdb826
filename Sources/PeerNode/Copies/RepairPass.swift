// Asks other nodes which logs they hold, and sends them those that have too few holders.

internal import Documents
internal import HTTPClient
internal import LockLease
internal import LogSink
internal import MemberAPI
internal import Vocabulary

/// One attempt to replicate this node's run logs, in which a node that fails is not called again.
///
/// A log's origin is the node that wrote it. Its candidates are the nodes that may store it, and
/// its holders are those that do.
struct RepairPass {
    enum Purpose: Equatable {
        /// Two candidates should hold each log; with `waits`, nothing is sent while one is away.
        case repair(waits: Bool)
        /// This node is stopping, so one other candidate should hold each log and copy it later.
        case handOver
    }

    struct Outcome {
        /// The number of logs that still have too few holders.
        var left = 0
        /// Whether a later pass among the same candidates could do no more.
        var isFinal = true
    }

    private typealias Peer = HolderCandidates.Node

    /// Why another node gave no usable answer.
    private struct PeerError: Error {
        let why: String
        /// Whether the node lacks the route, as releases before 0.4.0 do.
        var isUnsupported = false
    }

    private static let pageBytes = 32_768
    private static let requestBytes = 256 << 10

    private let repair: LogRepair
    /// The nodes that are leaving or have failed, each with the reason.
    private(set) var excluded: [NodeName: String] = [:]
    /// The nodes that answered, but then did not store what they were sent.
    private var refusing: Set<NodeName> = []
    /// The nodes that take no part in repairs, and so are not waited for.
    private var unsupported: Set<NodeName> = []
    /// The tenants of the jobs whose runs have been looked up; empty in a handover.
    private var tenants: [UID: String] = [:]

    init(_ repair: LogRepair) { self.repair = repair }

    /// Why one of the nodes did not store what it was sent, or `nil` if all did.
    var refusal: String? { refusing.min().flatMap { excluded[$0] } }

    /// Copies those logs of `origin` that have too few holders, newest first.
    ///
    /// - Throws: An error of this node's files, or of the store.
    mutating func copy(
        _ origin: NodeName,
        to candidates: HolderCandidates,
        for purpose: Purpose
    ) async throws -> Outcome {
        var outcome = Outcome()
        let peers = candidates.alive.filter { $0.name != repair.holder.name }
        guard !peers.isEmpty || purpose == .handOver else { return outcome }
        // A holder that is no longer a candidate does not count, since readers may not ask it.
        let isThisNodeCandidate = peers.count < candidates.alive.count
        let wanted = (purpose == .handOver || isThisNodeCandidate) ? 1 : 2
        for (file, logs) in try await repair.holder.logs(of: origin) {
            var rest = logs[...]
            while !rest.isEmpty {
                try Task.checkCancellation()
                let batch = rest.prefix(LogHolder.batchLimit)
                var survey = HolderSurvey(wanted: wanted, answers: await ask(peers, about: batch))
                let capable = peers.filter { !unsupported.contains($0.name) }
                let hasSilent = capable.contains {
                    excluded[$0.name] != nil && !refusing.contains($0.name)
                }
                survey.awaitsCandidate =
                    purpose == .repair(waits: true) && (candidates.hasAbsent || hasSilent)
                let (shares, left) = try await plan(batch, of: origin, by: survey, for: purpose)
                let refusals = refusing.count
                for (name, holdings) in survey.answers {
                    guard let share = shares[name],
                        let peer = peers.first(where: { $0.name == name })
                    else { continue }
                    do {
                        try await send(share, of: origin, in: file, to: peer, having: holdings)
                    } catch let error as PeerError {
                        excluded[name] = error.why
                        refusing.insert(name)
                    }
                }
                // After a refusal, the same logs are offered to the remaining candidates.
                guard refusing.count == refusals else { continue }
                rest = rest.dropFirst(batch.count)
                outcome.left += left
                // A later pass may do more if a candidate is awaited or gave no answer.
                if left > 0, survey.awaitsCandidate || survey.answers.count < capable.count {
                    outcome.isFinal = false
                    if survey.awaitsCandidate { return outcome }
                }
            }
        }
        return outcome
    }

    /// Returns the logs to send to each node, and how many will still have too few holders.
    private mutating func plan(
        _ logs: ArraySlice<HeldLog>,
        of origin: NodeName,
        by survey: HolderSurvey,
        for purpose: Purpose
    ) async throws -> (shares: [NodeName: [HeldLog]], left: Int) {
        var shares: [NodeName: [HeldLog]] = [:]
        var left = 0
        for log in logs {
            let decide = { (tenant: String?) in
                survey.decide(log.run, length: log.length, time: log.time, tenant: tenant)
            }
            var decision = decide(tenants[log.job])
            // Most of a node's own logs are empty, and sending one costs less than a lookup.
            let isOwnAndEmpty = origin == repair.holder.name && log.length.end == 0
            if purpose != .handOver, !decision.targets.isEmpty, !isOwnAndEmpty {
                guard let record = try await repair.store.anyRun(log.run) else {
                    // The run has no record, so stop listing its log for repairs.
                    try await repair.holder.copies?.sink.setOrigin(nil, of: [log.run])
                    continue
                }
                tenants[log.job] = record.name.tenant
                decision = decide(record.name.tenant)
            }
            for target in decision.targets { shares[target, default: []].append(log) }
            if decision.targets.count < decision.shortfall { left += 1 }
        }
        return (shares, left)
    }

    /// Asks `peers` in parallel which of `logs` they hold, and excludes those that fail.
    private mutating func ask(
        _ peers: [Peer],
        about logs: ArraySlice<HeldLog>
    ) async -> [(node: NodeName, holdings: Holdings)] {
        let runs = logs.map { Value.string($0.run.text) }
        let pass = self
        var answers: [NodeName: Holdings] = [:]
        await withTaskGroup(of: (NodeName, Result<Holdings, PeerError>).self) { group in
            for peer in peers where excluded[peer.name] == nil {
                group.addTask {
                    do throws(PeerError) {
                        let answer = try await pass.post(runs, at: LogHolder.surveyPath, to: peer)
                        guard let holdings = Holdings(answer) else {
                            throw PeerError(why: "\(peer.name) sent an invalid answer")
                        }
                        return (peer.name, .success(holdings))
                    } catch { return (peer.name, .failure(error)) }
                }
            }
            for await (name, result) in group {
                do throws(PeerError) { answers[name] = try result.get() } catch {
                    excluded[name] = error.why
                    if error.isUnsupported { unsupported.insert(name) }
                }
            }
        }
        return peers.compactMap { peer in answers[peer.name].map { (peer.name, $0) } }
    }

    /// Sends what `peer` lacks of `logs`, with many short logs in one request.
    private func send(
        _ logs: [HeldLog],
        of origin: NodeName,
        in file: any LogReader,
        to peer: Peer,
        having holdings: Holdings
    ) async throws {
        var items: [Value] = []
        var bytes = 0
        for log in logs {
            var offset = holdings.lengths[log.run]?.end ?? 0
            while let saved = try await Self.part(of: log, origin, in: file, from: offset) {
                let item = LogHolder.item(saved, of: log)
                items.append(item)
                bytes += JSON.bytes(item).count
                if bytes >= Self.requestBytes || items.count == LogHolder.batchLimit {
                    try Task.checkCancellation()
                    _ = try await post(items, at: LogHolder.storePath, to: peer)
                    (items, bytes) = ([], 0)
                }
                guard saved.part.next > offset, saved.part.next < log.length.end else { break }
                offset = saved.part.next
            }
        }
        if !items.isEmpty { _ = try await post(items, at: LogHolder.storePath, to: peer) }
    }

    /// Reads one page; `nil` if retention has removed the log since it was listed.
    private static func part(
        of log: HeldLog,
        _ origin: NodeName,
        in file: any LogReader,
        from offset: Int64
    ) async throws(LogError) -> SavedLog? {
        do throws(LogError) {
            let page = try await file.read(log.run, from: offset, limit: pageBytes)
            guard let part = LogPart(page, from: offset) else {
                throw .unavailable("the log of run \(log.run) is damaged at byte \(offset)")
            }
            var saved = SavedLog(of: log, from: origin, part)
            if part.next >= log.length.end { saved.facts = try await file.facts(of: log.run) }
            return saved
        } catch {
            guard case .noSuchLog = error else { throw error }
            return nil
        }
    }

    private func post(
        _ items: [Value],
        at path: String,
        to peer: Peer
    ) async throws(PeerError) -> Value {
        guard !peer.address.isEmpty else { throw PeerError(why: "\(peer.name) has no address") }
        let response: HTTPClientResponse
        do {
            response = try await repair.client.send(
                "POST",
                path,
                to: peer.address,
                body: ["logs": .array(items)],
                within: .seconds(5)
            )
        } catch { throw PeerError(why: "\(peer.name): \(error)") }
        let answer = JSON.parseIfValid(response.body)
        guard response.status == 200, let answer else {
            let detail = answer?["detail"]?.string?.truncated(to: 500) ?? ""
            throw PeerError(
                why: "\(peer.name) returned HTTP \(response.status). \(detail)",
                isUnsupported: response.status == 404
            )
        }
        guard answer["leaving"]?.bool != true else {
            throw PeerError(why: "\(peer.name) is stopping")
        }
        return answer
    }
}
