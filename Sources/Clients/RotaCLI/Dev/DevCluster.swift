internal import API
internal import Manifests
internal import Platform
internal import Vocabulary

/// Creates everything a ``DevPlan`` needs except its processes, keeping whatever exists.
struct DevCluster {
    let plan: DevPlan
    let system: CommandEnvironment

    /// Creates the cluster's folder, key, store and admin token.
    func prepare() throws(Failure) {
        try Failure.wrapping {
            try FileStore.makePrivateFolder(plan.folder)
            try FileStore.replace(plan.markerFile, with: [])
            try FileStore.makeFolder(plan.secretsFolder)
            if !FileStore.exists(plan.ruleFile) { try FileStore.replace(plan.ruleFile, with: []) }
        }
        try createFile(plan.keyFile, by: ["key", "generate"])
        let rights = ["--name", "admin", "--role", "admin", "--tenant", "*"]
        try createFile(plan.tokenFile, by: ["token", "create", "--store", plan.storeURL] + rights)
    }

    /// Runs `rota-master` with `arguments` and saves its output at `path`, unless the file exists.
    private func createFile(_ path: String, by arguments: [String]) throws(Failure) {
        guard !FileStore.exists(path) else { return }
        let program = try DevMembers.path(of: plan.master.program, in: system)
        let line = ([program] + arguments).map(\.shellQuoted).joined(separator: " ")
        let printed = ifSuccessful { try Terminal.output(of: line + " 2>/dev/null") } ?? []
        guard !printed.isEmpty else {
            throw Failure("rota-master failed to generate \(path)", next: line)
        }
        try Failure.wrapping { try FileStore.replace(path, with: printed) }
    }

    /// Saves the URL at which `rota dev` receives alerts, and clears the CLI's cached revision.
    ///
    /// That store revision may come from an earlier cluster that had the same master URL.
    func record(alertsAt url: String) throws(Failure) {
        try Failure.wrapping { try FileStore.replace(plan.alertsFile, with: Array(url.utf8)) }
        RevisionCache(settings: try Settings(reaching: plan.context, in: system), system: system)
            .forget(at: plan.master.url)
    }

    /// Loads and starts the examples, but only once, because the user may have edited them since.
    func addExamples() async throws(Failure) {
        guard !FileStore.exists(plan.examplesFile) else { return }
        let bytes = Array(DevExamples.text(alertsAt: plan.alertsFile).utf8)
        let manifests = try Wire.manifests(bytes, from: plan.examplesFile)
        let query = ApplyQuery { $0.dryRun.isDryRun = true }
        let body = ApplyRequest(manifests)
        let dryRun = try await api.change(Endpoints.apply(query: query, body: body)).response
        let conflicts = dryRun.results.filter { $0.action == .update }.map(\.title)
        guard conflicts.isEmpty else {
            throw Failure(
                .conflict,
                "The examples would replace your \(conflicts.joined(separator: ", "))".sanitized,
                next: "rota dev without --examples, or with --data and another folder"
            )
        }
        _ = try await api.change(Endpoints.apply(body: body))
        for job in DevExamples.firstStarts {
            _ = try await api.change(Endpoints.startJob(job, body: .blank))
        }
        try Failure.wrapping { try FileStore.replace(plan.examplesFile, with: bytes) }
    }

    /// Asks the master for a link that signs a browser in to the web console.
    func consoleLink() async throws(Failure) -> String {
        try await api.change(Endpoints.linkSession()).response.link
    }

    /// A client for this cluster that ignores the user's flags, variables and contexts.
    private var api: APIClient {
        get throws(Failure) {
            APIClient(settings: try Settings(reaching: plan.context, in: system), system: system)
        }
    }
}
