package import API

/// Which workers of one app are alive, according to the reports of all nodes; pure.
///
/// A worker's build is the version number of the app's code that it runs.
package struct LiveWorkers: Sendable {
    /// The value to use without reports, under which every worker may be alive.
    package static let unknown = Self([], isStarting: true)

    /// The build of each reported worker by name, except those that are shutting down.
    let builds: [String: Int]
    private let active: [WorkerView]
    private let leaving: Set<String>
    private let isPartial: Bool
    private let isStarting: Bool

    /// Combines `reports`, in which a worker appears once for each node that knows it.
    ///
    /// `isPartial` means that a node did not answer, and `isStarting` that a node has started so
    /// recently that its workers may not be back yet.
    package init(_ reports: [WorkerView], isPartial: Bool = false, isStarting: Bool = false) {
        let leaving = Set(reports.filter { $0.state.known == .leaving }.map(\.name))
        active = reports.filter { !leaving.contains($0.name) }
        builds = Dictionary(active.map { ($0.name, $0.build ?? 0) }, uniquingKeysWith: max)
        self.leaving = leaving
        self.isPartial = isPartial
        self.isStarting = isStarting
    }

    /// Whether the worker `name`, which last declared its jobs `silence` ago, may be alive.
    func mayInclude(_ name: String, after silence: Duration) -> Bool {
        if builds[name] != nil { return true }
        return !leaving.contains(name) && mayOmitWorker(after: silence)
    }

    /// Whether a worker of `build` or a later one may be alive and have `handler`.
    func mayRun(_ handler: String, from build: Int, after silence: Duration) -> Bool {
        mayOmitWorker(after: silence)
            || active.contains {
                ($0.build ?? 0) >= build && $0.handlers?.contains(handler) == true
            }
    }

    /// Whether the reports may lack a live worker that last declared its jobs `silence` ago.
    func mayOmitWorker(after silence: Duration) -> Bool {
        isStarting || isPartial && silence < DeclaredSets.timeout
    }
}
