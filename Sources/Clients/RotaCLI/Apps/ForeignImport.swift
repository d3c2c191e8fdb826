internal import API
internal import Manifests
internal import Platform
internal import CommandTable
internal import Imports
internal import Vocabulary

/// The `job import KIND` commands, except the one for crontabs.
///
/// Each reports on every field of another scheduler's jobs, and then applies the jobs.
struct ForeignImport: CommandHandler {
    static let acceptOption = Option.repeated(
        "accept",
        "CHANGE",
        "Do not pause imported jobs whose behaviour changes in this way",
        from: .choices(Difference.allCases.map(\.rawValue) + ["all"])
    )

    let session: Session

    func run() async throws(Failure) -> ExitCode {
        let isPlan = given.flag("plan")
        var plan = try read()
        if !isPlan { try await reconcileWithCluster(&plan.jobs) }
        let manifests = plan.jobs.filter { $0.refusal == nil }.map(\.manifest)
        let report = ImportReport(plan: plan, isPlan: isPlan, styler: styler)
        if format.isForPeople, isPlan || session.settings.verbosity != .quiet {
            session.print(report.text(showsAllFields: true))
        } else {
            // Keep stdout to manifests that can be applied, but still report what they omit.
            session.system.printError(report.text(showsAllFields: false))
        }
        var code = ExitCode.done
        if isPlan {
            session.print(format.text(ofAll: manifests) ?? "")
            session.printPreviews(ofPlanned: manifests)
        } else {
            let jobReports = ["jobs": Value.array(plan.jobs.map(\.report))]
            if manifests.isEmpty {
                session.print(format.text(of: .object(jobReports), as: []) ?? "")
            } else {
                code = try await applier.apply(manifests, adding: jobReports)
            }
        }
        return manifests.count < plan.jobs.count ? .failed : code
    }

    /// Returns the tenant's job defaults, as an import target to which existing jobs can be added.
    func target() async throws(Failure) -> ImportTarget {
        let tenant = try await ifFound { try await session.ownTenant() } ?? nil
        return ImportTarget(defaults: tenant?.spec.read().defaults ?? [:])
    }

    /// Checks `jobs` against the cluster's existing jobs, and marks those that cannot be imported.
    private func reconcileWithCluster(_ jobs: inout [ImportedJob]) async throws(Failure) {
        var target = try await target()
        // XXL-JOB ids must be checked against all jobs, whatever their prefix.
        let query = JobsQuery(containing: kind == .xxlJob ? nil : given.text("prefix"))
        for job in try await api.list(Endpoints.jobs(query: query)) {
            target.add(job.head.name, spec: job.spec.value, pause: job.status.pause?.content.pause)
        }
        let overwrites = given.has(RotaTable.confirmed)
        for index in jobs.indices {
            target.checkConflicts(&jobs[index], of: kind, overwrites: overwrites)
        }
        jobs.refuseOrphans()
        try await checkByDryRun(&jobs)
        for index in jobs.indices { target.checkPause(of: &jobs[index]) }
        await NodeNotice.warnIfUnknown(try SpecDocument.selector(given), session)
    }

    private var applier: ManifestCommands { ManifestCommands(session: session) }
    private var kind: ImportKind { ImportKind(rawValue: given.path[2]) ?? .systemd }

    /// Marks jobs that the cluster would reject, say over a quota, so that the rest can be applied.
    ///
    /// Also omits the pause from each job that already exists with the same task on the same nodes.
    /// Such a job is either still paused or was resumed by a user, and must keep that state.
    private func checkByDryRun(_ jobs: inout [ImportedJob]) async throws(Failure) {
        var unpaused = jobs
        // A job is not paused if all of its differences are accepted.
        for index in unpaused.indices { unpaused[index].accepted = Set(Difference.allCases) }
        var acceptedItems: [Value] = []
        var keepingTask: Set<String> = []
        // A stack of the batches that remain to be tried, each as indices into `jobs`.
        var batches = [jobs.parentsFirst.filter { jobs[$0].refusal == nil }[...]]
        if let refusal = ApplySize.refusal(of: batches[0].map { jobs[$0].manifest }) {
            throw refusal
        }
        // Halve each rejected batch until only the rejected job is left.
        while let batch = batches.popLast(), let first = batch.first {
            let items = acceptedItems + batch.map { unpaused[$0].manifest }
            do throws(Failure) {
                let plan = try await applier.dryRun(items)
                keepingTask = Set(plan.results.filter(\.keepsTask).map(\.name))
                acceptedItems = items
            } catch {
                guard error.isAboutManifests else { throw error }
                if batch.count > 1 {
                    batches += [batch.dropFirst(batch.count / 2), batch.prefix(batch.count / 2)]
                } else {
                    let reason = error.errors.first?.detail ?? error.detail
                    jobs[first].fields["cluster"] = .refused(reason)
                }
            }
        }
        for index in jobs.indices where keepingTask.contains(jobs[index].name) {
            jobs[index] = unpaused[index]
        }
    }

    /// Reads the `FILE` argument or standard input, and converts its entries to Rota jobs.
    private func read() throws(Failure) -> ImportKind.Plan {
        let path = given.argument("FILE") ?? "-"
        let shown = path == "-" ? "standard input" : path.sanitized
        let disk = session.system.files
        let options = try options()
        var files = UnitFiles()
        if path != "-" {
            files.text = { path in ifSuccessful { try TextFileDecoder.read(disk.read(path)) } }
            files.names = { disk.names(in: $0) ?? (disk.isFolder($0) ? nil : []) }
        }
        // An instance of a systemd template unit has no file of its own.
        let fileName = path.split(separator: "/").last ?? ""
        let isInstance = path.hasSuffix(".timer") && fileName.contains("@")
        let isReadByImporter = kind == .systemd && (disk.isFolder(path) || isInstance)
        let bytes = isReadByImporter ? nil : try session.system.input(path)
        let plan: ImportKind.Plan
        do {
            let text = try bytes.map { try TextFileDecoder.read($0) }
            let source = absolutePath(path)
            plan = try kind.plan(of: text, at: source, among: files, options, zones: session.zones)
        } catch {
            let why = (error as? Problem)?.detail ?? "\(error)"
            throw Failure("\(shown) cannot be read", why: why.sanitized)
        }
        guard !plan.jobs.isEmpty else {
            throw Failure(
                "\(shown) contains no \(kind.rawValue) jobs",
                why: ImportReport.sentence(skipping: plan.skipped) ?? "",
                next: "rota help job import \(kind.rawValue)"
            )
        }
        return plan
    }

    /// Makes `path` absolute so systemd's folders can be recognized; unit symlinks stay unresolved.
    private func absolutePath(_ path: String) -> String {
        let name = path.hasSuffix(".timer") ? path.split(separator: "/").last ?? "" : ""
        let folder = String(path.dropLast(name.count))
        // A user's unit folder is often a symlink whose target does not identify the user.
        let steps = folder.split(separator: "/")
        if steps.suffix(2) == ["systemd", "user"] {
            let above =
                (folder.hasPrefix("/") ? "/" : "./") + steps.dropLast(2).joined(separator: "/")
            return FileStore.realPath(above).map { "\($0)/systemd/user/\(name)" } ?? path
        }
        return FileStore.realPath(folder.isEmpty ? "." : folder).map { "\($0)/\(name)" } ?? path
    }

    private func options() throws(Failure) -> ImportKind.Options {
        var options = ImportKind.Options()
        options.prefix = given.text("prefix") ?? ""
        options.zone = try session.zones.validated(given.text("tz"))
        if options.zone == nil {
            // systemd timers run on this machine; the other schedulers run on remote servers.
            let own = kind == .systemd ? MachineZone(of: session.system, session.zones).name : nil
            // Even UTC is written out, or the tenant's zone would take its place.
            var zone = own ?? "UTC"
            if zone == "Etc/UTC" { zone = "UTC" }
            options.zone = zone
            session.printNote(
                "Schedules use the time zone \(zone) by default; set another with --tz."
            )
        }
        let accepted = given.texts(Self.acceptOption)
        options.accepted = Set(accepted.compactMap(Difference.init))
        if accepted.contains("all") { options.accepted = Set(Difference.allCases) }
        if given.flag("without-image") { options.accepted.insert(.image) }
        if given.flag("container") { options.form = .container }
        if let cluster = given.text("cluster") {
            guard options.form == .command else {
                throw .usage("--cluster cannot be used with --container")
            }
            options.form = .pod(cluster: cluster)
        }
        options.selector = try SpecDocument.selector(given)
        for text in given.texts("app") {
            let parts = text.split(separator: "=", maxSplits: 1).map(String.init)
            guard let app = parts.last, AppName.isValid(app) else {
                throw .invalid("--app", text, expected: "a value such as 2=billing")
            }
            options.apps[parts.count == 2 ? parts[0] : "*"] = app
        }
        return options
    }
}

extension Failure {
    /// Whether the manifests caused the failure, so that a subset of them might be accepted.
    fileprivate var isAboutManifests: Bool {
        guard newTenant == nil else { return false }
        let isOverQuota = response?.text("type").hasSuffix(Problem.Kind.quota.rawValue) == true
        let isRejected = [400, 404, 409, 422].contains(response?.count("status"))
        return !errors.isEmpty || isRejected || isOverQuota
    }
}

extension AppliedView.Result {
    /// Whether the job already exists and keeps its task, secrets and node selector.
    fileprivate var keepsTask: Bool {
        let changedFields = diff.map { line in line.prefix { $0 != "." && $0 != ":" } }
        let taskFields = TaskKind.allCases.map(\.rawValue) + ["secrets", "where"]
        let changesTask = changedFields.contains { taskFields.contains(String($0)) }
        return action == .unchanged || (action == .update && !changesTask)
    }
}
