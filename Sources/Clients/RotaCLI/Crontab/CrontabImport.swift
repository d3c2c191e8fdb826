internal import API
internal import CommandTable
internal import Crontab
internal import Imports
internal import Manifests
internal import Vocabulary

/// The command `job import crontab`: reports on each line, asks, and then applies the jobs.
struct CrontabImport: CommandHandler {
    let session: Session

    func run() async throws(Failure) -> ExitCode {
        let file = try read()
        var plan = CrontabPlan(file, try options(for: file), zones: session.zones)
        if given.flag("plan") { printDryRun(plan) } else { try await apply(&plan) }
        return plan.refusedCount > 0 ? .failed : .done
    }

    private func apply(_ plan: inout CrontabPlan) async throws(Failure) {
        let options = plan.options
        var removed: [EarlierImport.Job] = []
        var changes = AppliedView()
        if !plan.jobs.isEmpty {
            let query = JobsQuery(containing: options.prefix)
            let present = try await api.list(Endpoints.jobs(query: query))
            removed = plan.resume(EarlierImport(present.map(\.value), options))
            changes.results = try await CrontabRequests(session: session).dryRun(&plan)
        }
        printPlan(plan)
        if session.settings.describesWork { session.printPlan(changes) }
        guard !plan.jobs.isEmpty else { return session.printNote("There is nothing to import.") }
        let target = await ifAvailable { try await ForeignImport(session: session).target() }
        let defaults = (target?.defaults ?? [:]).keys.filter { name in
            plan.manifests.contains { $0["spec"]?[name] == nil }
        }
        if !defaults.isEmpty {
            session.printNote(
                "New jobs get the tenant's defaults for \(defaults.sorted().listed(atMost: 12))."
            )
        }
        await NodeNotice.warnIfUnknown(options.members["where"], session)
        if !given.flag("prune"), !removed.isEmpty {
            let names = ObjectNoun(.job).titles(removed.map(\.name))
            session.printNote("No longer in the crontab: \(names). --prune deletes them.")
            removed = []
        }
        try confirm(changes.results.map(\.name), removed)  // The results are updates only.
        try await CrontabRequests(session: session).add(plan)
        try await CrontabRequests(session: session).delete(removed)
    }

    // MARK: Input

    private func read() throws(Failure) -> CrontabFile {
        let path = given.argument("FILE") ?? "-"
        let system = session.system
        let host = CrontabHost(isUser: system.users.isUser) { system.files.mode(of: $0) != nil }
        let bytes = try session.system.input(path)
        do throws(TextFileError) {
            let layout: CrontabFile.Layout = given.flag("user-field") ? .system : .user
            return try CrontabFile(reading: bytes, layout: layout, on: host)
        } catch {
            throw Failure("\(path.sanitized) cannot be read", why: error.sentence)
        }
    }

    private func options(for file: CrontabFile) throws(Failure) -> CrontabOptions {
        var options = CrontabOptions()
        options.prefix = given.text("prefix") ?? ""
        guard options.label.utf8.count <= JobSpec.Limits.labelBytes else {
            throw .usage(
                "--prefix \(options.prefix.quoted) is too long. Use a shorter one, such as web1/"
            )
        }
        options.keepsOutput = given.flag("keep-output")
        options.user = try user()
        options.zone = try zone(for: file)
        options.members = try SpecDocument.policies(given)
        options.members["where"] = try SpecDocument.selector(given)
        return options
    }

    /// Returns the user that the jobs run as, by default the caller; `nil` leaves it unspecified.
    private func user() throws(Failure) -> String? {
        if let name = given.text("user") {
            guard !given.flag("user-field") else {
                throw .usage(
                    "--user cannot be used with --user-field: each line names its own user"
                )
            }
            guard ShellTask.isUser(name) else {
                throw .invalid("--user", name, expected: "a user name, such as backup")
            }
            return name
        }
        let caller = session.system.users.caller
        guard !given.flag("user-field"), caller != "root", ShellTask.isUser(caller) else {
            return nil
        }
        session.printNote(
            "The jobs run as \(caller), like your crontab; set another user with --user."
        )
        return caller
    }

    /// Returns the default time zone for the lines (`nil` for UTC), printing a note if inferred.
    private func zone(for file: CrontabFile) throws(Failure) -> String? {
        session.warnOfDisplayZone()
        var zone = try session.zones.validated(given.text("tz"))
        let needsZone = file.lines.contains { line in
            if case .entry(let entry) = line.content { entry.settings.zone == nil } else { false }
        }
        if zone == nil, needsZone {
            switch MachineZone(of: session.system, session.zones) {
            case .named(let name):
                zone = name
                session.printNote(
                    "Schedules use \(name), this machine's time zone; set another with --tz."
                )
            case .unset:
                session.printNote(
                    """
                    Schedules use UTC, as this machine has no time zone set; set another with --tz.
                    """
                )
            case .nameless(let text):
                throw .usage(
                    """
                    this machine's time zone, \(text.quoted), is not a named zone. Specify one \
                    with --tz
                    """,
                    next: "crontab -l | rota job import crontab --tz Europe/Berlin"
                )
            }
        }
        return zone == "UTC" || zone == "Etc/UTC" ? nil : zone
    }

    // MARK: Output

    private func printDryRun(_ plan: CrontabPlan) {
        guard format.isForPeople else {
            return session.print(format.text(ofAll: plan.manifests) ?? "")
        }
        session.print(plan.text(styler: styler) + plan.remarks)
        session.printPreviews(ofPlanned: plan.manifests)
        let jobs = plan.manifests.count
        session.print("\(jobs.counted("job")) to add, \(plan.refusedSummary).\n")
        guard jobs > 0 else { return }
        session.print("To add them, run again without --plan. To undo that: \(plan.undoCommand)\n")
    }

    /// Prints the plan; quiet and machine-readable modes still report rejected lines on stderr.
    private func printPlan(_ plan: CrontabPlan) {
        guard session.settings.describesWork else {
            return session.system.printError(plan.refusals)
        }
        session.print(plan.text(styler: styler) + plan.remarks)
    }

    private func confirm(_ overwritten: [String], _ removed: [EarlierImport.Job]) throws(Failure) {
        var effects: [String] = []
        if !overwritten.isEmpty {
            effects.append("Overwrite \(ObjectNoun(.job).titles(overwritten))")
        }
        if !removed.isEmpty {
            let verb = effects.isEmpty ? "Delete" : "delete"
            effects.append("\(verb) \(ObjectNoun(.job).titles(removed.map(\.name)))")
        }
        guard !effects.isEmpty else { return }
        try session.confirm(effects.joined(separator: ", and "))
    }
}
