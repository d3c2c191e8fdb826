// A job's requirements on workers, and a worker's free capacity.

/// An application of one tenant.
package struct AppName: Hashable, Sendable {
    /// The rule for valid names, as error messages state it.
    package static let form = "up to 127 letters, digits and . _ / -"

    package let tenant: String
    package let name: String

    package init(_ name: String, in tenant: String) { (self.name, self.tenant) = (name, tenant) }

    /// Whether `name` is a valid app name; capitals are allowed because XXL-JOB's apps use them.
    package static func isValid(_ name: String) -> Bool {
        ObjectKey.isValid(name: name.lowercased())
    }

    /// A node with workers of the app has this tag; its value is their greatest build.
    package var tag: String { "app." + qualified }
    /// A node whose last worker has gone has this tag for a day; its value says when.
    package var goneTag: String { "gone." + qualified }

    private var qualified: String { tenant == ObjectKey.defaultTenant ? name : "\(tenant):\(name)" }
}

/// Which workers can run a job.
package struct WorkerRequirement: Hashable, Sendable {
    package let app: AppName
    package let handler: String
    /// The lowest build number of the app that may run the job.
    package var build: Int

    /// Returns the requirements of a worker task, or `nil` for any other task.
    package init?(of task: TaskSpec, in tenant: String) {
        guard case .worker(let task) = task else { return nil }
        (app, handler, build) = (AppName(task.app, in: tenant), task.handler, task.build)
    }
}

/// The free capacity of a worker that is currently long-polling this node for work.
package struct WorkerSlots: Equatable, Sendable {
    package let app: AppName
    package let build: Int
    package let handlers: Set<String>
    package let free: Int
    /// The number of runs that the worker can have at once, if it has said so.
    package var capacity: Int?
    /// Whether the worker is waiting for runs now; otherwise none of its slots is free.
    package var isPolling = true

    package init(app: AppName, build: Int, handlers: Set<String>, free: Int) {
        (self.app, self.build, self.handlers, self.free) = (app, build, handlers, free)
    }

    package func serves(_ need: WorkerRequirement) -> Bool {
        build >= need.build && app == need.app && handlers.contains(need.handler)
    }
}
