// Detects workers that poll a node at which their jobs may not run, so that they can be redirected.
//
// A job's `where` and `route` fields restrict the nodes that may run it.

/// The names of each application's handlers, grouped by whether their jobs may run at this node.
package struct WorkerPlacement: Equatable, Sendable {
    /// The handlers with a job that excludes this node, and that another node could run now.
    package var elsewhere: [AppName: Set<String>] = [:]
    /// Of the apps in `elsewhere`, the handlers with a job that may run at this node.
    package var here: [AppName: Set<String>] = [:]

    package init() {}

    /// How many of a worker's jobs this node may run.
    package enum Coverage: Sendable {
        case complete, partial, empty
    }

    /// Returns the coverage for a worker with `handlers`; jobs that no node can run do not count.
    package func coverage(_ app: AppName, _ handlers: Set<String>) -> Coverage {
        guard !handlers.isDisjoint(with: elsewhere[app] ?? []) else { return .complete }
        return handlers.isDisjoint(with: here[app] ?? []) ? .empty : .partial
    }
}
