// Commands for workers, the application processes that take runs from nodes.

internal import API
internal import CommandTable
internal import Vocabulary

struct WorkerCommands: CommandHandler {
    static let worker = Noun.worker.argument("The worker's name, as shown by worker list")

    private static let columns: [ListColumn<WorkerView>] = [
        ListColumn(.fixed("APP")) { $0.app }, ListColumn(.fixed("WORKER")) { $0.name },
        ListColumn(.fixed("BUILD")) { $0.build?.description },
        ListColumn(.fixed("NODE")) { $0.node?.text },
        ListColumn(.fixed("STATE").of(WorkerView.State.words)) { $0.state.cell },
        ListColumn(.fixed("RUNS")) { $0.runs?.count.description },
        ListColumn(.elastic("HANDLERS")) { $0.handlers?.joined(separator: ", ") },
    ]

    let session: Session

    func list() async throws(Failure) {
        let query = WorkersQuery { $0.app = given.argument("APP") }
        let workers = try await api.list(Endpoints.workers(query: query))
        try session.list(
            workers,
            in: Self.columns,
            ifEmpty: """
                No workers are connected. Create a token for one: rota token create --role worker \
                --app APP
                """
        )
        for app in Set(workers.filter(\.isAppPaused).map(\.app.sanitized)).sorted() {
            session.printNote("The app \(app) is paused. To resume it: rota worker resume \(app)")
        }
    }

    func show() async throws(Failure) {
        let name = given.value(Self.worker)
        let found = try await api.find(.worker, name, in: Endpoints.workers())
        var facts = FactSheet(Self.columns, of: found.content)
        facts.add("slots", found.slots?.description)
        if found.isAppPaused {
            facts.add(
                "paused",
                "because its app is paused; to resume: rota worker resume \(found.app)"
            )
        }
        facts.add("seen", found.lastSeen.map(times.inFull))
        for run in found.runs ?? [] { facts.add("run", run.text) }
        session.print(found.value, as: "worker/\(name)", facts: facts)
    }

    /// Lists the jobs that each build defines in its code and has sent to the cluster.
    func declarations() async throws(Failure) {
        let query = WorkersQuery { $0.app = given.argument("APP") }
        let all = try await api.list(Endpoints.declarations(query: query))
        let times = times
        let columns: [ListColumn<AppDeclarationView>] = [
            ListColumn(.fixed("APP")) { $0.app },
            ListColumn(.fixed("BUILD")) { $0.build.description },
            ListColumn(.fixed("STATE")) { $0.state.text },
            ListColumn(.fixed("SEEN")) { times.absolute($0.lastSeen) },
            ListColumn(.fixed("WORKER")) {
                let hasMore = $0.workers.count > 1 || $0.hasOtherWorkers
                return $0.workers.first.map { hasMore ? "\($0) and others" : $0 }
            },
            ListColumn(.elastic("JOBS")) { $0.jobs.map(\.name).joined(separator: ", ") },
        ]
        try session.list(all, in: columns, ifEmpty: "No worker has declared jobs.")
        for declaration in all {
            for job in declaration.jobs {
                guard let detail = job.detail else { continue }
                let subject = "\(declaration.app), build \(declaration.build), job \(job.name)"
                session.printNote("\(subject): \(detail)".sanitized)
            }
        }
    }

    /// Runs `worker pause` or `worker resume`.
    func setPause() async throws(Failure) {
        let name = given.argument("APP") ?? ""
        let verb = given.path[1]
        let endpoint = verb == "pause" ? Endpoints.pauseApp : Endpoints.resumeApp
        let app = try await api.change(endpoint(name)).response
        session.report(
            "app/\(name) \(verb)d: \(app.jobs.count.counted("job"))",
            object: app.value,
            as: app.jobs.map { "job/\($0)" }
        )
    }

    /// Runs `worker drain`, which stops new runs on a host's workers, or `worker undrain`.
    func setDrain() async throws(Failure) {
        let name = given.argument("HOST") ?? ""
        let drains = given.path[1] == "drain"
        let endpoint = drains ? Endpoints.drainWorkers : Endpoints.undrainWorkers
        let host = try await api.change(endpoint(name)).response
        let runs = host.workers.flatMap { $0.runs ?? [] }.count
        session.report(
            drains
                ? "\(name) accepts no new runs; \(runs) still running"
                : "\(name) accepts runs again",
            object: host.value,
            as: "worker/\(name)"
        )
    }
}

extension WorkerView: Titled {
    var title: String { "worker/\(name)" }
}

extension AppDeclarationView: Titled {
    var title: String { "app/\(app)" }
}
