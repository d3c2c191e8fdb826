// Takes over the jobs of another scheduler: told field by field first, then applied.

internal import Platform
internal import CLISession
internal import CommandTable
internal import CronEval
internal import Imports
internal import Vocabulary

/// The commands `job import KIND`, but for crontabs.
enum ForeignImport {
    static func run(_ session: Session) async throws(Failure) -> ExitCode {
        let jobs = try read(session)
        let manifests = jobs.filter { $0.refusal == nil }.map(\.manifest)
        let (refused, format) = (jobs.count - manifests.count, session.settings.format)
        let isPlan = session.invocation.flag("plan")
        if format.isForPeople, isPlan || session.settings.verbosity != .quiet {
            session.print(jobs.map { text(of: $0, session.settings.paint) }.joined())
            session.print("\(manifests.count.counted("job")) to import, \(refused) refused.\n")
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
        return refused > 0 ? .failed : code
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

    /// The job, and below it a line for each field: taken first, then left out, then refused.
    private static func text(of job: ImportedJob, _ paint: Paint, withTaken: Bool = true) -> String
    {
        let lines = job.fields.compactMap { path, fate -> (Int, String, String)? in
            switch fate {
            case .taken(let target): withTaken ? (0, path.plain, "→ \(target)") : nil
            case .left(let why):
                (1, path.plain, paint.apply(.warning, "left out:") + " \(why.plain)")
            case .refused(let why): (2, path.plain, paint.apply(.bad, "refused:") + " \(why.plain)")
            }
        }.sorted(by: <)
        guard !lines.isEmpty else { return "" }
        let width = min(32, lines.map(\.1.count).max() ?? 0)
        let schedule = job.spec.texts("schedule").joined(separator: " | ")
        let head =
            job.refusal != nil
            ? paint.apply(.bad, "✕") + " \(job.title.plain)"
            : paint.apply(.good, "+") + " job/\(job.name)  \(schedule.plain)"
                + (job.isPaused ? "  (paused)" : "")
        return head + "\n"
            + lines.map { _, path, words in
                "    " + path + String(repeating: " ", count: max(0, width - path.count))
                    + "  \(words)\n"
            }.joined()
    }
}
