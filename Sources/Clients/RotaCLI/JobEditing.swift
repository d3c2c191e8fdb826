// Adding, changing, pausing and deleting jobs: never over somebody else's edit.

internal import API
internal import CommandTable
internal import Fields
internal import Manifests
internal import Platform
internal import Vocabulary

/// Commands that change jobs.
enum JobEditing {
    static func add(_ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation
        var name = given.argument("NAME")
        let spec: Value
        if let path = given.text("file") {
            let manifests = try Wire.manifests(session.world.input(path), from: path)
            guard manifests.count == 1, let manifest = manifests.first else {
                throw Failure(
                    .failed,
                    "\(path) describes \(manifests.count) things; job add takes one",
                    next: "rota apply -f \(path)"
                )
            }
            name = name ?? manifest[.name]?.string
            var beside = BroughtFiles(beside: path, in: session.world)
            spec = try beside.filling(manifest[.spec] ?? .null)
        } else {
            spec = try SpecDocument.make(given, in: session.world)
        }
        guard let name else {
            throw .usage(
                "NAME is missing: the new job's name",
                next: "rota job add hello --every 1m --shell 'echo hello'"
            )
        }
        try check(name)
        let body = ObjectRequest<JobSpec>(name: name, spec: SpecTree(spec))
        let change = try await session.api.change(Endpoints.addJob(body: body))
        let words = change.answer.status.words
        session.report(job: name, words.isEmpty ? "added" : "added, \(words)", change)
        if let zone = zoneThatIsNotMeant(session) {
            session.note("Its times are in UTC, this machine's in \(zone); --tz says otherwise.")
        }
        await NodeNotice.tell(spec[JobSpec.name(of: \.selector)], session)
        return .done
    }

    /// This machine's zone, if a schedule was given with times of day and without their zone.
    private static func zoneThatIsNotMeant(_ session: Session) -> String? {
        let given = session.invocation
        guard let text = given.text("schedule"), !given.flag("tz"), !text.contains("TZ="),
            !text.trimmed.hasPrefix("@every"),
            let zone = MachineZone(of: session.world, session.zones).name
        else { return nil }
        return ["UTC", "Etc/UTC"].contains(zone) ? nil : zone
    }

    static func set(_ session: Session) async throws(Failure) -> ExitCode {
        let name = session.invocation.argument("JOB") ?? ""
        let edits = session.invocation.arguments("KEY=VALUE")
        let patch = try SpecPatch.ofJobs.make(edits)
        let job = try await session.job(name)
        let whole = SpecPatch.ofJobs.completing(patch, by: edits, of: job.spec.value)
        let change = try await session.api.change(
            Endpoints.patchJob(name, body: SpecRequest(SpecTree(whole))),
            ifVersion: job.head.version
        )
        session.report(job: name, "changed", change)
        return .done
    }

    static func remove(_ session: Session) async throws(Failure) -> ExitCode {
        let names = try await JobChoice.names(session)
        var confirmed: [String: JobView] = [:]
        for name in names { confirmed[name] = try await session.job(name).content }
        let after = confirmed.mapValues { DeletionOrder.followed(by: $0.spec) }
        let followed = Set(after.values.joined())
        try session.confirm("Delete \(JobChoice.titles(of: names))")
        var report = ChangeReport(of: names.count, session)
        defer { report.finish() }
        for name in DeletionOrder.of(names, after: after) {
            let seen = confirmed[name] ?? JobView()
            var version = seen.head.version
            if followed.contains(name) {
                // Losing a follower gave it a new version. Somebody else's edit still stops us.
                let current = try await session.job(name)
                if current.head.uid == seen.head.uid, current.spec == seen.spec {
                    version = current.head.version
                }
            }
            let change = try await session.api.change(Endpoints.deleteJob(name), ifVersion: version)
            report.add(job: name, "deleted", change)
        }
        return .done
    }

    static func pause(_ session: Session) async throws(Failure) -> ExitCode {
        var body = PauseRequest()
        body.reason = session.invocation.text("reason")
        body.until = try session.invocation.instant("until")
        return try await changeEach(by: { Endpoints.pauseJob($0, body: body) }, session) { status in
            if let held = status.holdsUp {
                return "paused; that holds up \(held.joined(separator: ", "))"
            }
            guard let pause = status.pause, pause.parts.count > 1 else { return "paused" }
            return "is paused: \(pause.reasons)"
        }
    }

    static func resume(_ session: Session) async throws(Failure) -> ExitCode {
        let body = ResumeRequest { $0.reason = session.invocation.text("reason") }
        return try await changeEach(by: { Endpoints.resumeJob($0, body: body) }, session) {
            status in
            status.pause.map { "is paused: \($0.reasons)" } ?? "resumed"
        }
    }

    /// Sends each of the chosen jobs its `question`, and tells in `words` what has come of it.
    private static func changeEach(
        by question: (String) -> Question<JobView>,
        _ session: Session,
        words: (JobView.Status) -> String
    ) async throws(Failure) -> ExitCode {
        let names = try await JobChoice.names(session)
        var report = ChangeReport(of: names.count, session)
        defer { report.finish() }
        for name in names {
            do throws(Failure) {
                let change = try await session.api.change(question(name))
                report.add(job: name, words(change.answer.status), change)
            } catch {
                throw await session.suggesting(nearestTo: name, on: error)
            }
        }
        return .done
    }

    static func edit(_ session: Session) async throws(Failure) -> ExitCode {
        let name = session.invocation.argument("JOB") ?? ""
        let job = try await session.job(name)
        var draft =
            session.invocation.flag("from-saved")
            ? try JobDraft(keptFor: name, session)
            : try JobDraft(of: job.content, named: name, session)
        try draft.takeOver(job.content)
        try openEditor(on: draft.path, session)
        // Again, for a text that nobody could read before.
        try draft.takeOver(job.content)
        let spec = SpecTree<JobSpec>(try draft.spec())
        guard spec != job.spec else {
            session.note("job/\(name) is unchanged")
            draft.remove()
            if let text = session.settings.format.text(of: job.value, as: ["job/\(name)"]) {
                session.print(text)
            }
            return .done
        }
        try draft.checkDecided()
        do throws(Failure) {
            let change = try await session.api.change(
                Endpoints.replaceJob(name, body: ObjectRequest(name: name, spec: spec)),
                ifVersion: job.head.version
            )
            draft.remove()
            session.report(job: name, "changed", change)
        } catch {
            throw Failure(
                error.code,
                error.what,
                why: (error.why.isEmpty ? "" : "\(error.why) ")
                    + "Your text is kept in \(draft.path).",
                next: "rota job edit \(name) --from-saved",
                requestID: error.requestID
            )
        }
        return .done
    }

    private static func openEditor(on path: String, _ session: Session) throws(Failure) {
        let world = session.world
        let editor = world.variable("VISUAL") ?? world.variable("EDITOR") ?? "sensible-editor"
        let code = try Failure.reading { () throws(SystemError) in
            // The variable may hold options: `code --wait`.
            try world.terminal.run("\(editor) \"$1\"", arguments: [path])
        }
        guard code == 0 else {
            throw Failure(
                .failed,
                "The editor ended with \(code)",
                why: "\(editor.plain) was to open \(path).",
                next: "EDITOR=vi rota job edit …"
            )
        }
    }

    private static func check(_ name: String) throws(Failure) {
        guard !ObjectKey.isValid(name: name) else { return }
        throw .usage(
            "\(name.quoted) cannot be a name. Write up to 127 of a-z 0-9 . _ / -, "
                + "beginning with a letter or digit"
        )
    }
}

extension ChangeReport {
    fileprivate mutating func add(job name: String, _ done: String, _ change: Changed<some Payload>)
    {
        let title = "job/\(name)"
        add("\(title) \(done)", revision: change.revision, object: change.answer.value, as: title)
    }
}

extension Session {
    /// Says what is `done` to the job called `name`.
    func report(job name: String, _ done: String, _ change: Changed<JobView>) {
        let title = "job/\(name)"
        report(
            "\(title) \(done)",
            revision: change.revision,
            object: change.answer.value,
            as: [title]
        )
    }

    func write(_ text: String, to path: String) throws(Failure) {
        try Failure.reading { () throws(SystemError) in
            try world.files.write(path, Array(text.utf8), mode: 0o600)
        }
    }
}
