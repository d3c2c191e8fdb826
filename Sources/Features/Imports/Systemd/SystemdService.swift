internal import Manifests
internal import Vocabulary

/// Imports the service that a systemd timer starts as a shell task, with its user and timeouts.
///
/// - SeeAlso: systemd.service(5), systemd.exec(5), systemd.kill(5).
enum SystemdService {
    static let section = "service.Service."

    static func read(_ draft: inout Translation, of unit: UnitName) {
        readUser(&draft, of: unit)
        readProcessSettings(&draft, of: unit)
        readLimits(&draft)
        readTermination(&draft)
        ServiceCommands.read(&draft, of: unit)
        UnsupportedSettings.checkVariables(&draft)
    }

    private static func readUser(_ draft: inout Translation, of unit: UnitName) {
        let path = section + "User"
        if draft[path] != nil {
            draft.map(path, as: "shell.user") {
                $0 == "0" ? "root" : .string(try unit.expanding($0.scalar ?? ""))
            }
        } else if unit.isUserUnit {
            let how = "it ran as its owner, and now runs as the task user; set shell.user"
            draft.markChanged(path, .user, how)
        } else if draft[section + "DynamicUser"]?.isOn != true {
            draft.set("shell.user", "root")
            draft.infer("shell.user: root, since no user is set", fromMissing: path)
            // A copied unit lacks `enabled`; `%h` or `default.target` suggest a per-user unit.
            let texts = (draft["service"]?.allStrings ?? []).map { $0.replacing("%%", with: "") }
            let isPersonal = texts.contains { $0.contains("%h") || $0 == "default.target" }
            if draft["enabled"] == nil, isPersonal {
                draft.markChanged(
                    path,
                    .user,
                    """
                    the job would run as root, but this looks like a per-user unit; add User= to \
                    the service
                    """
                )
            }
        }
        let group = draft[section + "Group"]?.string.flatMap { text in
            ifValid { try unit.expanding(text) }
        }
        if group == draft.job.spec.text(at: "shell.user") {
            draft.ignore([section + "Group"], "it runs with its user's groups")
        }
    }

    private static func readProcessSettings(_ draft: inout Translation, of unit: UnitName) {
        draft.set("shell.directory", unit.isUserUnit ? "~" : "/")
        draft.map(section + "WorkingDirectory", as: "shell.directory") { path in
            let text = try unit.expanding(path.scalar ?? "")
            // A leading `-` makes the directory optional; the command itself then changes into it.
            return text.hasPrefix("-") ? "/" : .string(text)
        }
        draft.map(section + "UMask", as: "shell.umask") {
            .string(String(("00" + ($0.scalar ?? "")).suffix(3)))  // The mask gets three digits.
        }
        draft.map(section + "Nice", as: "shell.nice") { .of(try $0.wholeNumber(in: -20...19)) }
        draft.map(section + "Environment", as: "shell.environment") { lines in
            let words = try lines.allStrings.flatMap(UnitTokenizer.split)
            let entries = try words.map(\.text).map(unit.expanding)
            return .object(try CommandParser.mapping(entries, by: "=").mapValues(Value.string))
        }
        if draft[section + "StandardInput"] == "null" {
            draft.markMapped(section + "StandardInput", to: "shell")
        }
    }

    /// Translates absolute limits; percentages and soft:hard pairs remain reported as differences.
    private static func readLimits(_ draft: inout Translation) {
        for (key, target) in [("LimitNOFILE", "files"), ("TasksMax", "processes")] {
            let count = ifValid { try draft[section + key]?.wholeNumber(in: 16...1 << 20) }
            if let count {
                draft.map(section + key, as: "shell.limits." + target) { _ in .of(count) }
            }
        }
        let size = ifValid { try draft[section + "MemoryMax"].map(Quantity.size) }
        if let size { draft.map(section + "MemoryMax", as: "shell.limits.memory") { _ in size } }
    }

    /// Translates the timeouts, and what happens to processes that outlive the command.
    private static func readTermination(_ draft: inout Translation) {
        let type = draft[section + "Type"]?.string
        draft.ignore([section + "Type"], "a run lasts as long as its command")
        draft.map(section + "KillMode", as: "shell.leftovers") {
            ["process", "none"].contains($0) ? "leave" : .null
        }
        if type == "forking" { draft.map(section + "Type", as: "shell.leftovers") { _ in "wait" } }
        let limits = ["TimeoutStartSec", "TimeoutSec", "RuntimeMaxSec"].map { section + $0 }
        // All count as ignored at first; `map` overrides that below for the ones that apply.
        draft.ignore(limits, "this timeout does not limit this service under systemd either")
        let graces = ["TimeoutStopSec", "TimeoutSec"].map { section + $0 }
        if let path = graces.first(where: { draft[$0] != nil }) {
            let most = Limits.killGrace.upperBound
            var isShortened = false
            draft.map(path, as: SpecPath.killGrace) { span in
                let length = try Quantity.duration(span).string.flatMap(DurationText.parse)
                isShortened = length.map { $0 > most } ?? true
                return .string(DurationText.format(min(most, length ?? most)))
            }
            if isShortened {
                let how = "the stop timeout is shortened to Rota's maximum of "
                draft.markChanged(path, .outcome, how + DurationText.format(most))
            }
        }
        // A oneshot service counts as starting for its whole run; other types start immediately.
        let effective = type == "oneshot" ? limits.prefix(2) : limits.suffix(1)
        if let path = effective.first(where: { draft[$0] != nil }) {
            draft.map(path, as: "timeout", Quantity.duration)
        }
    }
}
