// etcd watches, for detecting changes and for reading the history of keys.

internal import HTTPClient
internal import Synchronization
internal import Vocabulary

/// The values that keys have had between two revisions.
enum KeyHistory: Equatable, Sendable {
    /// The entries in order; those of one revision are never split up.
    case states([KeyEntry])
    /// The history before this revision has been compacted.
    case compacted(Int64)
    /// The history could not be read, for the given reason.
    case broken(String)
}

extension EtcdGateway {
    /// Waits until a key under `prefix` changes after `revision`, at most for `limit`.
    ///
    /// Returns whether etcd reported a change. This is only a hint, since errors also end the wait.
    func watch(_ prefix: EtcdKey, after revision: Int64, within limit: Duration) async -> Bool {
        let call = await ifSuccessful {
            try await watchRequest(prefix, from: revision + 1, within: limit)
        }
        guard let call else { return false }
        return await wait(for: call)
    }

    /// Builds the request to watch all keys under `prefix`, signing in if necessary.
    private func watchRequest(
        _ prefix: EtcdKey,
        from revision: Int64,
        within limit: Duration
    ) async throws(GatewayError) -> HTTPCall {
        let (endpoint, _) = nextEndpoint()
        let token = try await token(from: endpoint)
        var writer = GatewayWriter()
        writer.write("{\"create_request\":{\"key\":", data: prefix.bytes)
        writer.write(",\"range_end\":", data: prefix.prefixEnd)
        writer.write(",\"start_revision\":", number: revision)
        writer.write("}}")
        return httpCall(endpoint, "/v3/watch", writer.bytes, token, timeout: limit)
    }

    /// Waits for the first line with an event or a cancellation; the opening line has neither.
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
            defer { group.cancelAll() }
            for await hasChanged in signal { return hasChanged }
            return false
        }
    }

    /// The timeout for reading one portion of the history.
    private static let historyTimeout = Duration.seconds(10)

    /// Returns the history of the keys under `prefix` within `revisions`.
    ///
    /// The last revision must have changed one of those keys. Reading stops early after the
    /// revision that brings the number of entries to `limit` or more.
    func history(
        under prefix: EtcdKey,
        revisions: ClosedRange<Int64>,
        limit: Int
    ) async -> KeyHistory {
        let call = await ifSuccessful {
            try await watchRequest(prefix, from: revisions.lowerBound, within: Self.historyTimeout)
        }
        guard let call else { return .broken("could not authenticate to etcd") }
        let (responses, continuation) = AsyncStream<WatchResponse>.makeStream()
        return await withTaskGroup(of: Void.self) { group in
            group.addTask { [client] in
                let lines = Mutex(ResponseLines())
                await bestEffort {
                    try await client.stream(call) { event in
                        guard case .chunk(let bytes) = event else { return }
                        for line in lines.withLock({ $0.add(bytes) }) {
                            var scanner = GatewayScanner(line)
                            // To skip a line would be to skip its events.
                            guard let response = ifValid({ try scanner.watchResponse() }) else {
                                return continuation.finish()
                            }
                            continuation.yield(response)
                        }
                    }
                }
                continuation.finish()
            }
            defer { group.cancelAll() }
            var states: [KeyEntry] = []
            for await response in responses {
                if response.compactedAt > 0 { return .compacted(response.compactedAt) }
                states += response.entries.filter { $0.modified <= revisions.upperBound }
                let last = response.entries.last?.modified ?? 0
                if last >= revisions.upperBound || states.count >= limit { return .states(states) }
            }
            return .broken("the connection was closed after \(states.count) entries")
        }
    }
}

/// Splits a stream into lines, each of which is one etcd response.
private struct ResponseLines {
    private var rest: [UInt8] = []

    mutating func add(_ bytes: [UInt8]) -> [[UInt8]] {
        rest += bytes
        // A response may arrive in hundreds of chunks, and only the last one ends a line.
        guard bytes.contains(0x0A) else { return [] }
        var lines = rest.split(separator: 0x0A, omittingEmptySubsequences: false)
        rest = Array(lines.removeLast())
        return lines.filter { !$0.isEmpty }.map { Array($0) }
    }
}
