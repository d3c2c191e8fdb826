// Timers of systemd, each with its service.

internal import Vocabulary

/// - SeeAlso: systemd.timer(5), systemd.service(5), systemd.exec(5).
enum SystemdTimer {
    private static let steps = ["ExecCondition", "ExecStartPre", "ExecStart", "ExecStartPost"]
    private static let lists = Set(
        steps + [
            "OnCalendar", "Environment", "EnvironmentFile", "PassEnvironment", "SuccessExitStatus",
        ]
    )
    private static let service = "service.Service."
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
    /// What systemd sets by itself, and Rota does not.
    private static let ownVariables: Set = [
        "INVOCATION_ID", "JOURNAL_STREAM", "MAINPID", "SYSTEMD_EXEC_PID", "TRIGGER_UNIT",
        "TRIGGER_TIMER_REALTIME_USEC", "TRIGGER_TIMER_MONOTONIC_USEC", "XDG_RUNTIME_DIR",
    ]

    /// The timers in `text`; `sibling` reads a file beside it by name.
    static func translate(
        _ text: String,
        named fileName: String,
        sibling: (String) -> String?
    ) -> [ImportedJob] {
        let units = UnitFile.all(in: text, named: fileName)
        return units.filter { $0.sections["Timer"] != nil }.map { timer in
            let base = String(
                timer.name.hasSuffix(".timer") ? timer.name.dropLast(6) : timer.name[...]
            )
            let name = timer.sections["Timer"]?["Unit"]?.last ?? base + ".service"
            // The instance a@b.service is made from a@.service.
            let names = [name, name.prefix { $0 != "@" } + "@.service"]
            let found = names.compactMap { name in
                units.first { $0.name == name }
                    ?? sibling(name).flatMap { UnitFile.all(in: $0, named: name).first }
            }.first
            var source = timer.value(lists: lists).object ?? [:]
            // Both units may have been written into one file.
            source["service"] = source.removeValue(forKey: "Service").map { ["Service": $0] }
            if let found { source["service"] = found.value(lists: lists) }
            var it = Translation(
                .object(source),
                title: timer.name,
                name: ImportedJob.name(like: base)
            )
            readTimer(&it)
            if source["service"] == nil {
                it.refuse("Timer.Unit", "\(name) is missing: systemctl cat \(timer.name) \(name)")
            } else {
                readService(&it, of: name)
            }
            return it.finished()
        }
    }

    private static func readTimer(_ it: inout Translation) {
        it.take("Unit.Description", as: "description")
        it.take("service.Unit.Description", as: "description")
        it.credit("Timer.Unit", to: "shell")
        it.leave(["Install", "service.Install"], "a job is on unless it is paused")
        var (schedules, zones) = ([String](), Set<String?>())
        it.take("Timer.OnCalendar", as: "schedule") { events throws(Untranslatable) in
            for event in events.allTexts {
                let (cron, zone) = try SystemdTime.schedule(event)
                schedules.append(cron)
                zones.insert(zone)
            }
            guard zones.count == 1 else { throw Untranslatable("a job has one time zone") }
            return .null
        }
        for path in ["Timer.OnUnitActiveSec", "Timer.OnUnitInactiveSec"] {
            it.take(path, as: "schedule") { span throws(Untranslatable) in
                if let text = try SystemdTime.span(span).string {
                    schedules.append("@every \(text)")
                }
                return .null
            }
        }
        if let first = schedules.first {
            it.set("schedule", schedules.count == 1 ? .string(first) : .of(schedules))
        } else if it.job.refusal == nil {
            it.refuse("Timer.OnCalendar", "this is missing; a fleet has no boot to count from")
        }
        if zones.count == 1, case let zone?? = zones.first {
            it.set(SpecPath.timeZone, .string(zone))
        }
        it.leave(
            ["Timer.OnBootSec", "Timer.OnStartupSec", "Timer.OnActiveSec"],
            "a fleet has no boot to count from"
        )
        it.set("misfire", "skip")
        it.take("Timer.Persistent", as: "misfire") { $0.isOn ? "latest" : "skip" }
        it.take("Timer.RandomizedDelaySec", as: "jitter", SystemdTime.span)
        it.credit("Timer.FixedRandomDelay", to: "jitter")
        it.leave(["Timer.AccuracySec"], "a job starts at its instant")
    }

    private static func readService(_ it: inout Translation, of unit: String) {
        it.leave([service + "Type"], "a run lasts as long as its command")
        it.leave([service + "StandardOutput", service + "StandardError"], "Rota keeps the output")
        it.leave(["service.Unit.OnFailure"], Translation.alerts)
        let conditions = (it["service.Unit"]?.object ?? [:]).keys.filter {
            $0.hasPrefix("Condition")
        }
        it.leave(conditions.map { "service.Unit." + $0 }, "test it in the command; see shell.skip")
        it.take(service + "User", as: "shell.user")
        it.take(service + "WorkingDirectory", as: "shell.directory") {
            path throws(Untranslatable) in
            .string(try filled(String((path.scalar ?? "").trimmingPrefix("-")), for: unit))
        }
        it.take(service + "UMask", as: "shell.umask") {
            .string(String(($0.scalar ?? "").suffix(3)))
        }
        it.take(service + "Nice", as: "shell.nice") { nice throws(Untranslatable) in
            .of(try nice.whole(in: -20...19))
        }
        for key in ["TimeoutSec", "TimeoutStartSec", "RuntimeMaxSec"] {
            it.take(service + key, as: "timeout", SystemdTime.span)
        }
        it.take(service + "TimeoutStopSec", as: SpecPath.killGrace, SystemdTime.span)
        it.take(service + "Environment", as: "shell.environment") { lines throws(Untranslatable) in
            let entries = try CommandWords.split(
                filled(lines.allTexts.joined(separator: " "), for: unit)
            )
            return .object(try CommandWords.mapping(entries, by: "=").mapValues(Value.string))
        }
        let codes = (it[service + "SuccessExitStatus"]?.allTexts ?? []).flatMap {
            $0.split(separator: " ")
        }
        if codes.allSatisfy({ UInt8($0) != nil }) {
            it.take(service + "SuccessExitStatus", as: "shell.success") { _ in
                .array(Set([0] + codes.compactMap { Int($0) }).sorted().map { .of($0) })
            }
        } else {
            it.leave([service + "SuccessExitStatus"], "write its codes as numbers in shell.success")
        }
        readCommands(&it, of: unit)
        checkLosses(&it)
    }

    /// Refuses a command that needs a variable of systemd's, and pauses one that had its own root.
    private static func checkLosses(_ it: inout Translation) {
        let passed = it.texts(at: service + "PassEnvironment").flatMap { $0.split(separator: " ") }
        var missing = MissingVariables()
        missing.names = ownVariables.union(passed.map(String.init))
            .union(variablesOfSettings.filter { it[service + $0.key] != nil }.values)
        missing.kept = Set((it.job.spec["shell"]?["environment"]?.object ?? [:]).keys)
        let paths = (steps + ["Environment", "WorkingDirectory"]).map { service + $0 }
        it.refuse(paths, naming: missing)
        for key in ["RootDirectory", "RootImage"] where it[service + key] != nil {
            it.lose(imageAt: service + key, "the command sees the node's own files instead")
        }
    }

    /// The files of variables and all commands, as one line for a shell.
    private static func readCommands(_ it: inout Translation, of unit: String) {
        guard it[service + "ExecStart"] != nil else {
            return it.refuse(service + "ExecStart", "this is missing")
        }
        var parts: [String] = []
        for key in ["EnvironmentFile"] + steps {
            it.take(service + key, as: "shell.command") { lines throws(Untranslatable) in
                for line in lines.allTexts {
                    let flags = line.prefix { "-@+!:".contains($0) }
                    let text = try filled(String(line.dropFirst(flags.count)), for: unit)
                    parts.append(try part(key, text, flags: flags))
                }
                return .null
            }
        }
        it.set("shell.command", .string(parts.joined(separator: " && ")))
        if it[service + "ExecCondition"] != nil { it.set("shell.skip", [75]) }
    }

    private static func part(
        _ key: String,
        _ text: String,
        flags: Substring
    ) throws(Untranslatable) -> String {
        if key == "EnvironmentFile" {
            let reading = "set -a && . \(text.shellQuoted)"
            return flags.isEmpty ? reading : "{ [ ! -r \(text.shellQuoted) ] || { \(reading); }; }"
        }
        guard !flags.contains("@") else { throw Untranslatable("a shell cannot set argv[0]") }
        let command = try CommandWords.split(text).map {
            flags.contains(":") ? $0.shellQuoted : word($0)
        }
        .joined(separator: " ")
        if flags.contains("-") { return "{ \(command) || true; }" }
        return key == "ExecCondition" ? "{ \(command) || exit 75; }" : command
    }

    /// `$NAME` alone is split into words, `${NAME}` is part of its word, and `$$` is a dollar.
    private static func word(_ text: String) -> String {
        func isName(_ name: some Collection<Character>) -> Bool {
            !name.isEmpty
                && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") }
        }
        if text.hasPrefix("$"), isName(text.dropFirst()) { return text }
        var done = ""
        var literal = ""
        var rest = text.unicodeScalars.map(Character.init)[...]
        while let first = rest.first {
            let name = rest.starts(with: "${") ? String(rest.dropFirst(2).prefix { $0 != "}" }) : ""
            if isName(name), rest.starts(with: "${\(name)}") {
                done += (literal.isEmpty ? "" : literal.shellQuoted) + "\"${\(name)}\""
                literal = ""
                rest = rest.dropFirst(name.count + 3)
            } else {
                literal.append(first)
                rest = rest.dropFirst(rest.starts(with: "$$") ? 2 : 1)
            }
        }
        return done + (literal.isEmpty && !done.isEmpty ? "" : literal.shellQuoted)
    }

    /// `text` with the specifiers that the unit's name decides (systemd.unit(5)).
    private static func filled(_ text: String, for unit: String) throws(Untranslatable) -> String {
        let base = unit.dropLast(".service".count)
        let prefix = base.prefix { $0 != "@" }
        let known: [Character: Substring] = [
            "%": "%", "n": unit[...], "N": base, "p": prefix, "i": base.dropFirst(prefix.count + 1),
        ]
        var result = ""
        // A sign with an accent behind it is still that sign to systemd.
        var rest = text.unicodeScalars.map(Character.init)[...]
        while let character = rest.popFirst() {
            guard character == "%", let letter = rest.popFirst() else {
                result.append(character)
                continue
            }
            guard let value = known[letter] else {
                throw Untranslatable("only systemd knows %\(letter); write it out")
            }
            result += value
        }
        return result
    }
}
