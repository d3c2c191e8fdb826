// What commands, containers and Pods have in common.

/// A task that has environment variables and ends with an exit code.
package protocol ProgramTask: Sendable {
    var environment: [String: String] { get set }
    /// Exit codes that count as success; empty: 0.
    var successCodes: [Int] { get set }
    /// Exit codes by which the task says that it had nothing to do.
    var skipCodes: [Int] { get set }
}

/// A program that runs as a process on its node.
package protocol ProcessTask: ProgramTask {
    /// Text for standard input; `nil`: none.
    var input: String? { get set }
    /// The host user to run as; `nil` for the node's task user.
    var user: String? { get set }
    var limits: TaskLimits { get set }
    /// A ``BytePattern`` that fails the run if a line of its output matches.
    var failurePattern: String? { get set }
}

extension TaskSpec {
    package var process: (any ProcessTask)? {
        switch self {
        case .shell(let task): task
        case .container(let task): task
        case .pod, .http, .sql, .approval, .message, .worker, .executor, .ping: nil
        }
    }

    /// The task, if it is a process or a Pod.
    package var program: (any ProgramTask)? {
        if case .pod(let task) = self { task } else { process }
    }
}
