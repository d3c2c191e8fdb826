// The single source of all processes and secrets for a tenant's work.

internal import HTTPClient
internal import LockLease
internal import Platform
internal import Synchronization
internal import Vocabulary

/// One tenant's permissions and resources on this host, as the host's owner allows them.
struct TenantHost: Sendable {
    /// The size limit for a certificate file, five times Debian's bundle of all authorities.
    private static let certificateBytes = 1 << 20

    let tenant: String
    let rule: HostRule
    /// The default user for tasks; `nil` means the runner's own user.
    let taskUser: String?
    let secrets: SecretResolver
    /// The root of the runs' cgroups; `nil` if runs get none.
    let cgroups: CgroupRoot?
    /// The cached users for Rota's helpers: ``taskUser``, if set, and the one that they run as.
    var helperUsers: (task: HostUser?, effective: HostUser)?

    /// Looks up the user of helpers, so that ``command(running:_:environment:)`` does not block.
    func knowingHelperUsers() throws(SpawnError) -> Self {
        let users = try lookUpHelperUsers()
        return modified(self) { $0.helperUsers = users }
    }

    private func lookUpHelperUsers() throws(SpawnError) -> (task: HostUser?, effective: HostUser) {
        if let helperUsers { return helperUsers }
        let user = try taskUser.map(Self.lookUp)
        return (user, user ?? .own)
    }

    /// The command for a shell task, with its effective limits.
    ///
    /// For a script this is its interpreter, without the script's path yet.
    ///
    /// - Throws: ``SpawnError`` if it may not be started here.
    func command(
        for spec: ShellTask,
        of order: RunOrder,
        secrets: [String: String]
    ) throws(SpawnError) -> ChildCommand {
        var task = spec
        task.user = spec.user ?? taskUser
        if let directory = spec.directory, directory.hasPrefix(ShellTask.home) {
            // The home directory is host-specific; resolve it first, so the rule checks that path.
            let home = (try task.user.map(Self.lookUp) ?? .own).home
            task.directory = (home + directory.dropFirst()).nonEmpty ?? "/"
        }
        let permit = try suggestingOtherNodes {
            try rule.permit(task, secrets: Array(secrets.keys), own: taskUser ?? Self.ownName)
        }
        if task.script != nil { task.form = .program(permit.command) }
        let user = try task.user.map(Self.lookUp)
        var command = command(task.executable, task.arguments, as: user)
        command.environment = TaskVariables.given(to: task, for: order, secrets: secrets)
        command.environment.merge(TaskVariables.defaults(of: task, user: user)) { own, _ in own }
        command.directory = task.directory ?? command.directory
        command.input = task.input.map { Array($0.utf8) }
        command.umask = task.umask
        command.niceness = task.niceness
        command.limits = permit.limits
        return command
    }

    /// The podman plan for a container task.
    ///
    /// - Throws: ``SpawnError`` if it may not be started here.
    func plan(
        for spec: ContainerTask,
        of order: RunOrder,
        secrets: [String: String]
    ) throws(SpawnError) -> ContainerPlan {
        let own = taskUser ?? HostUser.own.name
        var task = try suggestingOtherNodes { try rule.permit(container: spec, own: own) }
        task.environment = TaskVariables.given(to: task, for: order, secrets: secrets)
        var plan = try ContainerPlan(task, of: order.grant.run, as: Self.lookUp(task.user ?? own))
        plan.processLimits = cgroups?.perProcessLimits(task.limits) ?? task.limits
        plan.allowsNewPrivileges = rule.allowsNewPrivileges
        return plan
    }

    /// Runs a check of the rule, and adds to its refusal how to choose another node.
    ///
    /// Placement ignores most of the rule, so another host may allow the task. An owner's own
    /// advice is left as it is.
    private func suggestingOtherNodes<Permit>(
        _ check: () throws -> Permit
    ) throws(SpawnError) -> Permit {
        do { return try check() } catch {
            let hint = "; if another node allows it: rota job set JOB where.nodes=NODE"
            throw .forbidden("\(error)" + (rule.advice == nil ? hint : ""))
        }
    }

    /// The command for a helper that Rota runs as the tenant's user, within the rule's limits.
    ///
    /// - Throws: ``SpawnError`` if the rule does not allow that user.
    func command(
        running program: String,
        _ arguments: [String],
        environment: [String: String]
    ) throws(SpawnError) -> ChildCommand {
        let (user, actual) = try lookUpHelperUsers()
        try SpawnError.forbidding { try rule.check(user: actual.name, own: actual.name) }
        var command = command(program, arguments, as: user)
        let home = user?.home ?? ProcessVariables.value(of: "HOME") ?? ""
        command.environment = environment
        command.environment["HOME"] = home.isEmpty ? "/" : home
        command.environment["USER"] = actual.name
        command.environment["LOGNAME"] = actual.name
        return command
    }

    /// Starts one of the host's own programs from the loop, and watches it there.
    ///
    /// - Returns: The child, and the cgroup created for it, which the caller removes.
    func spawn(
        _ command: ChildCommand,
        named name: String,
        on loop: EventLoop,
        receive: @escaping @Sendable (ChildEvent, CgroupFolder?) -> Void
    ) throws(SpawnError) -> (child: ChildProcess, cgroup: CgroupFolder?) {
        let spawned = try command.start(named: name, under: cgroups)
        return (ChildProcess(spawned, on: loop) { receive($0, spawned.cgroup) }, spawned.cgroup)
    }

    /// Reads the TLS files of an HTTP task; its private key is treated like any other secret.
    ///
    /// libcurl never gets a path: a pipe in place of a file would block every tenant's requests.
    ///
    /// - Throws: ``SpawnError/forbidden(_:)`` naming the file that cannot be read.
    func identity(of task: HTTPTask) throws(SpawnError) -> HTTPIdentity {
        let files = task.files
        var identity = HTTPIdentity()
        identity.authorityText = try files.authorities.map { path throws(SpawnError) in
            try Self.certificates(in: path, called: "tls")
        }
        guard let certificate = files.certificate else { return identity }
        // Without a key file, the certificate's file holds both, and is read as a secret.
        identity.keyText = try SpawnError.forbidding {
            try secrets.value(of: files.key ?? certificate, called: "tls.key")
        }
        identity.certificateText =
            files.key == nil
            ? identity.keyText : try Self.certificates(in: certificate, called: "tls")
        return identity
    }

    /// Reads the certificate file at `path`; an error message starts with `name`.
    static func certificates(in path: String, called name: String) throws(SpawnError) -> String {
        do throws(SystemError) {
            if let file = try TrustedFile.read(path, limit: certificateBytes) {
                return String(decoding: file.bytes, as: UTF8.self)
            }
        } catch {
            throw .forbidden("\(name): \(error)")
        }
        throw .forbidden("\(name): there is no file \(path) on this node")
    }

    private func command(
        _ program: String,
        _ arguments: [String],
        as user: HostUser?
    ) -> ChildCommand {
        var command = ChildCommand(program: program, arguments: arguments)
        command.directory = user == nil ? nil : "/"
        // Do not switch to the runner's own user: that is unnecessary, and would require root.
        command.identity = user?.userID == HostUser.ownID ? nil : user
        command.limits = rule.limits
        command.isWithoutNewPrivileges = !rule.allowsNewPrivileges
        command.diesWithParentThread = true
        return command
    }

    private static func lookUp(_ name: String) throws(SpawnError) -> HostUser {
        let own = HostUser.own
        if name == own.name { return own }
        do throws(SystemError) {
            if let user = try HostUser.named(name) { return user }
        } catch {
            throw .userRefused(name, error)
        }
        throw .forbidden(
            "there is no user \(name) on this node. Create it, or use an existing user"
        )
    }
}

extension ChildCommand {
    /// Starts the command so that all its descendants can be found by `name` and ended with it.
    ///
    /// The caller removes the child's cgroup.
    func start(
        named name: String,
        under cgroups: CgroupRoot?,
        as pending: PendingChild? = nil
    ) throws(SpawnError) -> SpawnedChild {
        var command = self
        command.marker = ProcessMarker(name)
        if let cgroups {
            do throws(SystemError) {
                command.cgroup = try cgroups.makeFolder(named: name, limits: limits)
            } catch {
                throw .cgroupRefused(cgroups.path, error)
            }
            command.limits = cgroups.perProcessLimits(limits)
        }
        do throws(SpawnError) {
            return try SpawnedChild(command, as: pending)
        } catch {
            command.cgroup?.remove()
            throw error
        }
    }
}

extension SpawnError {
    /// Returns the result of `body`, converting its error to ``forbidden(_:)``.
    static func forbidding<Result>(_ body: () throws -> Result) throws(Self) -> Result {
        do { return try body() } catch {
            throw .forbidden((error as? ValidationError)?.detail ?? "\(error)")
        }
    }
}

extension TenantHost {
    private static let knownOwnName = Mutex<String?>(nil)

    /// The name of the runner's user, which is looked up only until the name service has found it.
    private static var ownName: String {
        if let name = knownOwnName.withLock({ $0 }) { return name }
        let user = HostUser.own
        // An unknown user is named by its id.
        if user.name != "\(user.userID)" { knownOwnName.withLock { $0 = user.name } }
        return user.name
    }
}
