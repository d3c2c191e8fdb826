// What a host gives its tasks: users, limits and groups, within what its owner allows.

package import HTTPClient
package import Platform

/// The source of the host rule, in which the host's owner limits what tasks may do.
package enum RuleSource: Equatable, Sendable {
    case fixed(HostRule)
    /// The rule's file, reread for each batch of starts, since a runner outlives its node.
    case host(RunnerHost)
}

/// The rules and resources that this host provides to tasks.
package struct TaskHost: Sendable {
    package var rules: RuleSource
    /// The root of the runs' cgroups; `nil` if runs get none.
    package var cgroups: CgroupRoot?
    package var secrets: SecretResolver
    /// Which addresses HTTP tasks may reach.
    package var addresses: AddressRule
    /// The proxy for HTTP tasks and messages.
    package var proxy = ProxyChoice.environment
    /// The default user for tasks; `nil` means the runner's own user.
    package var taskUser: String?
    /// The program for ``SQLProcess``: the running binary, even after an upgrade has replaced it.
    package var sqlProgram = OwnProgram.path
    /// Where the folders of runs are made.
    package var temporaryFolder =
        ProcessVariables.value(of: "TMPDIR").flatMap(FileStore.realPath) ?? "/tmp"
    private let ruleCache = HostRuleCache()

    package init(
        rules: RuleSource = .fixed(HostRule()),
        cgroups: CgroupRoot? = nil,
        secrets: SecretResolver = SecretResolver(),
        addresses: AddressRule = AddressRule()
    ) {
        self.rules = rules
        self.cgroups = cgroups
        self.secrets = secrets
        self.addresses = addresses
    }

    /// Returns the rule in force, or throws ``SpawnError/forbidden(_:)`` if it is unreadable.
    @discardableResult
    func checkRule() throws(SpawnError) -> HostRule {
        do throws(HostRuleError) {
            let found =
                switch rules {
                case .fixed(let rule): rule
                case .host(let host): try host.readRule()
                }
            return ruleCache.effectiveRule(found, at: SystemClock.monotonic)
        } catch {
            throw .forbidden("the host's rule cannot be read: \(error)")
        }
    }

    /// The current rules and resources of this host for `tenant`.
    ///
    /// - Throws: ``SpawnError/forbidden(_:)`` if the rule is unreadable or excludes the tenant.
    func serving(_ tenant: String) throws(SpawnError) -> TenantHost {
        let rule = try checkRule()
        let own = rule.tenants[tenant] ?? HostRule.TenantRule()
        return TenantHost(
            tenant: tenant,
            rule: try SpawnError.forbidding { try rule.narrowed(to: tenant) },
            taskUser: own.users.first ?? taskUser,
            secrets: secrets.narrowed(
                to: own.secretFolders,
                besides: rule.tenants.values.flatMap(\.secretFolders)
            ),
            cgroups: cgroups
        )
    }
}
