// Conversion of log errors to API problems.

internal import LogSink
internal import MemberAPI
internal import Vocabulary

extension Problem {
    /// Converts a log error; only a missing log is not-found, as callers then stop asking the node.
    init(_ error: LogError) {
        switch error {
        case .noSuchLog: self = Problems.nodes.noSuchLog("\(error)")
        case .closed, .full, .unavailable, .tooManyConnections, .gap, .misconfigured:
            self = Problems.nodes.logsUnavailable("\(error)")
        }
    }
}

extension Route {
    /// A route through which a member sends logs; an error of the log store means unavailable.
    static func storingLogs(
        at pattern: String,
        _ store: @escaping @Sendable (Call) async throws -> Value
    ) -> Route {
        Route("POST", pattern, .cluster, body: .bytes) { call in
            do { return .json(try await store(call)) } catch {
                throw error as? Problem ?? Problems.nodes.logsUnavailable("\(error)")
            }
        }
    }
}
