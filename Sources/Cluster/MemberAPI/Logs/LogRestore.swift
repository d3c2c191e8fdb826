internal import Documents
internal import Gossip
internal import HTTPClient
package import LogSink
internal import Vocabulary

/// Restores each log of a backup to up to two nodes: the first ones that ``LogLocator`` queries.
package struct LogRestore: Sendable {
    /// The path at which a node accepts restored logs.
    package static let path = "/v1/member/restored-logs"
    private static let holderCount = 2
    private static let timeout = Duration.seconds(10)

    private let proxy: LogProxy
    private let nodes: [Member]

    /// Targets the nodes that are currently alive.
    ///
    /// - Throws: ``Problem`` if no node is alive.
    package init(_ proxy: LogProxy) throws {
        self.proxy = proxy
        nodes = proxy.members().aliveNodes
        guard !nodes.isEmpty else {
            throw Problems.logs.noNodeForLogs()
        }
    }

    /// Returns once the nodes have stored `logs`; resending the same pages changes nothing.
    ///
    /// - Throws: A ``Problem`` that names the node that failed, and why.
    package func send(_ logs: [SavedLog]) async throws {
        let names = nodes.map(\.name)
        var shares: [NodeName: [Value]] = [:]
        for (former, logs) in Dictionary(grouping: logs, by: \.node) {
            let ranked = names.filter { $0 == former } + LogCopyPlacement.ranked(names, for: former)
            let values = logs.map(\.value)
            for name in ranked.prefix(Self.holderCount) { shares[name, default: []] += values }
        }
        for node in nodes {
            guard let share = shares[node.name], let why = await upload(share, to: node)
            else { continue }
            throw Problems.logs.logsNotTaken(node.name, why)
        }
    }

    /// Returns why the upload failed, or `nil`.
    private func upload(_ logs: [Value], to node: Member) async -> String? {
        do {
            let response = try await proxy.client.send(
                "POST",
                Self.path,
                to: node.httpAddress,
                body: ["logs": .array(logs)],
                within: Self.timeout
            )
            if response.status == 200 { return nil }
            if response.status == 404 {
                return "release \(node.release) cannot restore logs. Update it first"
            }
            return JSON.parseIfValid(response.body)?["detail"]?.string ?? "HTTP \(response.status)"
        } catch {
            return "\(LogError.unavailable("\(error)"))"
        }
    }
}
