internal import CommandTable
internal import Membership
internal import Platform
internal import StoreOpening
internal import Vocabulary

/// Writes this host's files by a ``HostPlan`` and starts its members, for both `init` and `join`.
struct HostInstaller {
    static let options: [Option] =
        MemberOptions.storeOptions.filter { $0 != MemberOptions.configOption } + [
            .text(
                "name",
                "NAME",
                "The node's name, by default the host's; a master is named NAME-master"
            ),
            .text(
                "address",
                "ADDRESS",
                "The IP address at which other hosts reach this one (detected)"
            ),
            .number(
                "port",
                "PORT",
                "The first of four consecutive ports for HTTPS and gossip (8470)",
                in: 1...65_532
            ),
            .folderPath(
                "config-folder",
                "The folder for settings and keys (/etc/rota; without root ~/.config/rota)"
            ),
            .folderPath(
                "data",
                "The data folder (/var/lib/rota; without root ~/.local/state/rota)"
            ),
            .repeated("tag", "KEY=VALUE", "A tag that jobs can use to select this host's node"),
            .flag("no-start", "Write the files, but do not start the members"),
        ]

    var plan = HostPlan()
    /// What is already on the host; `nil` if it is not set up.
    let installed: InstalledHost?
    /// The store URL from the command line, if one was given.
    let givenStore: String?
    private let programs: [MemberProgram]
    /// The user that the members will run as.
    ///
    /// Setup steps are run as this user to reveal permission problems that the members would meet.
    private(set) var user = HostUser.own
    private let mayStart: Bool
    /// The script that creates this host's users and systemd units, if no package has done so.
    private let installer: String?

    /// Validates the options in `invocation`; a master's host also gets a node.
    init(_ invocation: Invocation, for program: MemberProgram) throws {
        programs = program == .master ? [.master, .node] : [.node]
        let namesStore = invocation.flag("store") || invocation.flag("store-file")
        givenStore = namesStore ? try MemberOptions.storeURL(invocation) : nil
        let defaults = HostLayout.ofCaller
        plan.layout.settingsFolder = Self.absolute(
            invocation.text("config-folder") ?? defaults.settingsFolder
        )
        plan.layout.dataFolder = Self.absolute(invocation.text("data") ?? defaults.dataFolder)
        installed = try InstalledHost(plan.layout)
        plan.tags = try NodeTags.parseForSettings(invocation.texts("tag"))
        plan.name = invocation.text("name") ?? plan.name
        plan.port = invocation.number("port") ?? plan.port
        if let installed, !invocation.flag("port"), !invocation.flag("address") {
            plan.programsKeepingAddresses = programs.filter(installed.runs)
        }
        if let text = invocation.text("address") {
            guard let address = SocketAddress(SocketAddress.join(text, 0)), !address.isWildcard
            else {
                throw MemberError.invalid("address", text, "Use an IP address without a port")
            }
            plan.address = address
        }
        let isSystem =
            plan.layout.settingsFolder == HostLayout.system.settingsFolder && HostUser.ownID == 0
        let usesSystemd = isSystem && ServiceManager.isPresent
        mayStart = usesSystemd && !invocation.flag("no-start")
        // A release that already runs from `installedFolder` needs no installer.
        let folder = usesSystemd ? OwnProgram.folder : nil
        installer = folder.flatMap {
            $0 == FileStore.realPath(ServiceProcess.installedFolder) ? nil : $0 + "/install"
        }
        if isSystem, let service = try HostUser.named(HostLayout.serviceUser) {
            user = service
        } else if installer == nil {
            plan.taskUser = nil  // The task user may not exist, and no installer will create it.
        }
        // Both throw if a name or a setting is invalid, before anything is written.
        _ = try (names, settingsTexts())
    }

    private static func absolute(_ path: String) -> String {
        let whole = path.hasPrefix("/") ? path : "\(FileStore.realPath(".") ?? ".")/\(path)"
        return "/" + whole.split(separator: "/").joined(separator: "/")
    }

    var names: [NodeName] {
        get throws { try programs.map { try MemberOptions.name(plan.name(of: $0)) } }
    }

    /// Chooses this host's advertised address, unless the command line sets one.
    ///
    /// `seen` is the source address from which a master received this host's request, and is
    /// preferred if this host has it.
    mutating func chooseAddress(seen: String? = nil) throws {
        guard plan.address == nil else { return }
        // A host keeps the address with which it was set up, whichever master it asks now.
        let configured =
            installed == nil ? nil : try plan.layout.values(of: "advertise", for: .node).first
        let preferred = configured.map { SocketAddress($0)?.host } ?? seen
        let own = Machine.addresses + ["127.0.0.1:0", "[::1]:0"].compactMap { SocketAddress($0) }
        let chosen = own.first { $0.host == preferred } ?? own[0]
        let isIPv4 = !chosen.host.contains(":")
        let isDetectedByMembers = chosen == own[0] && isIPv4 && !chosen.isLoopback
        if !isDetectedByMembers { plan.address = chosen }
    }

    /// Runs the installer of an unpacked release, which creates the service's user.
    mutating func runInstaller() throws {
        // An installed host skips it, so that an old release's command cannot undo an upgrade.
        if let installer, installed == nil || !FileStore.exists(ServiceProcess.installedFolder) {
            guard try Terminal.run(#""$1""#, arguments: [installer]) == 0,
                let service = try HostUser.named(HostLayout.serviceUser)
            else {
                throw MemberError("the installer \(installer) failed, so this host was not set up")
            }
            user = service
        }
    }

    /// Keeps the files that `url` names, and runs `step` on that store as the service would.
    ///
    /// - Returns: The URL for the members, and the step's result.
    func run(
        _ step: ServiceStep,
        _ request: Value,
        onStoreAt url: String,
        offeredFiles: [String: String]? = nil
    ) async throws -> (url: String, result: Value) {
        let folder = plan.layout.settingsFolder
        return try await StoreFiles(keeping: url, in: folder, for: user, offered: offeredFiles)
            .checked { url in
                let request = request.with(["store": .string(url)])
                return (url, try await step.run(request, as: user, of: programs[0]))
            }
    }

    /// Creates the settings and data folders; existing ones are left unchanged.
    func makeFolders() throws {
        try FileStore.makeFolder(plan.layout.settingsFolder)
        let folder = plan.layout.dataFolder
        guard !FileStore.exists(folder) else { return }
        try FileStore.makePrivateFolder(folder)
        try FileStore.setOwner(folder, to: user.userID, group: user.groupID, mode: 0o700)
    }

    /// Throws unless the command line asks for exactly what is `installed`.
    func requireSame(as installed: InstalledHost, for program: MemberProgram) throws {
        let difference: String
        if !installed.runs(program) {
            difference = "as a node. To add a master: rota-master join --help"
        } else if let missing = requiredFiles.first(where: { !FileStore.exists($0) }) {
            difference = """
                \(missing) is missing. Put it back, or have it written again by joining with an \
                invitation: \(program.name) join --help. If no master is left: rota-master recover \
                --help
                """
        } else if let givenStore,
            try !StoreSetting(givenStore).isSame(as: StoreSetting(installed.storeURL()))
        {
            difference = "with another store URL. To change it, edit \(plan.layout.storeFile)"
        } else if case let changes = try changedSettings(), !changes.isEmpty {
            difference = (["without these settings. If you want them, edit the files:"] + changes)
                .joined(separator: "\n  ")
        } else {
            return
        }
        throw MemberError("this host is already set up, but \(difference)")
    }

    /// The files besides the keys without which the host's members do not start.
    private var requiredFiles: [String] {
        let layout = plan.layout
        return programs.map(layout.settingsFile(of:)) + [layout.storeFile, layout.authorityFile]
    }

    /// The lines that the plan adds to existing settings files, each after the path of its file.
    private func changedSettings() throws -> [String] {
        try settingsTexts().filter { FileStore.exists($0.path) }.flatMap { path, text in
            let present = Set(TextFileDecoder.lines(in: try MemberProgram.text(at: path)))
            return TextFileDecoder.lines(in: text).filter { !$0.isEmpty && !present.contains($0) }
                .map { "\(path): \($0)" }
        }
    }

    /// Prints the node's existing `tag` and `ephemeral` settings that were not asked for again.
    ///
    /// They stay in effect, since setup removes no setting.
    func reportKeptSettings() throws {
        guard let layout = installed?.layout else { return }
        let tags = try NodeTags.parse(layout.values(of: "tag", for: .node))
        let otherTags = tags.filter { plan.tags[$0.key] == nil }
        var kept = NodeTags.arguments(for: otherTags).map { "tag = \($0)" }
        if !plan.isEphemeral, try layout.values(of: "ephemeral", for: .node) == ["yes"] {
            kept.append("ephemeral = yes")
        }
        for line in kept { print("! \(layout.settingsFile(of: .node)) keeps its line \(line)") }
    }

    private static func file(_ path: String, contains text: String) throws -> Bool {
        try FileStore.exists(path) && MemberProgram.text(at: path).trimmed == text.trimmed
    }

    /// Writes those of the host's files that differ, and starts the members with them.
    ///
    /// The cluster key is written last: until it exists, the whole setup can be repeated.
    func install(_ ring: KeyRing, storeURL: String, authority: String, authorityKey: String?) throws
    {
        let layout = plan.layout
        // If the members run as another user, they read the secrets through the files' group.
        let secretMode: UInt32 = user.userID == HostUser.ownID ? 0o600 : 0o640
        var files: [(path: String, text: String, mode: UInt32)] = try settingsTexts().map {
            ($0.path, $0.text, FileStore.mode(of: $0.path) ?? 0o644)
        }
        files.append((layout.authorityFile, authority, 0o644))
        if let authorityKey { files.append((layout.authorityKeyFile, authorityKey, secretMode)) }
        files.append((layout.storeFile, storeURL + "\n", secretMode))
        if plan.keepsLogsInStore {
            let text = "While this file exists, log-store-file defaults to store-file.\n"
            files.append((layout.logsInStoreFile, text, 0o644))
        }
        if ring != installed?.ring { files.append((layout.keyFile, ring.text, secretMode)) }
        // On a new host, even a file with the right text may lack its owner and mode.
        if installed != nil { try files.removeAll { try Self.file($0.path, contains: $0.text) } }
        guard !files.isEmpty else { return try reportUnchanged() }
        let changes = installed == nil ? [] : try changedSettings()
        if plan.isolatesTenants {
            let path = try layout.configuredRuleFile()
            try HostRuleText(at: path).servingOnlyItsTenants.write()
            print(
                "✓ this host serves only the tenants in \(path). Add one: rota-node tenant add NAME"
            )
        }
        for (path, text, mode) in files { try write(text, to: path, mode: mode) }
        print("✓ settings and keys are in \(layout.settingsFolder)")
        for change in changes { print("  changed \(change)") }
        try start(programs)
    }

    /// Ends a repeated command, first starting any member that the earlier one did not get to.
    func reportUnchanged() throws {
        let isActiveOrAbsent =
            "systemctl is-active --quiet $1 || ! systemctl cat $1 >/dev/null 2>&1"
        let stopped = try programs.filter {
            try mayStart && Terminal.run(isActiveOrAbsent, arguments: [$0.name]) != 0
        }
        guard stopped.isEmpty else { return try start(stopped) }
        print("✓ this host is already set up; nothing has changed")
    }

    private func settingsTexts() throws -> [(path: String, text: String)] {
        try programs.map { program in
            let path = plan.layout.settingsFile(of: program)
            let present = FileStore.exists(path) ? try MemberProgram.text(at: path) : nil
            return (path, try plan.settingsText(of: program, over: present))
        }
    }

    private func write(_ text: String, to path: String, mode: UInt32) throws {
        try FileStore.replace(path, with: Array(text.utf8))
        try FileStore.setOwner(path, to: HostUser.ownID, group: user.groupID, mode: mode)
    }

    /// Starts the members and enables them at boot with systemd, or prints how to start them.
    private func start(_ programs: [MemberProgram]) throws {
        for program in programs {
            guard mayStart else {
                let path = plan.layout.settingsFile(of: program).shellQuoted
                let command = program == .master ? "\(program.name) serve" : program.name
                print("Start: \(command) --config \(path)")
                continue
            }
            func succeeds(_ line: String) throws -> Bool {
                try Terminal.run(line, arguments: [program.name]) == 0
            }
            guard try succeeds("systemctl cat $1 >/dev/null 2>&1") else {
                print(
                    "\(program.name) is not installed. Once it is: "
                        + "systemctl enable --now \(program.name)"
                )
                continue
            }
            guard try succeeds("systemctl enable --quiet $1 && systemctl restart $1") else {
                throw MemberError(
                    "this host is set up, but \(program.name) failed to start. See rota doctor "
                        + "--local"
                )
            }
            print("✓ \(program.name) is running, and starts at every boot")
        }
    }
}
