internal import ClusterAccess
internal import CommandTable
internal import Vocabulary

/// The `context` commands, which manage the user's saved clusters in the local context file.
struct Contexts: CommandHandler {
    static let invitation = Option.text(
        "invitation",
        "TEXT",
        "Read the master URL and CA certificate from a cluster invite"
    )

    let session: Session

    func list() async throws(Failure) {
        let file = try ContextFile.usable(in: session.system)
        let columns: [ListColumn<(key: String, value: ClusterContext)>] = [
            ListColumn(.fixed(" ")) { Cell($0.key == file.current ? "*" : " ", .good) },
            ListColumn(.fixed("NAME")) { Cell($0.key, .bold) },
            ListColumn(.fixed("TENANT")) { $0.value.tenant },
            ListColumn(.fixed("SIGN-IN")) { $0.value.token != nil ? "token" : $0.value.tokenFile },
            ListColumn(.elastic("MASTERS")) { $0.value.shownURLs.joined(separator: ",") },
        ]
        try session.list(
            file.contexts.sorted { $0.key < $1.key },
            value: { redacted($0.key, $0.value) },
            as: { "context/\($0.key)" },
            ifEmpty:
                "There are no contexts yet; commands go to \(ClusterContext.standard.urls[0]).\n"
                + "  Try: rota context add acme --url https://m1:8470"
        ) { TextTable(columns, of: $0) }
    }

    /// Returns the context names for shell completion, each with its master URLs.
    static func names(in system: CommandEnvironment) throws(Failure) -> [CompletionWord] {
        try ContextFile.usable(in: system).contexts.sorted { $0.key < $1.key }
            .map { CompletionWord($0.key, $0.value.shownURLs.joined(separator: ",")) }
    }

    func use() async throws(Failure) {
        var file = try ContextFile.read(in: session.system)
        let name = try existingName(in: file)
        file.current = name
        try file.write(in: session.system)
        session.report("switched to context \(name)", as: "context/\(name)")
    }

    func add() async throws(Failure) {
        let name = given.argument("NAME") ?? ""
        guard ObjectKey.isValid(name: name) else {
            throw .usage("\(name.quoted) is not a valid name. Use only a-z 0-9 . _ / -")
        }
        let givenURLs = try given.text(GlobalOption.url).map(ClusterContext.urls)
        let invited = try await Invitations.accept(
            given.text(Self.invitation),
            orAsk: givenURLs ?? [],
            in: session.system
        )
        guard let urls = givenURLs ?? invited.map({ [$0.url] }) else {
            throw .usage(
                "--url is missing: the URLs of the masters",
                next: "rota context add \(name) --url https://m1:8470"
            )
        }
        var file = try ContextFile.read(in: session.system)
        guard file.contexts[name] == nil || given.has(RotaTable.confirmed) else {
            throw Failure(
                .conflict,
                "The context \(name) already exists",
                next: "rota context rm \(name)"
            )
        }
        file.contexts[name] = ClusterContext(
            urls: urls,
            tenant: given.text(GlobalOption.tenant),
            // Reuse the token from the settings: standard input can be read only once.
            token: given.text(GlobalOption.tokenFile) == nil
                ? nil : try session.settings.token.get(),
            authority: given.has(GlobalOption.authorityFile)
                ? session.settings.cluster.authority : invited?.authority
        )
        if file.current == nil { file.current = name }
        try file.write(in: session.system)
        session.report("context \(name) added", as: "context/\(name)")
        if file.current != name { session.printNote("  Use it: rota context use \(name)") }
    }

    func remove() async throws(Failure) {
        var file = try ContextFile.read(in: session.system)
        let name = try existingName(in: file)
        file.contexts[name] = nil
        if file.current == name { file.current = nil }
        try file.write(in: session.system)
        session.report("context \(name) removed", as: "context/\(name)")
    }

    func show() async throws(Failure) {
        var name = session.settings.contextName
        var context = session.settings.cluster
        let hasToken: Bool
        if given.argument("NAME") == nil {
            hasToken = try session.settings.token.get() != nil
        } else {
            let file = try ContextFile.usable(in: session.system)
            let known = try existingName(in: file)
            name = known
            context = file.contexts[known] ?? context
            hasToken = context.token != nil || context.tokenFile != nil
        }
        // Also show the masters that earlier commands have discovered for this context.
        let learns = given.argument("NAME") != nil || session.settings.learnsMasters
        let others = learns ? KnownMasters(of: context, in: session.system)?.recall() ?? [] : []
        let facts = FactSheet([
            "context": name ?? "none",
            "masters": (context.shownURLs + others).joined(separator: ", "),
            "tenant": context.tenant ?? "the token's tenant",
            "sign-in": hasToken ? "by token" : "no token",
            "file": session.system.folders.contextFile,
        ])
        let shown = redacted(name ?? "", context).with(
            others.isEmpty ? [:] : ["learned_urls": .of(others)]
        )
        session.print(shown, as: "context/\(name ?? "none")", facts: facts)
    }

    private func existingName(in file: ContextFile) throws(Failure) -> String {
        let name = given.argument("NAME") ?? ""
        guard file.contexts[name] == nil else { return name }
        // The context of `rota dev` is not in the file, and gets an error of its own.
        guard name == DevContextFile.contextName, session.system.devCluster() != nil else {
            throw Noun.context.missing(name)
        }
        throw Failure(
            .conflict,
            "The context \(name) exists only while rota dev is running",
            next: "export ROTA_CONTEXT=\(name)"
        )
    }

    /// Returns the context as a document for output, with the token removed.
    private func redacted(_ name: String, _ context: ClusterContext) -> Value {
        var visible = context
        visible.token = nil
        visible.urls = context.shownURLs
        let signsIn = Value.bool(context.token != nil || context.tokenFile != nil)
        return visible.value.with(["kind": "context", "name": .string(name), "signs_in": signsIn])
    }
}
