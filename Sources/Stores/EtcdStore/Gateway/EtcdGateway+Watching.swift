// What etcd tells by itself: that a key has changed, and what keys have held.

internal import HTTPClient
internal import LockLease
internal import Synchronization
internal import Vocabulary

/// What keys have held between two revisions.
enum KeyHistory: Equatable, Sendable {
    /// In order; those of one revision are never torn apart.
    case states([KeyEntry])
    /// A part of it is gone: all before this revision.
    case compacted(Int64)
    case broken(String)
}

extension EtcdGateway {
    /// Waits until a key under `prefix` changes after `revision`, at most for `limit`.
    ///
    /// A hint: errors end the wait as well. Answers whether etcd has told of a change.
    func watch(
        _ prefix: EtcdKey,
        after revision: Int64,
        within limit: Duration
    ) async -> Bool {
        guard let call = await watching(prefix, from: revision + 1, within: limit) else {
            return false
        }
        return await wait(for: call)
    }

    /// The call that has etcd tell of every change under `prefix`; `nil`: it signs nobody in.
    private func watching(
        _ prefix: EtcdKey,
        from revision: Int64,
        within limit: Duration
    ) async -> HTTPCall? {
        let (endpoint, _) = nextEndpoint()
        let token: String?
        do throws(GatewayError) {
            token = try await self.token(from: endpoint)
        } catch {
            return nil
        }
        var writer = GatewayWriter()
        writer.write("{\"create_request\":{\"key\":")
        writer.write(data: prefix.bytes)
        writer.write(",\"range_end\":")
        writer.write(data: prefix.prefixEnd)
        writer.write(",\"start_revision\":")
        writer.write(revision)
        writer.write("}}")
        var call = HTTPCall(
            method: "POST",
            url: settings.url(of: endpoint, "/v3/watch"),
            headers: [("Content-Type", "application/json")],
            body: writer.bytes,
            timeout: limit,
            connectTimeout: settings.connectLimit,
            identity: settings.identity,
            proxy: .none
        )
        if let token { call.headers.append(("Authorization", token)) }
        return call
    }

    /// Ends at the first line that tells of an event or an end; the first of all only greets.
    private func wait(for call: HTTPCall) async -> Bool {
        let (signal, continuation) = AsyncStream<Bool>.makeStream()
        return await withTaskGroup(of: Void.self) { group in
            group.addTask { [client] in
                await bestEffort {
                    try await client.stream(call) { event in
                        guard case .chunk(let bytes) = event else { return }
                        let text = String(decoding: bytes, as: UTF8.self)
                        if text.contains("\"events\"") { continuation.yield(true) }
                        if text.contains("\"canceled\"") { continuation.yield(false) }
                    }
                }
                continuation.yield(false)
            }
            var isTold = false
            for await told in signal {
                isTold = told
                break
            }
            group.cancelAll()
            return isTold
        }
    }

    /// How long etcd may take to tell a piece of its history.
    private static let historyLimit = Duration.seconds(10)

    /// What the keys under `prefix` have held within `revisions`, of which the last has changed one
    /// of them; ends early with the revision in which the states are `limit` or more.
    func history(
        under prefix: EtcdKey,
        revisions: ClosedRange<Int64>,
        limit: Int
    ) async -> KeyHistory {
        let call = await watching(prefix, from: revisions.lowerBound, within: Self.historyLimit)
        guard let call else { return .broken("nobody is signed in") }
        let (answers, continuation) = AsyncStream<WatchAnswer>.makeStream()
        return await withTaskGroup(of: Void.self) { group in
            group.addTask { [client] in
                let lines = Mutex(AnswerLines())
                await bestEffort {
                    try await client.stream(call) { event in
                        guard case .chunk(let bytes) = event else { return }
                        for line in lines.withLock({ $0.add(bytes) }) {
                            var scanner = GatewayScanner(line)
                            // To skip a line would be to skip its events.
                            guard let answer = ifValid({ try scanner.watchAnswer() }) else {
                                return continuation.finish()
                            }
                            continuation.yield(answer)
                        }
                    }
                }
                continuation.finish()
            }
            defer { group.cancelAll() }
            var states: [KeyEntry] = []
            for await answer in answers {
                if answer.compactedAt > 0 { return .compacted(answer.compactedAt) }
                states += answer.entries.filter { $0.modified <= revisions.upperBound }
                let last = answer.entries.last?.modified ?? 0
                if last >= revisions.upperBound || states.count >= limit { return .states(states) }
            }
            return .broken("the connection was closed after \(states.count) states")
        }
    }
}

/// Cuts a stream into the lines that etcd ends each answer with.
private struct AnswerLines {
    private var rest: [UInt8] = []

    mutating func add(_ bytes: [UInt8]) -> [[UInt8]] {
        rest += bytes
        // An answer may come in hundreds of pieces; only its last one ends a line.
        guard bytes.contains(0x0A) else { return [] }
        var lines = rest.split(separator: 0x0A, omittingEmptySubsequences: false)
        rest = Array(lines.removeLast())
        return lines.filter { !$0.isEmpty }.map { Array($0) }
    }
}
