// From an empty folder to a cluster that answers.

internal import API
internal import CommandTable
internal import Fields
internal import Manifests
internal import Platform
internal import Vocabulary

/// Makes what a ``DevPlan`` needs besides its processes; what is there already is kept.
struct DevCluster {
    let plan: DevPlan
    let world: World

    /// Makes its folder, its key, its store and an admin's token.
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

    /// Keeps what the master prints for `words` at `path`.
    private func make(_ path: String, by words: [String]) throws(Failure) {
        guard !FileStore.exists(path) else { return }
        let program = try DevMembers.path(of: plan.master.program, in: world)
        let line = ([program] + words).map(\.shellQuoted).joined(separator: " ")
        let printed = ifSuccessful { try Terminal.output(of: line + " 2>/dev/null") } ?? []
        guard !printed.isEmpty else { throw Failure(.failed, "\(path) cannot be made", next: line) }
        try Failure.reading { () throws(SystemError) in try FileStore.replace(path, with: printed) }
    }

    /// Notes where this terminal takes alerts now, and forgets a former cluster of its address.
    func note(alertsAt url: String) throws(Failure) {
        try Failure.reading { () throws(SystemError) in
            try FileStore.replace(plan.alertsFile, with: Array(url.utf8))
        }
        RevisionMemory(settings: try Settings(reaching: plan.context, in: world), world: world)
            .forget(at: plan.master.url)
    }

    /// Loads and starts the examples, unless it has before: they may have been changed since.
    func addExamples() async throws(Failure) {
        guard !FileStore.exists(plan.examplesFile) else { return }
        let bytes = Array(DevExamples.text(alertsAt: plan.alertsFile).utf8)
        let manifests = try Wire.manifests(bytes, from: plan.examplesFile)
        let trial = try await api.change(
            Endpoints.apply(
                query: ApplyQuery { $0.trial.isTrial = true },
                body: ApplyRequest(manifests)
            )
        ).answer
        let taken = trial.content.results.filter { $0.action == Word(.update) }.map(\.title)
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

    /// A link that signs in to its console.
    func consoleLink() async throws(Failure) -> String {
        try await api.change(Endpoints.linkSession()).answer.link
    }

    /// Goes to this cluster, whatever the caller's flags, variables and contexts say.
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
