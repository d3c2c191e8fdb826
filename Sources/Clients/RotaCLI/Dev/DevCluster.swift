// Sets up the files and example jobs of the `rota dev` cluster.

internal import API
internal import CommandTable
internal import Fields
internal import Manifests
internal import Platform
internal import Vocabulary

/// Creates everything a ``DevPlan`` needs except its processes, keeping whatever exists.
struct DevCluster {
    let plan: DevPlan
    let world: World

    /// Creates the cluster's folder, key, store and admin token.
    func prepare() throws(Failure) {
        try Failure.reading { () throws(SystemError) in
            try FileStore.makePrivateFolder(plan.folder)
            try FileStore.replace(plan.labelFile, with: [])
            try FileStore.makeFolder(plan.secretsFolder)
            if !FileStore.exists(plan.ruleFile) { try FileStore.replace(plan.ruleFile, with: []) }
        }
        try make(plan.keyFile, by: ["key", "generate"])
        let rights = ["--name", "admin", "--role", "admin", "--tenant", "*"]
        try make(plan.tokenFile, by: ["token", "create", "--store", plan.storeURL] + rights)
    }

    /// Runs `rota-master` with `words` and saves its output at `path`, unless the file exists.
    private func make(_ path: String, by words: [String]) throws(Failure) {
        guard !FileStore.exists(path) else { return }
        let program = try DevMembers.path(of: plan.master.program, in: world)
        let line = ([program] + words).map(\.shellQuoted).joined(separator: " ")
        let printed = ifSuccessful { try Terminal.output(of: line + " 2>/dev/null") } ?? []
        guard !printed.isEmpty else { throw Failure(.failed, "\(path) cannot be made", next: line) }
        try Failure.reading { () throws(SystemError) in try FileStore.replace(path, with: printed) }
    }

    /// Records the alert URL, and clears the revision cached for a previous cluster at this
    /// address.
    func note(alertsAt url: String) throws(Failure) {
        try Failure.reading { () throws(SystemError) in
            try FileStore.replace(plan.alertsFile, with: Array(url.utf8))
        }
        RevisionMemory(settings: try Settings(reaching: plan.context, in: world), world: world)
            .forget(at: plan.master.url)
    }

    /// Loads and starts the examples, but only once, because the user may have edited them since.
    func addExamples() async throws(Failure) {
        guard !FileStore.exists(plan.examplesFile) else { return }
        let bytes = Array(DevExamples.text(alertsAt: plan.alertsFile).utf8)
        let manifests = try Wire.manifests(bytes, from: plan.examplesFile)
        let trial = try await api.change(
            Endpoints.apply(
                query: ApplyQuery { $0.dryRun.isDryRun = true },
                body: ApplyRequest(manifests)
            )
        ).answer
        let taken = trial.content.results.filter { $0.action == OpenEnum(.update) }.map(\.title)
        guard taken.isEmpty else {
            throw Failure(
                .conflict,
                "The examples would replace your \(taken.joined(separator: ", "))".plain,
                next: "rota dev without --examples, or with --data and another folder"
            )
        }
        _ = try await api.change(Endpoints.apply(body: ApplyRequest(manifests)))
        for job in DevExamples.firstStarts {
            _ = try await api.change(Endpoints.startJob(job, body: .blank))
        }
        try Failure.reading { () throws(SystemError) in
            try FileStore.replace(plan.examplesFile, with: bytes)
        }
    }

    /// Returns a sign-in link for the cluster's console.
    func consoleLink() async throws(Failure) -> String {
        try await api.change(Endpoints.linkSession()).answer.link
    }

    /// A client for this cluster that ignores the user's flags, variables and contexts.
    private var api: APIClient {
        get throws(Failure) {
            APIClient(
                settings: try Settings(reaching: plan.context, in: world),
                world: world,
                newTenants: .make
            )
        }
    }
}
