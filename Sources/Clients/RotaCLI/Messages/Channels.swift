// Channels, templates and policies.

internal import API
internal import CommandTable
internal import Manifests
internal import Messages
internal import Vocabulary

/// Commands about where messages go, and who hears what.
enum Channels {
    static func add(_ session: Session) async throws(Failure) -> ExitCode {
        let (given, name) = (session.invocation, session.invocation.argument("NAME") ?? "")
        var spec: [String: Value] = [:]
        for field in ["type", "url", "secret", "user", "from", "language"] {
            spec[field] = given.text(field).map(Value.string)
        }
        if given.flag("to") { spec["to"] = .of(given.texts("to")) }
        var manifests = [Manifest(.object(.channel), name: name, spec: .object(spec))]
        let plan = try await ManifestCommands.dryRun(manifests.map(\.written), session)
        if plan.content.count(of: .update) > 0 { try session.confirm("Replace channel/\(name)") }
        if !given.flag("to"),
            ["telegram", "twilio-sms", "twilio-call"].contains(given.text("type"))
        {
            session.note("Without --to, no policy is made for it.")
        } else if try await session.api.objects(of: .policy).isEmpty {
            if (try? session.confirm("Tell \(name) when a job fails, is lost or does not start"))
                != nil
            {
                var policy: [String: Value] = [
                    "when": ["failed", "lost", "not-started"], "channel": .string(name),
                ]
                if given.text("type")?.hasSuffix("mail") == true, !given.flag("to") {
                    policy["to"] = "{{owner}}"
                    session.note("Without --to, alerts go to each job's owner.")
                }
                manifests.append(Manifest(.object(.policy), name: name, spec: .object(policy)))
            } else {
                session.note("No policy sends alerts there. For one: the same with --yes")
            }
        }
        return try await apply(manifests, next: "Try it: rota channel test \(name)", session)
    }

    /// The ping is a job, so it stops whenever jobs do, for whatever reason.
    static func watchdog(_ session: Session) async throws(Failure) -> ExitCode {
        let every = DurationText.format(session.invocation.duration("every") ?? .seconds(60))
        let spec: Value = [
            "description": "Tells an outside watcher that jobs still run",
            "schedule": .string("@every \(every)"),
            "http": ["url": .of(session.invocation.argument("URL"))], "timeout": "20s",
            "misfire": "skip",
        ]
        return try await apply(
            [Manifest(.object(.job), name: "rota/watchdog", spec: spec)],
            next: "See its pings: rota job show rota/watchdog",
            session
        )
    }

    private static func apply(
        _ manifests: [Manifest],
        next: String,
        _ session: Session
    ) async throws(Failure) -> ExitCode {
        let body = ApplyRequest(manifests.map(\.written))
        let change = try await session.api.change(Endpoints.apply(body: body))
        let titles = manifests.map(\.title)
        session.report(
            titles.joined(separator: " and ") + " saved",
            revision: change.revision,
            object: change.answer.value,
            as: titles
        )
        change.answer.content.noteWarnings(session)
        session.note(next)
        return .done
    }

    static func list(_ session: Session) async throws(Failure) -> ExitCode {
        try await list(.channel, ["type", "to", "url"], next: "rota channel add --help", session)
    }
    static func listTemplates(_ session: Session) async throws(Failure) -> ExitCode {
        try await list(.template, ["title"], next: "rota apply -f FILE", session)
    }
    static func listPolicies(_ session: Session) async throws(Failure) -> ExitCode {
        try await list(
            .policy,
            ["channel", "jobs", "when"],
            next: "rota channel add --help",
            session
        )
    }

    private static func list(
        _ kind: ManifestKind,
        _ fields: [String],
        next: String,
        _ session: Session
    ) async throws(Failure) -> ExitCode {
        let objects = try await session.api.objects(of: kind)
        session.print(
            objects,
            as: \.head.title,
            under: ["NAME"] + fields.map { $0.uppercased() },
            orSay: "There are no \(kind.plural). Add one: \(next)"
        ) { object in
            [object.head.name]
                + fields.map { object.spec[$0]?.allTexts.joined(separator: ", ") ?? "" }
        }
        for object in objects {
            let missing = object.status?.missingSecrets ?? []
            session.noteWarnings(
                missing.map { "it sends nothing until its \($0) is written again" },
                about: object.head.title
            )
        }
        return .done
    }

    static func preview(_ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation
        let name = given.argument("NAME") ?? ""
        var query = FillingQuery()
        query.run = RunID(given.run)
        query.language = given.text("language") ?? MessageLanguage.english.rawValue
        let filled = try await session.api.get(Endpoints.previewTemplate(name, query: query))
        session.print(
            session.settings.format.text(of: filled.value, as: ["template/\(name)"])
                ?? filled.text.lines(behind: "")
        )
        return .done
    }

    static func simulate(_ session: Session) async throws(Failure) -> ExitCode {
        let query = SimulationQuery { $0.age = session.invocation.duration("since") }
        let simulation = try await session.api.get(Endpoints.simulatePolicies(query: query))
        session.print(
            simulation.items,
            as: { "channel/\($0.channel)" },
            under: ["CHANNEL", "ALERTS", "MESSAGES"],
            orSay: "0 messages would have been sent.",
            row: { [$0.channel, "\($0.alerts)", "\($0.messages)"] }
        )
        let runs = simulation.runs.counted("run")
        session.note("By the failures and losses among \(runs), if nobody had acknowledged.")
        return .done
    }
}
