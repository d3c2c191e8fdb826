// Unit settings that Rota has no equivalent for, and the effect of dropping them.

internal import Vocabulary

/// - SeeAlso: systemd.directives(7).
enum UnsupportedSettings {
    private struct Rule {
        /// Space-separated key patterns, in which `*` is a wildcard.
        let keys: String
        /// The resulting difference, or `nil` if dropping these settings does not change behavior.
        var kind: Difference?
        let text: String
        /// Whether the value `no` is equivalent to omitting the setting.
        var isSwitch = false
    }

    /// The rules, of which the first match applies.
    private static let rules = [
        Rule(
            keys: "Documentation X-*",
            text: "it is only information for people and other programs"
        ),
        Rule(
            keys: """
                After Before DefaultDependencies PartOf RefuseManual* IgnoreOnIsolate CollectMode \
                StopWhenUnneeded RestartSec NotifyAccess
                """,
            text: "it only affects how systemd starts and stops units"
        ),
        Rule(
            keys: "Syslog* LogLevelMax LogRateLimit* LogExtraFields",
            text: "Rota keeps the output"
        ),
        Rule(
            keys: "IOScheduling* CPUScheduling* CPUWeight IOWeight OOMScoreAdjust *Accounting",
            text: "it runs at normal priority; see shell.nice"
        ),
        Rule(
            keys: "RootDirectory RootImage",
            kind: .image,
            text: "the job sees the node's file system instead of this root"
        ),
        Rule(
            keys: "Condition* Assert* Requisite RequiresMountsFor",
            kind: .conditions,
            text: "this condition is not checked; check it in the command, with shell.skip"
        ),
        Rule(
            keys: "OnFailure",
            kind: .chain,
            text: "that unit is not started when the job fails; use an alert policy"
        ),
        Rule(
            keys: "Wants Requires BindsTo Upholds Conflicts OnSuccess",
            kind: .chain,
            text: "no other unit is started or stopped with it"
        ),
        Rule(
            keys: """
                Protect* Private* Restrict* NoNewPrivileges LockPersonality MemoryDenyWriteExecute \
                SystemCall* *Paths *Directories CapabilityBoundingSet Device* IPAddress* RemoveIPC \
                ProcSubset KeyringMode TemporaryFileSystem
                """,
            kind: .sandbox,
            text: "it is not sandboxed, and has all of its user's permissions",
            isSwitch: true
        ),
        Rule(
            keys: "RuntimeDirectory* StateDirectory* CacheDirectory* LogsDirectory* "
                + "ConfigurationDirectory*",
            kind: .sandbox,
            text: "this folder is not created"
        ),
        Rule(
            keys: "Group SupplementaryGroups",
            kind: .user,
            text: "the job runs with its user's own groups instead of these"
        ),
        Rule(
            keys: "DynamicUser",
            kind: .user,
            text: "no user is created for the job",
            isSwitch: true
        ),
        Rule(
            keys: "AmbientCapabilities PermissionsStartOnly PAMName",
            kind: .user,
            text: "every command has only its user's permissions",
            isSwitch: true
        ),
        Rule(
            keys: "PassEnvironment UnsetEnvironment *Credential *CredentialEncrypted",
            kind: .variables,
            text: "it is not imported; see shell.environment and secrets"
        ),
        Rule(
            keys: "Limit* Memory* CPU* IO* Tasks* Slice",
            kind: .limits,
            text: "this limit is not applied"
        ),
        Rule(
            keys: "StartLimit*",
            kind: .limits,
            text: "the job's starts are not rate-limited",
            isSwitch: true
        ),
        Rule(
            keys: "Restart",
            kind: .outcome,
            text: "the command is not restarted when it exits; set retries on the job",
            isSwitch: true
        ),
        Rule(keys: "ExecStopPost", kind: .outcome, text: "this command does not run"),
        Rule(
            keys: "KillSignal SendSIG*",
            kind: .outcome,
            text: "Rota always stops a run with SIGTERM, and then SIGKILL"
        ),
        Rule(
            keys: "StandardOutput StandardError",
            kind: .outcome,
            text: "the output goes to the run's log instead"
        ),
        Rule(
            keys: "RemainAfterExit",
            kind: .timing,
            text: "the job runs every time it is due, not only once",
            isSwitch: true
        ),
    ]
    /// Targets that a running node has already reached, or outlives.
    private static let reachedTargets: Set<Substring> = [
        "network.target", "network-online.target", "local-fs.target", "time-sync.target",
        "shutdown.target", "initrd-switch-root.target",
    ]
    private static let logs = ["journal", "syslog", "inherit", "null", "kmsg", "journal+console"]

    /// Settings that are left out, with the variable that systemd sets for each.
    private static let variablesOfSettings = [
        "RuntimeDirectory": "RUNTIME_DIRECTORY", "StateDirectory": "STATE_DIRECTORY",
        "CacheDirectory": "CACHE_DIRECTORY", "LogsDirectory": "LOGS_DIRECTORY",
        "ConfigurationDirectory": "CONFIGURATION_DIRECTORY",
        "LoadCredential": "CREDENTIALS_DIRECTORY",
        "LoadCredentialEncrypted": "CREDENTIALS_DIRECTORY",
        "SetCredential": "CREDENTIALS_DIRECTORY", "SetCredentialEncrypted": "CREDENTIALS_DIRECTORY",
        "ImportCredential": "CREDENTIALS_DIRECTORY", "PIDFile": "PIDFILE",
    ]
    /// Variables that systemd sets automatically, and Rota does not.
    private static let systemdVariables: Set = [
        "INVOCATION_ID", "JOURNAL_STREAM", "MAINPID", "SYSTEMD_EXEC_PID", "TRIGGER_UNIT",
        "TRIGGER_TIMER_REALTIME_USEC", "TRIGGER_TIMER_MONOTONIC_USEC", "XDG_RUNTIME_DIR",
    ]

    /// Records each setting's default outcome from the rules; translating it later overrides that.
    static func recordDefaults(_ it: inout Translation) {
        for section in ["Unit", "service.Unit", "service.Service"] {
            for key in (it[section]?.object ?? [:]).keys {
                let path = "\(section).\(key)"
                let rule = rules.first {
                    $0.keys.split(separator: " ").contains { matches(key, $0) }
                }
                guard let rule, let kind = rule.kind else {
                    it.markLost([path], .unknown, Translation.unknown)
                    if let rule { it.ignore([path], rule.text) }
                    continue
                }
                let text = it.texts(at: path).flatMap { $0.split(separator: " ") }
                if kind == .chain,
                    text.allSatisfy({ reachedTargets.contains($0) || $0 == it.job.title })
                {
                    it.ignore([path], "a node has already booted when it starts a job")
                } else if key.hasPrefix("Standard"), logs.contains(text.joined()) {
                    it.ignore([path], "Rota keeps the output")
                } else if rule.isSwitch {
                    it.markLost(ifOn: [path], kind, rule.text)
                } else {
                    it.markLost([path], kind, rule.text)
                }
            }
        }
        let order = "service.Unit.After"
        if it.texts(at: order).contains(where: { $0.contains(".service") }) {
            it.markChanged(order, .chain, "it does not wait for a service that is still starting")
        }
    }

    private static func matches(_ key: String, _ pattern: Substring) -> Bool {
        if pattern.first == "*" { return key.hasSuffix(pattern.dropFirst()) }
        return pattern.last == "*" ? key.hasPrefix(pattern.dropLast()) : key == pattern
    }

    /// Refuses a command that needs a variable that only systemd sets.
    static func checkVariables(_ it: inout Translation) {
        let service = SystemdService.section
        let passed = it.texts(at: service + "PassEnvironment").flatMap { $0.split(separator: " ") }
        var missing = MissingVariables()
        missing.names = systemdVariables.union(passed.map(String.init))
            .union(variablesOfSettings.filter { it[service + $0.key] != nil }.values)
        missing.kept = Set((it.job.spec["shell"]?["environment"]?.object ?? [:]).keys)
        let keys = ServiceCommands.steps + ["Environment", "WorkingDirectory"]
        it.refuse(keys.map { service + $0 }, naming: missing)
    }
}
