// What the owner of this host allows tasks, whatever the list says.

package import Vocabulary

/// The law of one host; what it does not speak of is allowed, but other users and images.
///
/// The list is written by many, and is the same everywhere; this is written by who owns the host.
/// It can only take away: no list can give a task what this does not allow.
package struct HostRule: Equatable, Sendable {
    /// Where it was read, for messages; `nil`: there is none, and this is the standard one.
    package var origin: String?
    /// What its owner has refusals say, in place of what to write.
    var advice: String?
    /// As whom tasks may run; `nil`: only as the node's task user.
    package var users: [String]?
    /// Paths of programs, or of folders of such, which end with `/`; `nil`: any program.
    package var programs: [String]?
    /// Whether tasks may bring files besides a script; `nil`: only if any program may run.
    package var allowsJobFiles: Bool?
    /// Where tasks may work, and everything below; `nil`: anywhere.
    package var directories: [String]?
    /// Data sources that SQL tasks may use; `nil`: any, and any driver of the host's.
    package var databases: [String]?
    /// What containers may run; empty: there are none.
    var images: [ImagePattern] = []
    /// What they may see of the host, by their sources.
    var mounts: [Mount] = []
    var allowsHostNetwork = true
    /// By their names in jobs.
    var clusters: [String: KubernetesCluster] = [:]
    /// Where Pods may be created.
    var sites: [PodSite] = []
    /// The most a task may have.
    ///
    /// One that names no limit has these.
    package var limits = TaskLimits()
    package var lowestNiceness = 0
    /// Whether programs may gain rights by their set-user-id bit or by file capabilities.
    package var allowsNewPrivileges = true
    /// Whose runs this host takes.
    package var served = ServedTenants.all
    /// What tenants have for themselves, by their names.
    package var tenants: [String: TenantRule] = [:]
    /// Users that other tenants have for themselves; see ``narrowed(to:)``.
    private var reservedUsers: Set<String> = []

    package init() {}

    /// Whether it has `serve` or `tenant` lines.
    package var keepsTenantsApart: Bool { served != .all || !tenants.isEmpty }

    /// What one tenant has on this host, and no other.
    package struct TenantRule: Equatable, Sendable {
        /// As whom its tasks may run; those that name nobody run as the first.
        package var users: [String] = []
        /// Where its secrets are.
        package var secretFolders: [String] = []
        /// What its containers may have besides what all may.
        var images: [ImagePattern] = []
        var mounts: [Mount] = []
        var sites: [PodSite] = []

        package init() {}
    }

    /// The rule as it holds for the tasks of `tenant`.
    ///
    /// - Throws: ``HostRefusal`` if this host does not serve it.
    package func narrowed(to tenant: String) throws(HostRefusal) -> Self {
        guard served.contains(tenant) else {
            throw refusal(
                "tasks of the tenant \(tenant)",
                "let the host's owner write `serve \(tenant)` into it"
            )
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

    /// What a task that may be started is to have.
    package struct Permit: Equatable, Sendable {
        /// As whom it runs.
        package let user: String
        package let limits: TaskLimits
        /// The path of what is started, and its arguments; a script's path is still to follow.
        package let words: [String]
    }
}

/// Why a host does not start a task, as a sentence.
package struct HostRefusal: Error, Equatable, Sendable, CustomStringConvertible {
    package let description: String
}

extension HostRule {
    /// Answers whether `task` may be started on this host, and with what.
    ///
    /// - Parameters:
    ///   - task: As the list has it.
    ///   - secrets: The variables it has besides its own.
    ///   - own: As whom tasks run that name no user.
    /// - Returns: What is started, as whom, and within which limits.
    /// - Throws: ``HostRefusal`` naming what is not allowed, and what is.
    package func permit(
        _ task: ShellTask,
        secrets: [String] = [],
        own: String
    ) throws(HostRefusal) -> Permit {
        let user = task.user ?? own
        try check(user: user, own: own)
        let words = try checkedWords(of: task)
        try check(files: task.files)
        let variables = task.environment.filter { !UnsafeVariables.isHarmless($0, saying: $1) }
        try check(variables: variables.keys.sorted() + secrets.sorted())
        try check(directory: task.directory)
        try check(task.limits)
        if let niceness = task.niceness, niceness < lowestNiceness {
            throw refusal("a niceness of \(niceness)", "write \(lowestNiceness) or more")
        }
        return Permit(user: user, limits: task.limits.within(limits), words: words)
    }

    /// What is started for `task`, if that is allowed: for a script, its interpreter.
    private func checkedWords(of task: ShellTask) throws(HostRefusal) -> [String] {
        guard let script = task.script else {
            try check(program: task.executable)
            return [task.executable] + task.arguments
        }
        let words = interpreter(of: script, in: task.environment)
        let all = (programs ?? []).joined(separator: ", ")
        try check(program: words.first ?? "", fix: "write one of \(all) in the script's #! line")
        return words
    }

    /// `own`: As whom tasks run that name no user.
    func check(user: String, own: String) throws(HostRefusal) {
        guard !reservedUsers.contains(user) else {
            throw refusal(
                "tasks as the user \(user), who is another tenant's",
                "let the host's owner write `tenant NAME user USER` for this one"
            )
        }
        let allowed = (users ?? [own]).filter { !reservedUsers.contains($0) }
        guard !allowed.contains(user) else { return }
        let fix =
            users == nil || allowed.isEmpty
            ? "leave user out, or let the host's owner write `user \(user)` into its rule"
            : "write one of \(allowed.joined(separator: ", "))"
        throw refusal("tasks as the user \(user)", fix)
    }

    /// `fix`: What to do about a refusal, where neither a shell nor `argv` would help.
    func check(program: String, fix: String? = nil) throws(HostRefusal) {
        guard let programs else { return }
        let isAllowed =
            Self.isPlain(program)
            && programs.contains {
                $0.hasSuffix("/") ? program.hasPrefix($0) : program == $0
            }
        guard !isAllowed else { return }
        let all = programs.joined(separator: ", ")
        throw refusal(
            "the program \(program)",
            fix ?? "write one of \(all), as argv if it is no shell"
        )
    }

    /// Programs load code from their working folder and their home, which a job can choose.
    private func check(files: [TaskFile]) throws(HostRefusal) {
        let isAllowed = allowsJobFiles ?? (programs == nil)
        guard !isAllowed, !files.isEmpty else { return }
        throw refusal(
            "a job's own files, which can bring code into a program",
            "leave files out, or let the host's owner write `job-files yes` into it"
        )
    }

    /// Programs that may be chosen are no choice if something else can be loaded into them.
    private func check(variables: [String]) throws(HostRefusal) {
        guard programs != nil else { return }
        let odd = variables.first(where: UnsafeVariables.bringsCode)
        guard let odd else { return }
        throw refusal("the variable \(odd), which brings code into a program", "leave it out")
    }

    /// Why SQL tasks may not use the database that `text` leads to, with everything filled in;
    /// `nil`: they may.
    ///
    /// Where the rule says which programs may run or where tasks may work, a driver or a file that
    /// the list names would be a way around it: then only the host's own data sources are left.
    func refusal(ofConnection text: String) -> String? {
        let connection: ConnectionString
        do throws(ConnectionString.ValidationError) {
            connection = try ConnectionString(text)
        } catch {
            return "connection: \(error.detail)"
        }
        if let databases {
            guard connection.isSourceAlone, let source = connection.source,
                databases.contains(source)
            else {
                let all = databases.joined(separator: ", ")
                return "\(refusal("this database", "write one of \(all), and a Uid at most"))"
            }
        } else if programs != nil || directories != nil, !connection.isSourceAlone {
            let fix = "write a data source of /etc/odbc.ini, DSN=NAME, and a Uid at most"
            return "\(refusal("a connection that names more than a data source", fix))"
        }
        return nil
    }

    private func check(directory: String?) throws(HostRefusal) {
        guard let directories else { return }
        let all = directories.joined(separator: ", ")
        guard let directory else {
            throw refusal("a task without a directory", "write one in \(all)")
        }
        let isAllowed =
            Self.isPlain(directory)
            && directories.contains { allowed in
                directory == allowed || directory.hasPrefix(allowed == "/" ? "/" : allowed + "/")
            }
        guard !isAllowed else { return }
        throw refusal("the directory \(directory)", "write one in \(all)")
    }

    func check(_ asked: TaskLimits) throws(HostRefusal) {
        let sizes = [
            ("memory", asked.memory, limits.memory),
            ("file_size", asked.fileSize, limits.fileSize),
        ]
        for case (let name, let asked?, let most?) in sizes where asked > most {
            throw refusal(
                "a limit of \(SizeText.format(asked)) on \(name)",
                "write \(SizeText.format(most)) or less"
            )
        }
        let counts = [
            ("processes", asked.processes, limits.processes), ("files", asked.files, limits.files),
        ]
        for case (let name, let asked?, let most?) in counts where asked > most {
            throw refusal("a limit of \(asked) on \(name)", "write \(most) or less")
        }
        if let asked = asked.cpuTime, let most = limits.cpuTime, asked > most {
            throw refusal(
                "a limit of \(DurationText.format(asked)) on cpu",
                "write \(DurationText.format(most)) or less"
            )
        }
    }

    func refusal(_ what: String, _ fix: String) -> HostRefusal {
        let whose = origin.map { "this host's rule, \($0)," } ?? "this host, which has no rule,"
        return HostRefusal(description: "\(whose) does not allow \(what): \(advice ?? fix)")
    }

    /// Whether a path says where it leads: `..` would lead out of any folder.
    static func isPlain(_ path: String) -> Bool {
        let steps = path.dropFirst().split(separator: "/", omittingEmptySubsequences: false)
        return path.hasPrefix("/") && steps.allSatisfy { !["", ".", ".."].contains($0) }
    }
}
