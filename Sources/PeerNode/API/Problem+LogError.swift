// Conversion of log errors to API problems.

internal import LogSink
internal import MemberAPI
internal import Vocabulary

extension Problem {
    /// Converts a log error; only a missing log is not-found, as callers then stop asking this
    /// node.
    init(_ error: LogError) {
        switch error {
        case .noSuchLog: self = Problems.nodes.noSuchLog("\(error)")
        case .closed, .full, .unavailable, .gap, .misconfigured:
            self = Problems.nodes.logsUnavailable("\(error)")
        }
    }
}
