// Commands for notification channels.

internal import API
internal import CommandTable
internal import Fields
internal import Manifests
internal import Messages
internal import Vocabulary

extension ChannelSpec: CommandCustomizingSpec {
    static func describe(_ noun: inout ObjectNoun) {
        noun.summary = "Notification channels"
        noun.example = ("ops", ["language=zh"])
        noun.columns = [
            .field(Self.self, \.type), .field(Self.self, \.recipients), .field(Self.self, \.url),
        ]
        let test = Command(
            "channel test",
            "Send a test message, and show the request and the response",
            arguments: [noun.name],
            options: [RotaTable.recipients, RotaTable.timeout],
            examples: [Example("rota channel test ops")]
        )
        noun.afterList = { _, session in await Channels.warnOfFailures(session) }
        noun.afterObject = { await Channels.warnIfUnused($0.head.name, $0.spec, $1) }
        noun.ownVerbs = [
            Verb(Channels.addCommand(noun), action: Channels.add),
            Verb(test, action: MessageCommands.test),
        ]
    }
}

/// Commands that set up notification channels and the watchdog job.
enum Channels {
    /// Options that each set the channel field of the same name.
    private static let fieldOptions: [Option] = [
        option(\.type, "TYPE", "The type of channel"),
        option(\.url, "URL", "The channel's URL, or secret:NAME, or file:PATH on the nodes"),
        option(
            \.secret,
            "TEXT",
            "The channel's key or password, or secret:NAME, or file:PATH on the nodes"
        ),
        option(\.user, "NAME", "The user name to authenticate with"),
        option(\.sender, "WHO", "The sender of mail, SMS and calls"), RotaTable.recipients,
        RotaTable.language,
    ]

    private static func option(
        _ path: PartialKeyPath<ChannelSpec>,
        _ valueName: String,
        _ summary: String
    ) -> Option {
        .text(ChannelSpec.name(of: path), valueName, summary)
    }

    fileprivate static func addCommand(_ noun: ObjectNoun) -> Command {
        Command(
            "channel add",
            "Add a notification channel",
            details: """
                Types: \(ChannelSpec.listedValues(of: \.type)). If there is no alert policy, \
                offers to add one. Here --url is the channel's URL; masters come from the context \
                or ROTA_URL.
                Set other fields as with channel set, or give a manifest. \(noun.fieldsHelp)
                """,
            arguments: [noun.newName, noun.edits],
            options: fieldOptions + [noun.file, RotaTable.confirmed],
            examples: [
                Example("rota channel add ops --type slack --url https://chat.example/T1 --yes")
            ]
        )
    }

    fileprivate static func add(_ session: Session) async throws(Failure) -> ExitCode {
        let noun = ObjectNoun(.channel)
        let given = session.invocation
        var (name, spec) = try noun.draft(session) { () throws(Failure) in
            Value.null.patched(by: try SpecPatch(of: noun).make(given.values(noun.edits)))
        }
        for option in fieldOptions where given.has(option) {
            let value =
                option.count == .repeated ? Value.of(given.texts(option)) : .of(given.text(option))
            spec = spec.with([option.name: value])
        }
        var manifests = [Manifest(.object(.channel), name: name, spec: spec)]
        let present = try await session.objectIfAny(.channel, name)
        let plan = try await ManifestCommands.dryRun(manifests.map(\.encoded), session)
        if plan.content.count(of: .update) > 0 { try session.confirm("Replace channel/\(name)") }
        if let policy = try await firstPolicy(for: ChannelSpec(lenient: spec), name, session) {
            manifests.append(Manifest(.object(.policy), name: name, spec: policy))
        }
        func send(basedOn version: Version?) async throws(Failure) -> ExitCode {
            manifests[0].version = version
            let code = try await apply(
                manifests,
                next: "Try it: rota channel test \(name)",
                session
            )
            if manifests.count == 1 { await warnIfUnused(name, spec, session) }
            return code
        }
        if let present { return try await send(basedOn: Version(present.head.version)) }
        return try await ManifestWriter(kind: .channel).create(name, session, by: send)
    }

    /// Warns if no policy uses the channel, and shows how to add one.
    fileprivate static func warnIfUnused(_ name: String, _ spec: Value, _ session: Session) async {
        guard session.settings.format.isForPeople,
            let use = await ifAvailable({ try await session.api.get(Endpoints.channelUse(name)) }),
            use.policies.isEmpty
        else { return }
        let offer = PolicySpec.suggested(for: ChannelSpec(lenient: spec), called: name)
        let edits = offer?.object?.map { field, value in
            let words = (value.array ?? [value]).compactMap(\.string)
            return "\(field)=\(words.joined(separator: ",").shellQuoted)"
        }
        let command =
            edits.map { "rota policy add \(name) " + $0.sorted().joined(separator: " ") }
            ?? "rota policy add \(name) channel=\(name) when=failed,lost to=WHO"
        let next = command.inTenant(session.invocation.text(GlobalOption.tenant))
        session.printWarnings(
            ["no policy sends alerts to this channel. To add one: \(next)"],
            about: ObjectNoun(.channel).title(name)
        )
    }

    /// Warns about channels that fail to deliver messages, ignoring errors from the lookup.
    fileprivate static func warnOfFailures(_ session: Session) async {
        guard session.settings.format == .table else { return }
        let incidents =
            await ifAvailable { try await session.api.list(Endpoints.incidents()) } ?? []
        for incident in incidents where incident.kind == OpenEnum(.channelTrouble) {
            session.warn(
                "\(incident.reason.sanitized). Try: rota channel test \(incident.subject.sanitized)"
            )
        }
    }

    /// Returns an alert policy for a new channel, if the tenant has none and the user confirms.
    private static func firstPolicy(
        for channel: ChannelSpec,
        _ name: String,
        _ session: Session
    ) async throws(Failure) -> Value? {
        guard PolicySpec.suggested(for: channel, called: name) != nil else { return nil }
        guard try await session.api.objects(of: .policy).isEmpty else { return nil }
        let offer = "Notify \(name) whenever jobs fail or cannot run"
        guard ifSuccessful({ try session.confirm(offer) }) != nil else { return nil }
        let kinds = try await PolicyOffer.kinds(session)
        if channel.type?.medium == .mail, channel.recipients.isEmpty {
            session.printNote("Without --to, alerts go to each job's owner.")
        }
        return PolicySpec.suggested(for: channel, called: name, kinds: kinds)
    }

    /// Creates a watchdog ping as an ordinary job, so that it stops whenever jobs stop running.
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
        let body = ApplyRequest(manifests.map(\.encoded))
        let change = try await session.api.change(Endpoints.apply(body: body))
        let titles = manifests.map(\.title)
        session.report(
            titles.joined(separator: " and ") + " saved",
            revision: change.revision,
            object: change.response.value,
            as: titles
        )
        change.response.content.printWarnings(session)
        session.printNote(next)
        return .done
    }
}
