// Commands for a tenant's secrets, whose values are read from standard input and never shown.

internal import API
internal import CommandTable
internal import Fields
internal import Manifests
internal import Platform
internal import Vocabulary

extension SecretSpec: CommandCustomizingSpec {
    static func describe(_ noun: inout ObjectNoun) {
        noun.summary = "Passwords and keys for jobs and channels"
        noun.example = ("db", ["description=The shop's database"])
        noun.columns = [
            ListColumn(.fixed("VALUE").of(["set", "missing"])) { secret in
                secret.status?.missingSecrets.isEmpty == false ? Cell("missing", .bad) : Cell("set")
            },
            .field(Self.self, \.description),
        ]
        noun.missingSecretWarning = { name, _ in
            "the secret has no value in this cluster; run rota secret set \(name)"
        }
        noun.ownVerbs = [addCommand(noun).handled(by: add), setCommand(noun).handled(by: set)]
    }

    private static func addCommand(_ noun: ObjectNoun) -> Command {
        Command(
            "secret add",
            "Add a secret, with the value from standard input",
            details: "Like secret set, but never replaces an existing secret.",
            arguments: [noun.newName, noun.edits],
            options: [noun.file],
            examples: [Example("rota secret add db description='Of the shop' < db.txt")]
        )
    }

    private static func setCommand(_ noun: ObjectNoun) -> Command {
        Command(
            "secret set",
            "Store a secret's value from standard input",
            details: """
                Creates the secret if it does not exist. In a terminal, prompts for one line \
                without echoing it. One trailing newline is removed. Jobs and channels refer to \
                the secret as secret:NAME. With description=TEXT, changes only the description and \
                reads no value.
                """,
            arguments: [noun.name, noun.edits],
            examples: [
                "rota secret set db": "Type the value at a prompt.",
                "rota secret set deploy/key < id_ed25519": "From a file.",
            ]
        )
    }

    private static func add(_ session: Session) async throws(Failure) {
        let noun = ObjectNoun(.secret)
        let edits = try edits(of: noun, session)
        guard !session.invocation.has(noun.file) else { return try await noun.add(session) }
        let new = try noun.draft(session) { () throws(Failure) in
            Value.null.patched(by: try SpecPatch(of: noun).make(edits))
        }
        try await noun.requireUnused(new.name, suggesting: .set, session)
        try await store(new.spec, as: new.name, replacing: nil, session)
    }

    /// Changes only the description if one is given; otherwise reads and stores a new value.
    private static func set(_ session: Session) async throws(Failure) {
        let noun = ObjectNoun(.secret)
        guard try edits(of: noun, session).isEmpty else {
            let name = session.invocation.value(noun.name)
            do throws(Failure) { try await noun.set(session) } catch {
                throw error.code == .notFound
                    ? error.withHint("rota secret add \(name.sanitized)") : error
            }
            // Reading a value here would consume the standard input of a calling script's loop.
            if !session.system.terminal.isTerminal(.input) {
                session.warn(
                    "The secret's value was not changed; to read a new one from standard "
                        + "input, give only the secret's name."
                )
            }
            return
        }
        let name = session.invocation.value(noun.name)
        guard ObjectKey.isValid(name: name) else {
            // Do not echo the argument: it may be NAME=VALUE, or the secret value itself.
            throw .usage(
                "the secret's name is not valid. Use only a-z 0-9 . _ / -",
                next: noun.exampleOf(.set)
            )
        }
        let present = try await session.objectIfAny(.secret, name)
        try await store(present?.spec ?? [:], as: name, replacing: present, session)
    }

    /// Returns the arguments after the name, rejecting any possible secret without echoing it.
    private static func edits(of noun: ObjectNoun, _ session: Session) throws(Failure) -> [String] {
        let arguments = session.invocation.values(noun.edits)
        let description = name(of: \.description) + "="
        // A last argument other than `description=TEXT` might be the secret's value.
        let mayEndInValue = arguments.last?.hasPrefix(description) == false
        let setsOtherField = arguments.contains { $0.contains("=") && !$0.hasPrefix(description) }
        guard !mayEndInValue, !setsOtherField else {
            throw .usage(
                "pass the secret's value on standard input, since other users can see a "
                    + "command line",
                next: noun.exampleOf(.set)
            )
        }
        return arguments
    }

    /// Reads the secret's value from standard input, and saves it with the other fields in `spec`.
    private static func store(
        _ spec: Value,
        as secret: String,
        replacing present: ObjectNoun.Object?,
        _ session: Session
    ) async throws(Failure) {
        let value = try value(for: secret, session)
        let spec = spec.with([name(of: \.value): .string(value)])
        let version = Version(present?.head.version ?? 0)  // 0 means that it must not exist.
        let change = try await session.writer(.secret, secret).save(spec, basedOn: version)
        let done = present == nil ? "added; refer to it as secret:\(secret)" : "set"
        session.report(ObjectNoun(.secret).title(secret), done, change)
    }

    /// Reads a secret's value from standard input, prompting without echo in a terminal.
    private static func value(for secret: String, _ session: Session) throws(Failure) -> String {
        let terminal = session.system.terminal
        let fromFile = "rota secret set \(secret) < FILE"
        let isTyped = terminal.isTerminal(.input)
        let bytes: [UInt8]
        if isTyped {
            session.system.printError("Value of \(secret) (not shown): ")
            defer { session.system.printError("\n") }
            bytes = try Failure.wrapping { try terminal.readHidden() }
        } else {
            bytes = try session.system.input("-")
        }
        if isTyped,
            bytes.count >= Terminal.lineBytes || bytes.dropLast().contains(UInt8(ascii: "\n"))
        {
            throw Failure(
                "A secret typed in a terminal must be one short line; nothing was stored",
                next: fromFile
            )
        }
        guard let text = ifValid({ try SecretFile.text(in: bytes[...]) }) else {
            let validationError =
                bytes.count > valueBytes
                ? "has more than \(valueBytes) bytes" : "is not UTF-8, or has a NUL in it"
            throw Failure("The value \(validationError); nothing was stored")
        }
        guard !text.isEmpty else {
            throw Failure("The secret's value is empty; nothing was stored", next: fromFile)
        }
        return text
    }
}

extension Session {
    /// Throws if a channel in `manifests` references a secret and the master does not support them.
    ///
    /// A master of release 0.2.0 would encrypt the reference itself, and send it as the password.
    func requireSecrets(for manifests: [Value]) async throws(Failure) {
        let channels = manifests.filter { Manifest.Subject(of: $0) == .object(.channel) }
        let references = channels.flatMap { ManifestKind.channel.references(in: $0[.spec] ?? [:]) }
        guard !references.isEmpty else { return }
        if try await ifFound({ try await api.objects(of: .secret, limit: 1) }) == nil {
            throw Failure(
                "This master does not support secrets",
                next: "update the master, or write file:PATH instead of secret:NAME"
            )
        }
    }
}
