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
        noun.afterList = { _, session in await Channels(session: session).warnOfFailures() }
        noun.afterObject = { await Channels(session: $1).warnIfUnused($0.head.name, $0.spec) }
        noun.ownVerbs = [
            Channels.addCommand(noun).handled(by: Channels.add),
            test.handled(by: MessageCommands.test),
        ]
    }
}

/// Commands that set up channels, which receive alerts only if a policy names them.
struct Channels: CommandHandler {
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

    let session: Session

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

    fileprivate func add() async throws(Failure) {
        let noun = ObjectNoun(.channel)
        var (name, spec) = try noun.draft(session) { () throws(Failure) in
            Value.null.patched(by: try SpecPatch(of: noun).make(given.values(noun.edits)))
        }
        for option in Self.fieldOptions where given.has(option) {
            let value =
                option.count == .repeated ? Value.of(given.texts(option)) : .of(given.text(option))
            spec = spec.with([option.name: value])
        }
        var manifests = [Manifest(.object(.channel), name: name, spec: spec)]
        let present = try await session.objectIfAny(.channel, name)
        let plan = try await ManifestCommands(session: session).dryRun(manifests.map(\.encoded))
        if plan.content.count(of: .update) > 0 { try session.confirm("Replace channel/\(name)") }
        if let policy = try await firstPolicy(for: ChannelSpec(lenient: spec), name) {
            manifests.append(Manifest(.object(.policy), name: name, spec: policy))
        }
        func send(basedOn version: Version?) async throws(Failure) {
            manifests[0].version = version
            try await apply(manifests, next: "Try it: rota channel test \(name)")
            if manifests.count == 1 { await warnIfUnused(name, spec) }
        }
        if let present { return try await send(basedOn: Version(present.head.version)) }
        try await session.writer(.channel, name).create(by: send)  // Fails if it exists by now.
    }

    /// Warns if no policy uses the channel, and shows how to add one.
    fileprivate func warnIfUnused(_ name: String, _ spec: Value) async {
        guard format.isForPeople,
            let use = await ifAvailable({ try await api.get(Endpoints.channelUse(name)) }),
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
        let next = command.inTenant(given.text(GlobalOption.tenant))
        session.printWarnings(
            ["no policy sends alerts to this channel. To add one: \(next)"],
            about: ObjectNoun(.channel).title(name)
        )
    }

    /// Warns about channels that fail to deliver messages, ignoring errors from the lookup.
    fileprivate func warnOfFailures() async {
        guard format == .table else { return }
        let incidents = await ifAvailable { try await api.list(Endpoints.incidents()) } ?? []
        for incident in incidents where incident.kind == OpenEnum(.channelTrouble) {
            session.warn(
                "\(incident.reason.sanitized). Try: rota channel test \(incident.subject.sanitized)"
            )
        }
    }

    /// Returns an alert policy for a new channel, if the tenant has none and the user confirms.
    private func firstPolicy(
        for channel: ChannelSpec,
        _ name: String
    ) async throws(Failure) -> Value? {
        guard PolicySpec.suggested(for: channel, called: name) != nil else { return nil }
        guard try await api.objects(of: .policy).isEmpty else { return nil }
        let offer = "Notify \(name) whenever jobs fail or cannot run"
        // `confirm` throws if the offer is not accepted, which is no error here.
        guard ifSuccessful({ try session.confirm(offer) }) != nil else { return nil }
        let kinds = try await PolicyOffer.kinds(session)
        if channel.type?.medium == .mail, channel.recipients.isEmpty {
            session.printNote("Without --to, alerts go to each job's owner.")
        }
        return PolicySpec.suggested(for: channel, called: name, kinds: kinds)
    }

    /// Creates a job that pings an external monitor, which then notices when jobs stop running.
    func watchdog() async throws(Failure) {
        let every = DurationText.format(given.duration("every") ?? .seconds(60))
        let spec: Value = [
            "description": "Tells an outside watcher that jobs still run",
            "schedule": .string("@every \(every)"),
            "http": ["url": .of(given.argument("URL"))], "timeout": "20s",
            "misfire": "skip",
        ]
        try await apply(
            [Manifest(.object(.job), name: "rota/watchdog", spec: spec)],
            next: "See its pings: rota job show rota/watchdog"
        )
    }

    private func apply(_ manifests: [Manifest], next: String) async throws(Failure) {
        let body = ApplyRequest(manifests.map(\.encoded))
        let change = try await api.change(Endpoints.apply(body: body))
        let titles = manifests.map(\.title)
        session.report(titles.joined(separator: " and ") + " saved", change, as: titles)
        change.response.content.printWarnings(session)
        session.printNote(next)
    }
}
