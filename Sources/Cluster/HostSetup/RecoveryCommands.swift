internal import ClusterAccess
package import CommandTable
internal import LockLease
internal import Membership
internal import Operations
internal import Platform
internal import Sealing
internal import StoreOpening
internal import Vocabulary

/// `rota-master recovery create`, and `rota-master recover`, which brings back a master.
///
/// The recovery file holds a private key that an operator keeps elsewhere. Masters encrypt the
/// cluster's keys (the ring) for it in the store, so that a new master can read them.
package enum RecoveryCommands {
    /// The master's settings that say what goes into the file.
    private static let sources = [
        "data", "cluster-key-file", "tls-authority", "tls-authority-key", "log-store",
        "log-store-file",
    ]

    package static let createCommand = Command(
        "recovery create",
        "Creates the recovery file, for a cluster that has none or needs a new one",
        details: """
            The file decrypts the secrets in all later backups, and can bring back a lost master. \
            It stays valid when the cluster key changes. Run this on a master's host.
            """,
        arguments: [
            Argument(
                "FOLDER",
                "The folder to write the file to (the current one)",
                count: .optional,
                from: .files
            )
        ],
        options: MemberOptions.storeOptions
            + MemberProgram.master.settings.filter { sources.contains($0.name) } + [
                .flag(
                    "replace",
                    "Replace the current file, which you then need only for older backups"
                )
            ],
        examples: [
            Example("rota-master recovery create", "Create the file after an upgrade from 0.3.0")
        ]
    )

    /// The flag with which a command on a restored store holds the cluster first.
    package static let holdOption = Option.flag(
        "hold",
        "Hold the cluster first, so that nothing starts or is sent"
    )
    package static let holdNote = "The cluster is on hold. To let it work: rota cluster release"

    package static let recoverCommand = Command(
        "recover",
        "Sets up a master on this host for a cluster that has lost all its masters",
        details: """
            Decrypts the cluster's current keys from the store, writes the settings for a master \
            and a node, saves a new admin token, and starts both. Specify a store if its address \
            or password has changed since the recovery file was created.
            """,
        arguments: [
            Argument("FILE", "The recovery file; - reads it from standard input", from: .files)
        ],
        options: HostInstaller.options + [holdOption],
        examples: [
            Example("rota-master recover recovery-5f0c9a7e.key", "Run this as root on the new host")
        ]
    )

    // MARK: Creating the file

    package static func create(_ invocation: Invocation) async throws -> Int32 {
        let givenRing = try MemberOptions.key(
            at: invocation.text("cluster-key-file") ?? HostLayout.ofCaller.keyFile
        )
        let ring =
            try invocation.text("data").map { try KeyFiles.ring(given: givenRing, folder: $0) }
            ?? givenRing
        let url = try MemberOptions.storeURL(invocation)
        var file = RecoveryFile(keys: ring.text, storeURL: url)
        file.storeFiles = try StoreFiles.contents(namedIn: url)
        if let certificate = invocation.text("tls-authority"),
            let key = invocation.text("tls-authority-key")
        {
            file.authority = try (MemberProgram.text(at: certificate), MemberProgram.text(at: key))
        }
        let logStore = try invocation.text("log-store-file").map {
            try MemberOptions.setting("log-store-file", in: $0)
        }
        file.keepsLogsInStore = (invocation.text("log-store") ?? logStore) == url
        let store = try openStore(url, mustExist: true)
        if let current = try await RecoveryRecord.read(from: store), !invocation.flag("replace") {
            let name = RecoveryFile.name(for: current.identity)
            throw MemberError(
                "the cluster already has a recovery file, \(name). "
                    + "If that is lost, leaked or outdated, add --replace"
            )
        }
        // The file comes first, so that nothing is ever encrypted for a key that nobody has.
        let path = try write(file, into: invocation.argument("FOLDER") ?? ".")
        try await register(file.identity.publicKey, in: store, by: "recovery create")
        print("✓ created the recovery file, for all backups from now on")
        print(advice(for: path))
        return 0
    }

    /// Writes `file` so that only the current user can read it, and returns its path.
    static func write(_ file: RecoveryFile, into folder: String) throws -> String {
        guard FileStore.names(in: folder) != nil else {
            throw MemberError("\(folder) is not a folder. Name a folder to create the file in")
        }
        let path = "\(folder)/\(file.name)"
        try FileStore.replace(path, with: file.bytes)
        return path
    }

    /// Stores a file's public key, so that masters encrypt the cluster's keys for it.
    static func register(
        _ identity: PublicIdentity,
        in store: any LeaseStore,
        by command: String
    ) async throws {
        let audit = AuditEntry(
            "recovery.create",
            RecoveryFile.name(for: identity),
            by: .command(command),
            at: SystemClock.wall
        )
        try await RecoveryRecord(identity).write(to: store, audit: audit)
    }

    static func advice(for path: String) -> String {
        """
        ! Move \(path) to a safe place away from this host.
          You need it to restore the secrets in a backup, or to replace a lost master.
        """
    }

    // MARK: Recovering a master

    /// Runs `recover`; `makeAdmin` is the same as for ``InitCommand``.
    package static func recover(
        _ invocation: Invocation,
        makeAdmin: @escaping InitCommand.MakeAdmin
    ) async throws -> Int32 {
        let path = invocation.argument("FILE") ?? ""
        let (file, authority) = try readRecoveryFile(at: path)
        let holds = invocation.flag(holdOption.name)
        var host = try HostInstaller(invocation, for: .master)
        try host.chooseAddress()
        try host.installed?.requireCluster(of: KeyRing(text: file.keys))
        if let installed = host.installed, installed.runs(.master) {
            try host.requireSame(as: installed, for: .master)
            guard !holds else {
                throw MemberError(
                    "this host is already set up. To hold its cluster: rota cluster hold"
                )
            }
            try host.reportUnchanged()
            return 0
        }
        let trusted = try host.installed.map { try MemberProgram.text(at: $0.layout.authorityFile) }
        if let trusted, !trusted.contains(authority.certificate.trimmed) {
            throw MemberError(
                "\(path) is older than the cluster's certificate authority. Recover on a new "
                    + "host, and then replace the authority: rota-master authority generate --help"
            )
        }
        let given = try host.givenStore ?? host.installed?.storeURL() ?? file.storeURL
        host.plan.keepsLogsInStore = file.keepsLogsInStore
        try host.runInstaller()
        // A copy's URL usually names the original's files, so the saved ones are offered too.
        let ownFiles = try host.givenStore.map(StoreFiles.contents) ?? [:]
        let offered = file.storeFiles.merging(ownFiles) { $1 }
        let withoutStoreFiles = modified(file) { $0.storeFiles = [:] }
        let request: Value = [
            "master": .string(host.plan.masterURL), "hold": .bool(holds),
            "file": .string(String(decoding: withoutStoreFiles.bytes, as: UTF8.self)),
        ]
        let (url, found) = try await host.run(
            step(makeAdmin),
            request,
            onStoreAt: given,
            offeredFiles: offered
        )
        host.plan.isolatesTenants = found["isolates"] == true && host.installed == nil
        print("✓ recovered the cluster's keys from the store")
        try host.makeFolders()
        let token = found.text("token")
        try await AdminContext.save(token, authority: authority.certificate, for: host.plan)
        try host.install(
            try KeyRing(text: found.text("keys")),
            storeURL: url,
            authority: authority.certificate,
            authorityKey: authority.key
        )
        let settings = host.plan.layout.settingsFile(of: .master)
        print("! Add any settings of the lost master, such as public-url or proxy, to \(settings)")
        if holds { print("! \(holdNote)") }
        print("Next: rota doctor, which names the lost members and any join tokens to replace")
        return 0
    }

    /// Reads the file, or standard input for `-`, and refuses one without a certificate authority.
    private static func readRecoveryFile(
        at path: String
    ) throws -> (file: RecoveryFile, authority: (certificate: String, key: String)) {
        let source = path == "-" ? "/dev/stdin" : path
        let bytes = try FileStore.read(source, limit: RecoveryFile.byteLimit)
        guard let file = RecoveryFile(bytes) else {
            throw MemberError(
                "\(path) is damaged, or not a recovery file. Use the original recovery-….key"
            )
        }
        guard let authority = file.authority else {
            throw MemberError(
                "\(path) was created by a master without a certificate authority. Start a master "
                    + "with a node's store and key file instead: rota-master serve --help"
            )
        }
        return (file, authority)
    }

    /// Reads the cluster's keys from the store, holds the cluster if asked, and adds a token.
    package static func step(_ makeAdmin: @escaping InitCommand.MakeAdmin) -> ServiceStep {
        ServiceStep("recover") { request in
            guard let file = RecoveryFile(Array(request.text("file").utf8)) else {
                throw MemberError("the recovery file is damaged")
            }
            let store = try await openCluster(of: file, at: request.text("store"))
            let ring = try await currentRing(for: file, in: store)
            if request["hold"] == true {
                try await HoldService.hold(
                    in: store,
                    because: "recovered from a recovery file",
                    by: .command("recover"),
                    at: SystemClock.wall
                )
            }
            let token = try await makeAdmin(store, request.text("master")).token
            let isolates = try await Ledger(store).isolatesTenants()
            return [
                "keys": .string(ring.text), "token": .string(token.text),
                "isolates": .bool(isolates),
            ]
        }
    }

    /// Opens the store at `url`, provided that `file` is its cluster's current recovery file.
    private static func openCluster(
        of file: RecoveryFile,
        at url: String
    ) async throws -> any LeaseStore {
        let advice =
            "Give its current URL with --store. If the store is lost too, run rota-master init "
            + "and restore a backup"
        let store: any LeaseStore
        let record: RecoveryRecord?
        do {
            store = try openStore(url, mustExist: true)
            record = try await withStoreRetries { [store] in
                try await RecoveryRecord.read(from: store)
            }
        } catch {
            throw MemberError("this host cannot reach the cluster's store: \(error). \(advice)")
        }
        guard let record else { throw MemberError("this is not the cluster's store. \(advice)") }
        guard record.identity == file.identity.publicKey else {
            let current = RecoveryFile.name(for: record.identity)
            throw MemberError("this file is \(file.name), but the store's cluster needs \(current)")
        }
        return store
    }

    private static func currentRing(
        for file: RecoveryFile,
        in store: any LeaseStore
    ) async throws -> KeyRing {
        let saved = try KeyRing(text: file.keys)
        let ring = try await RecoveryRecord.currentRing(after: saved, in: store, by: file.identity)
        if let ring { return ring }
        throw MemberError(
            "a master older than 0.4.0 changed the keys, and did not encrypt them for this file. "
                + "Start a master with the file `keys` of a node: rota-master serve --help"
        )
    }
}
