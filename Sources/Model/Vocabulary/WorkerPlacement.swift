// Which workers would wait in vain at a node, because of their jobs' `where` or `route`.

/// The handlers of apps, by where their jobs may run, as one node sees it.
package struct WorkerPlacement: Equatable, Sendable {
    /// The handlers with a job that excludes this node, and that another node could run now.
    package var elsewhere: [AppName: Set<String>] = [:]
    /// Of the apps in `elsewhere`, the handlers with a job that may run at this node.
    package var here: [AppName: Set<String>] = [:]

    package init() {}

    /// Whether a worker with `handlers` has jobs at another node, and none at this one.
    package func belongsElsewhere(_ app: AppName, _ handlers: Set<String>) -> Bool {
        !handlers.isDisjoint(with: elsewhere[app] ?? [])
            && handlers.isDisjoint(with: here[app] ?? [])
    }
}
