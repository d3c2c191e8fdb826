// The restrictions that a host's owner places on tasks, regardless of job definitions.

package import Vocabulary

/// The restrictions on the tasks that one host runs.
///
/// Other users, container images, mounts and Pods are forbidden unless listed. Programs,
/// directories and databases are unrestricted by default. The host's owner writes this rule,
/// whereas jobs have many authors, so no job can give a task what the rule does not allow.
package struct HostRule: Equatable, Sendable {
    /// The rule's file, for messages; `nil` if there is none and this is the default rule.
    package var origin: String?
    /// The owner's custom text for refusals, which replaces the suggested fix.
    package internal(set) var advice: String?
    /// The users that tasks may run as; `nil` allows only the node's task user.
    package var users: [String]?
    /// The allowed programs, or folders of programs ending in `/`; `nil` allows any.
    package var programs: [String]?
    /// Whether tasks may include files besides a script; `nil`: only if any program may run.
    package var allowsJobFiles: Bool?
    /// The allowed working directories, including their subdirectories; `nil` allows any.
    package var directories: [String]?
    /// Data sources that SQL tasks may use; `nil`: any, and any driver of the host's.
    package var databases: [String]?
    /// The allowed container images; empty allows no containers.
    var images: [ImagePattern] = []
    /// The host paths that containers may mount, matched by source.
    var mounts: [Mount] = []
    var allowsHostNetwork = true
    /// The Kubernetes clusters, keyed by the names that jobs use.
    var clusters: [String: KubernetesCluster] = [:]
    /// Where Pods may be created.
    var sites: [PodSite] = []
    /// The maximum resource limits, which are also the defaults for a task that sets none.
    package var limits = TaskLimits()
    package var lowestNiceness = 0
    /// Whether programs may gain rights by their set-user-id bit or by file capabilities.
    package var allowsNewPrivileges = true
    /// The tenants whose runs this host accepts.
    package var served = ServedTenants.all
    package var tenants: [String: TenantRule] = [:]
    /// Whether the owner has said that tasks are not meant to be isolated from each other or Rota.
    var admitsSharing = false
    /// The users reserved for other tenants; see ``narrowed(to:)``.
    private var reservedUsers: Set<String> = []

    package init() {}

    /// Whether the rule has `serve` or `tenant` lines.
    package var isolatesTenants: Bool { served != .all || !tenants.isEmpty }

    /// The resources of this host that are granted to one tenant alone.
    package struct TenantRule: Equatable, Sendable {
        /// The users that the tenant's tasks may run as; the first is the default.
        package var users: [String] = []
        package var secretFolders: [String] = []
        /// The images allowed for this tenant, in addition to those allowed for all.
        var images: [ImagePattern] = []
        var mounts: [Mount] = []
        var sites: [PodSite] = []
    }

    /// The rule as it holds for the tasks of `tenant`.
    ///
    /// - Throws: ``HostDeniedError`` if this host does not serve it.
    package func narrowed(to tenant: String) throws(HostDeniedError) -> Self {
        guard served.contains(tenant) else {
            throw refusal("tasks of the tenant \(tenant)", missingLine: "serve \(tenant)")
        }
        var rule = self
        rule.images += tenants[tenant]?.images ?? []
        rule.sites += tenants[tenant]?.sites ?? []
        rule.mounts += tenants[tenant]?.mounts ?? []
        if let own = tenants[tenant]?.users, !own.isEmpty {
            rule.users = own
        } else {
            rule.reservedUsers = Set(tenants.values.flatMap(\.users))
        }
        return rule
    }

    /// The user, limits and command with which an allowed task starts.
    package struct Permit: Equatable, Sendable {
        package let user: String
        package let limits: TaskLimits
        /// The program's path and arguments; a script's path is appended later.
        package let command: [String]
    }
}

/// Why a host does not start a task, as a sentence.
package struct HostDeniedError: Error, Equatable, Sendable, CustomStringConvertible {
    package let description: String
}

extension HostRule {
    /// Checks whether `task` may start on this host, and returns how to start it.
    ///
    /// - Parameters:
    ///   - task: The task as its job defines it.
    ///   - secrets: The names of the variables that it gets besides its own.
    ///   - own: The default user for tasks.
    /// - Returns: The command, the user and the limits.
    /// - Throws: ``HostDeniedError`` naming what is not allowed, and what is.
    package func permit(
        _ task: ShellTask,
        secrets: [String] = [],
        own: String
    ) throws(HostDeniedError) -> Permit {
        let user = task.user ?? own
        try check(user: user, own: own)
        let command = try checkedCommand(of: task)
        try check(files: task.files)
        let variables = task.environment.filter { !UnsafeVariables.isHarmless($0, setTo: $1) }
        try check(variables: variables.keys.sorted() + secrets.sorted())
        try check(directory: task.directory)
        try check(task.limits)
        if let niceness = task.niceness, niceness < lowestNiceness {
            throw refusal("a niceness of \(niceness)", "write \(lowestNiceness) or more")
        }
        return Permit(user: user, limits: task.limits.within(limits), command: command)
    }

    /// Returns the command for `task` if it is allowed; for a script, that is its interpreter.
    private func checkedCommand(of task: ShellTask) throws(HostDeniedError) -> [String] {
        guard let script = task.script else {
            try check(program: task.executable)
            return [task.executable] + task.arguments
        }
        let command = interpreter(of: script, in: task.environment)
        let all = (programs ?? []).joined(separator: ", ")
        try check(program: command.first ?? "", fix: "write one of \(all) in the script's #! line")
        return command
    }

    /// Throws unless tasks may run as `user`; `own` is the default user for tasks.
    func check(user: String, own: String) throws(HostDeniedError) {
        guard !reservedUsers.contains(user) else {
            throw refusal(
                "tasks as the user \(user), which belongs to another tenant",
                "ask the host's owner to add `tenant NAME user USER` for this tenant"
            )
        }
        let allowed = (users ?? [own]).filter { !reservedUsers.contains($0) }
        guard !allowed.contains(user) else { return }
        let fix =
            users == nil || allowed.isEmpty
            ? "omit user, or ask the host's owner to add `user \(user)` to the host rule"
            : "write one of \(allowed.joined(separator: ", "))"
        throw refusal("tasks as the user \(user)", fix)
    }

    /// Throws unless `program` is allowed; `fix` replaces the default hint about shells and `argv`.
    func check(program: String, fix: String? = nil) throws(HostDeniedError) {
        guard let programs else { return }
        let isListed = programs.contains {
            $0.hasSuffix("/") ? program.hasPrefix($0) : program == $0
        }
        if isListed, Self.isNormalized(program) { return }
        let hint = """
            use one of \(programs.joined(separator: ", ")); argv runs a program without a shell
            """
        throw refusal("the program \(program)", fix ?? hint)
    }

    /// Rejects a job's own files unless they are allowed.
    ///
    /// Programs load code from their working and home directories, which a job can choose.
    private func check(files: [TaskFile]) throws(HostDeniedError) {
        let isAllowed = allowsJobFiles ?? (programs == nil)
        guard !isAllowed, !files.isEmpty else { return }
        throw refusal(
            "a job's own files, which could inject code into a program",
            "omit files, or ask the host's owner to add `job-files yes` to it"
        )
    }

    /// Rejects variables that load code, since they would bypass the list of allowed programs.
    private func check(variables: [String]) throws(HostDeniedError) {
        guard programs != nil, let name = variables.first(where: UnsafeVariables.loadsCode)
        else { return }
        let what = "the variable \(name), which could inject code into a program"
        throw refusal(what, "leave it out")
    }

    /// Why SQL tasks may not use the fully expanded connection string `text`; `nil` if they may.
    ///
    /// If the rule restricts programs or directories, a driver or file named by a job could bypass
    /// it, so only the host's own data sources are allowed.
    func refusal(ofConnection text: String) -> String? {
        let connection: ConnectionString
        do throws(ValidationError) {
            connection = try ConnectionString(text)
        } catch {
            return "connection: \(error.detail)"
        }
        if let databases {
            guard connection.isDataSourceOnly, let source = connection.source,
                databases.contains(source)
            else {
                let fix = "write one of \(databases.joined(separator: ", ")), with an optional Uid"
                return "\(refusal("this database", fix))"
            }
        } else if programs != nil || directories != nil, !connection.isDataSourceOnly {
            let fix = "use a data source from /etc/odbc.ini, as DSN=NAME with an optional Uid"
            return "\(refusal("a connection string with more than DSN and Uid", fix))"
        }
        return nil
    }

    private func check(directory: String?) throws(HostDeniedError) {
        guard let directories else { return }
        let all = directories.joined(separator: ", ")
        guard let directory else {
            throw refusal("a task without a directory", "use a directory under \(all)")
        }
        let isListed = directories.contains {
            directory == $0 || directory.hasPrefix($0 == "/" ? $0 : $0 + "/")
        }
        if isListed, Self.isNormalized(directory) { return }
        throw refusal("the directory \(directory)", "use a directory under \(all)")
    }

    /// Throws if a requested limit is above this host's maximum.
    func check(_ requested: TaskLimits) throws(HostDeniedError) {
        func check<Amount: Comparable>(
            _ name: String,
            _ limit: (TaskLimits) -> Amount?,
            _ text: (Amount) -> String
        ) throws(HostDeniedError) {
            guard let asked = limit(requested), let most = limit(limits), asked > most else {
                return
            }
            throw refusal("a limit of \(text(asked)) on \(name)", "write \(text(most)) or less")
        }
        try check("memory", \.memory, SizeText.format)
        try check("file_size", \.fileSize, SizeText.format)
        try check("processes", \.processes, \.description)
        try check("files", \.files, \.description)
        try check("cpu", \.cpuTime) { DurationText.format($0) }
    }

    /// The error for something that the rule would allow if it had `line`.
    func refusal(_ what: String, missingLine line: String) -> HostDeniedError {
        refusal(what, "ask the host's owner to add `\(line)` to it")
    }

    func refusal(_ what: String, _ fix: String) -> HostDeniedError {
        let whose = origin.map { "this host's rule, \($0)," } ?? "this host, which has no rule,"
        return HostDeniedError(description: "\(whose) does not allow \(what): \(advice ?? fix)")
    }

    /// Whether `path` is absolute and normalized; `..` could escape any folder.
    static func isNormalized(_ path: String) -> Bool {
        let steps = path.dropFirst().split(separator: "/", omittingEmptySubsequences: false)
        return path.hasPrefix("/") && steps.allSatisfy { !["", ".", ".."].contains($0) }
    }
}
