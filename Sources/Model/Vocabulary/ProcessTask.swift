// What commands and containers have in common.

/// A task that is a process on its node: it has variables and an input, and ends with a code.
package protocol ProcessTask: Sendable {
    var environment: [String: String] { get set }
    /// Text for standard input; `nil`: none.
    var input: String? { get set }
    /// A user of the host; `nil`: the node's task user.
    var user: String? { get set }
    var limits: TaskLimits { get set }
    /// Exit codes that count as success; empty: 0.
    var successCodes: [Int] { get set }
    /// Exit codes by which the task says that it had nothing to do.
    var skipCodes: [Int] { get set }
}

extension TaskSpec {
    /// The task, if it is a command or a container.
    package var process: (any ProcessTask)? {
        switch self {
        case .shell(let task): task
        case .container(let task): task
        case .http, .sql, .approval, .message, .worker, .executor, .ping: nil
        }
    }
}
