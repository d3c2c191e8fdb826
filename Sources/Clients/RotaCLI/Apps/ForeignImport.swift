// Takes over the jobs of another scheduler: told field by field first, then applied.

internal import API
internal import Manifests
internal import Platform
internal import CommandTable
internal import CronEval
internal import Imports
internal import Vocabulary

/// The commands `job import KIND`, but for crontabs.
enum ForeignImport {
    static func run(_ session: Session) async throws(Failure) -> ExitCode {
        let isPlan = session.invocation.flag("plan")
        var jobs = try read(session)
        if !isPlan { try await spareKnownJobs(&jobs, session) }
        let pausedCount = jobs.count { $0.refusal == nil && $0.lostImage != nil }
        let manifests = jobs.filter { $0.refusal == nil }.map(\.manifest)
        let (refused, format) = (jobs.count - manifests.count, session.settings.format)
        if format.isForPeople, isPlan || session.settings.verbosity != .quiet {
            session.print(jobs.map { text(of: $0, session.settings.paint) }.joined())
            let paused = pausedCount == 0 ? "" : " (\(pausedCount) paused without an image)"
            session.print(
                "\(manifests.count.counted("job")) to import\(paused), \(refused) refused.\n"
            )
        } else {
            // Programs get manifests that they can apply; nobody may miss what these lack.
            let losses = jobs.map { text(of: $0, session.settings.paint, withTaken: false) }
            session.world.terminal.write(Array(losses.joined().utf8), to: .errors)
        }
        var code = ExitCode.done
        if isPlan {
            let hint = "See the manifests: add -o yaml. Import them: the same without --plan.\n"
            session.print(format.text(ofAll: manifests, as: OutputFormat.title) ?? hint)
        } else if !manifests.isEmpty {
            code = try await ManifestCommands.apply(manifests, session)
        }
        if pausedCount > 0, code == .done { tellOfPauses(pausedCount, session) }
        return refused > 0 ? .failed : code
    }

    /// Leaves out the pause of each job that is there already with the same task on the same nodes.
    ///
    /// Such a job is still paused, or somebody has resumed it, and either is to stay so.
    private static func spareKnownJobs(
        _ jobs: inout [ImportedJob],
        _ session: Session
    ) async throws(Failure) {
        var spared = jobs
        let places = jobs.indices.filter { jobs[$0].refusal == nil && jobs[$0].lostImage != nil }
        guard !places.isEmpty else { return }
        for place in places { spared[place].acceptLossOfImage() }
        let items = spared.filter { $0.refusal == nil }.map(\.manifest)
        let plan = try await ManifestCommands.dryRun(items, session)
        let known = Set(plan.results.filter(\.keepsTask).map(\.name))
        for place in places where known.contains(jobs[place].name) { jobs[place] = spared[place] }
    }

    private static func tellOfPauses(_ count: Int, _ session: Session) {
        let line =
            "\(count.counted("job")) \(count == 1 ? "loses its" : "lose their") image and "
            + "\(count == 1 ? "is" : "are") paused. Read the command, then: rota job resume JOB"
            + (session.invocation.flag("plan") ? "; or add --without-image." : "")
        guard session.settings.format.isForPeople, session.invocation.flag("plan") else {
            return session.note(line)
        }
        session.print(line + "\n")
    }

    private static func read(_ session: Session) throws(Failure) -> [ImportedJob] {
        let (path, files) = (session.invocation.argument("FILE") ?? "-", session.world.files)
        let kind = ImportKind(rawValue: session.invocation.path[2]) ?? .systemd
        let wishes = try wishes(kind, session)
        var paths = [path]
        if kind == .systemd, files.isFolder(path) {
            paths = (files.names(in: path) ?? []).filter { $0.hasSuffix(".timer") }.sorted().map {
                path + "/" + $0
            }
        }
        var jobs: [ImportedJob] = []
        for path in paths {
            let name = String(path.split(separator: "/").last ?? "")
            let bytes = try session.world.input(path)
            do {
                jobs += try kind.jobs(
                    in: SavedText.read(bytes),
                    named: name,
                    wishes,
                    zones: session.zones
                ) { other in
                    path == "-" || other.contains("/")
                        ? nil : try? SavedText.read(files.read(path.dropLast(name.count) + other))
                }
            } catch {
                throw Failure(
                    .failed,
                    "\(path.plain) cannot be read",
                    why: ((error as? Problem)?.detail ?? "\(error)").plain
                )
            }
        }
        guard !jobs.isEmpty else {
            throw Failure(
                .failed,
                "\(path == "-" ? "standard input" : path.plain) has no job of \(kind.rawValue)",
                next: "rota help job import \(kind.rawValue)"
            )
        }
        return jobs
    }

    private static func wishes(
        _ kind: ImportKind,
        _ session: Session
    ) throws(Failure) -> ImportKind.Wishes {
        let given = session.invocation
        var wishes = ImportKind.Wishes()
        (wishes.prefix, wishes.zone) = (given.text("prefix") ?? "", given.text("tz"))
        if let zone = wishes.zone, session.zones.offset(at: .epoch, in: zone) == nil {
            throw .usage("there is no time zone \(zone.quoted). Write one like Asia/Shanghai")
        }
        if wishes.zone == nil {
            // Timers are of this machine; the others' servers are elsewhere.
            let own = kind == .systemd ? MachineZone(of: session.world, session.zones).name : nil
            wishes.zone = own == "UTC" || own == "Etc/UTC" ? nil : own
            session.note(
                "Times are taken in \(wishes.zone ?? "UTC") by default; --tz says otherwise."
            )
        }
        wishes.runsWithoutImage = given.flag("without-image")
        wishes.selector = try SpecDocument.selector(given)
        for text in given.texts("app") {
            let parts = text.split(separator: "=", maxSplits: 1).map(String.init)
            guard let app = parts.last, AppName.isValid(app) else {
                throw .usage("--app is \(text.quoted). Write as in 2=billing")
            }
            wishes.apps[parts.count == 2 ? parts[0] : "*"] = app
        }
        return wishes
    }

    /// The job, and below it a line for each field: taken first, then losses, then refusals.
    private static func text(of job: ImportedJob, _ paint: Paint, withTaken: Bool = true) -> String
    {
        let lines = job.fields.compactMap { path, fate -> (Int, String, String)? in
            switch fate {
            case .taken(let target): withTaken ? (0, path.plain, "→ \(target)") : nil
            case .left(let why):
                (1, path.plain, paint.apply(.warning, "left out:") + " \(why.plain)")
            case .pausing(let why):
                job.refusal == nil
                    ? (2, path.plain, paint.apply(.bad, "left out, so paused:") + " \(why.plain)")
                    : (1, path.plain, paint.apply(.warning, "left out:") + " \(why.plain)")
            case .refused(let why): (3, path.plain, paint.apply(.bad, "refused:") + " \(why.plain)")
            }
        }.sorted(by: <)
        guard !lines.isEmpty else { return "" }
        let width = min(32, lines.map(\.1.count).max() ?? 0)
        let schedule = job.spec.texts("schedule").joined(separator: " | ")
        let head =
            job.refusal != nil
            ? paint.apply(.bad, "✕") + " \(job.title.plain)"
            : paint.apply(.good, "+") + " job/\(job.name)  \(schedule.plain)"
                + (job.pauseReason == nil ? "" : "  (paused)")
        return head + "\n"
            + lines.map { _, path, words in
                "    " + path + String(repeating: " ", count: max(0, width - path.count))
                    + "  \(words)\n"
            }.joined()
    }
}

extension AppliedView.Result {
    /// Whether the job is there, and stays the same in what it runs, with what, and where.
    fileprivate var keepsTask: Bool {
        let changed = diff.map { line in line.prefix { $0 != "." && $0 != ":" } }
        return action == .unchanged
            || action == .update && Set(changed).isDisjoint(with: ["shell", "secrets", "where"])
    }
}
