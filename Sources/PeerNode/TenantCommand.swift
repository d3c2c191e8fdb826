internal import CommandTable
internal import HostSetup
internal import Membership
internal import Platform
internal import Runner
internal import Vocabulary

/// `rota-node tenant add`, which isolates a tenant's tasks; repeating it adds only what is missing.
enum TenantCommand {
    static let command = Command(
        "tenant add",
        "Gives a tenant its own Unix user and folder of secrets on this host",
        details: """
            Creates the user and the folder, and names both in the host rule. If the rule has a \
            serve line, the tenant is served from then on. Run this as root on each node that is \
            to run the tenant's jobs. Repeating the command changes nothing.
            """,
        arguments: [Argument("TENANT", "The tenant's name")],
        options: [
            MemberOptions.configOption,
            .text("user", "USER", "The tenant's Unix user, created if need be (team-TENANT)"),
        ]
            + MemberProgram.node.settings.filter {
                ["host-rule", "secrets", "task-user"].contains($0.name)
            },
        examples: [Example("rota-node tenant add shop", "Run this as root")]
    )

    static func run(_ invocation: Invocation) throws -> Int32 {
        let tenant = invocation.argument("TENANT") ?? ""
        guard ObjectKey.isValid(name: tenant) else {
            throw MemberError("\(tenant.quoted) is not a tenant's name. Use only a-z 0-9 . _ / -")
        }
        guard HostUser.ownID == 0 else {
            throw MemberError("only root can create users. Run it with sudo")
        }
        var host = RunnerHost()
        host.rulePath = invocation.text("host-rule")
        host.taskUser = invocation.text("task-user")
        let (path, slug) = (host.ruleFile, tenant.replacing("/", with: "-"))
        let rule = try host.readRule()
        let own = rule.tenants[tenant]
        let name = invocation.text("user") ?? own?.users.first ?? "team-\(slug)"
        let shared = invocation.texts("secrets").first ?? SecretResolver.standardFolder
        let folder = own?.secretFolders.first ?? "\(shared)/\(slug)"
        let others = rule.tenants.filter { $0.key != tenant }.values
        let taken = others.flatMap(\.users) + [host.taskUser, HostLayout.serviceUser]
        guard !taken.contains(name), try HostUser.named(name)?.userID != 0 else {
            throw MemberError(
                "\(name) cannot be the user of \(tenant) alone. Choose one with --user"
            )
        }
        guard !others.flatMap(\.secretFolders).contains(folder) else {
            throw MemberError(
                "\(folder) is another tenant's. Add `tenant \(tenant) secrets FOLDER` to \(path)"
            )
        }
        let lines = [
            own?.users.contains(name) == true ? nil : "tenant \(tenant) user \(name)",
            own?.secretFolders.isEmpty == false ? nil : "tenant \(tenant) secrets \(folder)",
            rule.served.contains(tenant) ? nil : "serve \(tenant)",
        ].compactMap(\.self)
        let text = try HostRuleText(at: path).adding(lines)
        // An invalid rule would stop all tasks on this host.
        _ = try HostRuleReader.read(text.text, path: path)
        let isUserNew = try create(user: name)
        let isFolderNew = try create(folder: folder)
        guard isUserNew || isFolderNew || !lines.isEmpty else {
            print("✓ the tenant \(tenant) is already set up; nothing has changed")
            return 0
        }
        try text.write()
        print("✓ the tasks of \(tenant) run as \(name), with the secret files in \(folder)")
        if rule.served == .all {
            print("! Other tenants can still run tasks here. To prevent that, add to \(path):")
            let tenants = Set(rule.tenants.keys).union([tenant]).sorted()
            print("  serve " + tenants.joined(separator: " "))
        }
        return 0
    }

    /// Creates the user with a private home folder; returns `false` if the user exists.
    private static func create(user name: String) throws -> Bool {
        guard try HostUser.named(name) == nil else { return false }
        let line = """
            PATH=$PATH:/usr/sbin useradd --system --create-home --home-dir "$2" -- "$1" && \
            chmod 700 "$2"
            """
        guard try Terminal.run(line, arguments: [name, "/var/lib/\(name)"]) == 0 else {
            throw MemberError("useradd did not create \(name). Choose another name with --user")
        }
        return true
    }

    /// Creates a folder that only the runner can read; returns `false` if it exists.
    private static func create(folder path: String) throws -> Bool {
        guard !FileStore.exists(path) else { return false }
        try FileStore.makeFolder(path)
        let group = try HostUser.named(HostLayout.serviceUser)?.groupID ?? 0
        try FileStore.setOwner(path, to: 0, group: group, mode: 0o2750)
        return true
    }
}
