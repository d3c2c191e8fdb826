// Hands the logs of a backup to the nodes at which members will look for them.

internal import Documents
internal import Gossip
internal import HTTPClient
package import LogSink
package import Vocabulary

/// Puts each log on two nodes, if there are two: the first that ``LogFinding`` asks.
package struct LogRestore: Sendable {
    /// Where a node takes them.
    package static let path = "/v1/member/restored-logs"
    private static let holderCount = 2
    private static let patience = Duration.seconds(10)

    private let origin: LogOrigin
    private let nodes: [Member]

    /// Goes by the nodes that are alive now.
    ///
    /// - Throws: That there is none.
    package init(_ origin: LogOrigin) throws(Problem) {
        self.origin = origin
        nodes = origin.members().aliveNodes
        guard !nodes.isEmpty else {
            throw Refusals.logs.noNodeForLogs()
        }
    }

    /// Returns once the nodes have `logs`; the same pages again change nothing.
    ///
    /// - Throws: Which node did not take them, and why.
    package func send(_ logs: [SavedLog]) async throws(Problem) {
        let names = nodes.map(\.name)
        var shares: [NodeName: [Value]] = [:]
        for (former, logs) in Dictionary(grouping: logs, by: \.node) {
            let ranked = names.filter { $0 == former } + CopyChoice.ranked(names, for: former)
            let values = logs.map(\.value)
            for name in ranked.prefix(Self.holderCount) { shares[name, default: []] += values }
        }
        for node in nodes {
            guard let share = shares[node.name], let why = await refusal(of: share, by: node)
            else { continue }
            throw Refusals.logs.logsNotTaken(node.name, why)
        }
    }

    private func refusal(of logs: [Value], by node: Member) async -> String? {
        let remote = RemoteLog(node: node.name, at: node.httpAddress, .own, origin)
        let body: Value = ["logs": .array(logs)]
        do throws(LogError) {
            let answer = try await remote.send(
                "POST",
                Self.path,
                body: body,
                patience: Self.patience
            )
            if answer.status == 200 { return nil }
            if answer.status == 404 { return "release \(node.release) cannot. Update it first" }
            return JSON.parseIfValid(answer.body)?["detail"]?.string ?? "HTTP \(answer.status)"
        } catch {
            return "\(error)"
        }
    }
}
