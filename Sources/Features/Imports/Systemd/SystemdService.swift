internal import Manifests
internal import Vocabulary

/// Imports the service that a systemd timer starts as a shell task, with its user and timeouts.
///
/// - SeeAlso: systemd.service(5), systemd.exec(5), systemd.kill(5).
enum SystemdService {
    static let section = "service.Service."

    static func read(_ it: inout Translation, of unit: UnitName) {
        readUser(&it, of: unit)
        readProcessSettings(&it, of: unit)
        readLimits(&it)
        readTermination(&it)
        ServiceCommands.read(&it, of: unit)
        UnsupportedSettings.checkVariables(&it)
    }

    private static func readUser(_ it: inout Translation, of unit: UnitName) {
        let path = section + "User"
        if it[path] != nil {
            it.map(path, as: "shell.user") {
                $0 == "0" ? "root" : .string(try unit.expanding($0.scalar ?? ""))
            }
        } else if unit.isUserUnit {
            let how = "it ran as its owner, and now runs as the task user; set shell.user"
            it.markChanged(path, .user, how)
        } else if it[section + "DynamicUser"]?.isOn != true {
            it.set("shell.user", "root")
            it.infer("shell.user: root, since no user is set", fromMissing: path)
            // A copied unit does not show whether it was enabled, or whether it was a user's unit.
            let texts = (it["service"]?.allStrings ?? []).map { $0.replacing("%%", with: "") }
            let isPersonal = texts.contains { $0.contains("%h") || $0 == "default.target" }
            if it["enabled"] == nil, isPersonal {
                it.markChanged(
                    path,
                    .user,
                    """
                    the job would run as root, but this looks like a per-user unit; add User= to \
                    the service
                    """
                )
            }
        }
        let group = it[section + "Group"]?.string.flatMap { text in
            ifValid { try unit.expanding(text) }
        }
        if group == it.job.spec.text(at: "shell.user") {
            it.ignore([section + "Group"], "it runs with its user's groups")
        }
    }

    private static func readProcessSettings(_ it: inout Translation, of unit: UnitName) {
        it.set("shell.directory", unit.isUserUnit ? "~" : "/")
        it.map(section + "WorkingDirectory", as: "shell.directory") { path in
            let text = try unit.expanding(path.scalar ?? "")
            // The command itself changes into an optional directory.
            return text.hasPrefix("-") ? "/" : .string(text)
        }
        it.map(section + "UMask", as: "shell.umask") {
            .string(String(("00" + ($0.scalar ?? "")).suffix(3)))
        }
        it.map(section + "Nice", as: "shell.nice") { .of(try $0.wholeNumber(in: -20...19)) }
        it.map(section + "Environment", as: "shell.environment") { lines in
            let words = try lines.allStrings.flatMap(UnitTokenizer.split)
            let entries = try words.map(\.text).map(unit.expanding)
            return .object(try CommandParser.mapping(entries, by: "=").mapValues(Value.string))
        }
        if it[section + "StandardInput"] == "null" {
            it.markMapped(section + "StandardInput", to: "shell")
        }
    }

    /// Translates absolute limits; percentages and soft:hard pairs remain reported as differences.
    private static func readLimits(_ it: inout Translation) {
        for (key, target) in [("LimitNOFILE", "files"), ("TasksMax", "processes")] {
            let count = ifValid { try it[section + key]?.wholeNumber(in: 16...1 << 20) }
            if let count { it.map(section + key, as: "shell.limits." + target) { _ in .of(count) } }
        }
        let size = ifValid { try it[section + "MemoryMax"].map(Quantity.size) }
        if let size { it.map(section + "MemoryMax", as: "shell.limits.memory") { _ in size } }
    }

    /// Translates the timeouts, and what happens to processes that outlive the command.
    private static func readTermination(_ it: inout Translation) {
        let type = it[section + "Type"]?.string
        it.ignore([section + "Type"], "a run lasts as long as its command")
        it.map(section + "KillMode", as: "shell.leftovers") {
            ["process", "none"].contains($0) ? "leave" : .null
        }
        if type == "forking" { it.map(section + "Type", as: "shell.leftovers") { _ in "wait" } }
        let limits = ["TimeoutStartSec", "TimeoutSec", "RuntimeMaxSec"].map { section + $0 }
        it.ignore(limits, "this timeout does not limit this service under systemd either")
        let graces = ["TimeoutStopSec", "TimeoutSec"].map { section + $0 }
        if let path = graces.first(where: { it[$0] != nil }) {
            let most = Limits.killGrace.upperBound
            var isCut = false
            it.map(path, as: SpecPath.killGrace) { span in
                let length = try Quantity.duration(span).string.flatMap(DurationText.parse)
                isCut = length.map { $0 > most } ?? true
                return .string(DurationText.format(min(most, length ?? most)))
            }
            if isCut {
                let how = "the stop timeout is shortened to Rota's maximum of "
                it.markChanged(path, .outcome, how + DurationText.format(most))
            }
        }
        // A oneshot service counts as starting for its whole run; other types start immediately.
        let effective = type == "oneshot" ? limits.prefix(2) : limits.suffix(1)
        if let path = effective.first(where: { it[$0] != nil }) {
            it.map(path, as: "timeout", Quantity.duration)
        }
    }
}
