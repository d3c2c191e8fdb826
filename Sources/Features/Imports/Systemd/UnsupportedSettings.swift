internal import Vocabulary

/// Reports how an imported systemd service behaves without the settings that Rota lacks.
///
/// - SeeAlso: systemd.directives(7).
enum UnsupportedSettings {
    /// The effect of dropping a setting, with its explanation for the user.
    private enum Effect {
        case ignored(String)
        case lost(Difference, String)
        /// Like `lost`, except that the value `no` is equivalent to omitting the setting.
        case lostIfOn(Difference, String)
    }

    /// The effects by space-separated key patterns; `*` is a wildcard, and the first match applies.
    private static let rules: KeyValuePairs<String, Effect> = [
        "Documentation X-*": .ignored("it is only information for people and other programs"),
        """
        After Before DefaultDependencies PartOf RefuseManual* IgnoreOnIsolate CollectMode \
        StopWhenUnneeded RestartSec NotifyAccess
        """:
            .ignored("it only affects how systemd starts and stops units"),
        "Syslog* LogLevelMax LogRateLimit* LogExtraFields": .ignored("Rota keeps the output"),
        "IOScheduling* CPUScheduling* CPUWeight IOWeight OOMScoreAdjust *Accounting":
            .ignored("it runs at normal priority; see shell.nice"),
        "RootDirectory RootImage":
            .lost(.image, "the job sees the node's file system instead of this root"),
        "Condition* Assert* Requisite RequiresMountsFor":
            .lost(
                .conditions,
                "this condition is not checked; check it in the command, with shell.skip"
            ),
        "OnFailure":
            .lost(.chain, "that unit is not started when the job fails; use an alert policy"),
        "Wants Requires BindsTo Upholds Conflicts OnSuccess":
            .lost(.chain, "no other unit is started or stopped with it"),
        """
        Protect* Private* Restrict* NoNewPrivileges LockPersonality MemoryDenyWriteExecute \
        SystemCall* *Paths *Directories CapabilityBoundingSet Device* IPAddress* RemoveIPC \
        ProcSubset KeyringMode TemporaryFileSystem
        """:
            .lostIfOn(.sandbox, "it is not sandboxed, and has all of its user's permissions"),
        "RuntimeDirectory* StateDirectory* CacheDirectory* LogsDirectory* "
            + "ConfigurationDirectory*":
            .lost(.sandbox, "Rota does not create this folder; create it on the nodes"),
        "Group SupplementaryGroups":
            .lost(.user, "the job runs with its user's own groups instead of these"),
        "DynamicUser": .lostIfOn(.user, "no user is created for the job"),
        "AmbientCapabilities PermissionsStartOnly PAMName":
            .lostIfOn(.user, "every command has only its user's permissions"),
        "PassEnvironment UnsetEnvironment *Credential *CredentialEncrypted":
            .lost(.variables, "it is not imported; see shell.environment and secrets"),
        "Limit* Memory* CPU* IO* Tasks* Slice": .lost(.limits, "this limit is not applied"),
        "StartLimit*": .lostIfOn(.limits, "the job's starts are not rate-limited"),
        "Restart":
            .lostIfOn(
                .outcome,
                "the command is not restarted when it exits; set retries on the job"
            ),
        "ExecStopPost": .lost(.outcome, "Rota does not run this cleanup command"),
        "KillSignal SendSIG*":
            .lost(.outcome, "Rota always stops a run with SIGTERM, and then SIGKILL"),
        "StandardOutput StandardError": .lost(.outcome, "the output goes to the run's log instead"),
        "RemainAfterExit": .lostIfOn(.timing, "the job runs every time it is due, not only once"),
    ]
    /// Boot and shutdown targets; dropping a dependency on them changes nothing on a running node.
    private static let reachedTargets: Set<Substring> = [
        "network.target", "network-online.target", "local-fs.target", "time-sync.target",
        "shutdown.target", "initrd-switch-root.target",
    ]
    /// Values of `StandardOutput` and `StandardError` that only log or discard the output.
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
    static func recordDefaults(_ draft: inout Translation) {
        for section in ["Unit", "service.Unit", "service.Service"] {
            for key in (draft[section]?.object ?? [:]).keys {
                let path = "\(section).\(key)"
                let rule = rules.first {
                    $0.key.split(separator: " ").contains { matches(key, $0) }
                }
                let words = draft.texts(at: path).flatMap { $0.split(separator: " ") }
                let namesOnlyReachedTargetsOrOwnUnit = words.allSatisfy {
                    reachedTargets.contains($0) || $0 == draft.job.title
                }
                switch rule?.value {
                case nil: draft.markLost([path], .unknown, Translation.unknown)
                case .ignored(let why): draft.ignore([path], why)
                case .lost(.chain, _) where namesOnlyReachedTargetsOrOwnUnit:
                    draft.ignore([path], "a node has already booted when it starts a job")
                case _ where key.hasPrefix("Standard") && logs.contains(words.joined()):
                    draft.ignore([path], "Rota keeps the output")
                case .lost(let kind, let how): draft.markLost([path], kind, how)
                case .lostIfOn(let kind, let how): draft.markLost(ifOn: [path], kind, how)
                }
            }
        }
        // The rules ignore `After`, but an ordering after another service does make a difference.
        let order = "service.Unit.After"
        if draft.texts(at: order).contains(where: { $0.contains(".service") }) {
            let reason = "it does not wait for a service that is still starting"
            draft.markChanged(order, .chain, reason)
        }
    }

    private static func matches(_ key: String, _ pattern: Substring) -> Bool {
        if pattern.first == "*" { return key.hasSuffix(pattern.dropFirst()) }
        return pattern.last == "*" ? key.hasPrefix(pattern.dropLast()) : key == pattern
    }

    /// Refuses a command that needs a variable that only systemd sets.
    static func checkVariables(_ draft: inout Translation) {
        let service = SystemdService.section
        let passed = draft.texts(at: service + "PassEnvironment").flatMap {
            $0.split(separator: " ")
        }
        var missing = MissingVariables()
        missing.names = systemdVariables.union(passed.map(String.init))
            .union(variablesOfSettings.filter { draft[service + $0.key] != nil }.values)
        missing.kept = Set((draft.job.spec["shell"]?["environment"]?.object ?? [:]).keys)
        let keys = ServiceCommands.steps + ["Environment", "WorkingDirectory"]
        draft.refuse(keys.map { service + $0 }, naming: missing)
    }
}
