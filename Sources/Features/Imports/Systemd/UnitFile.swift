internal import Vocabulary

/// One parsed systemd unit with its drop-ins.
///
/// - SeeAlso: systemd.syntax(7).
struct UnitFile {
    /// Dependency settings, whose lines accumulate and are not reset by an empty assignment.
    private static let dependencies = [
        "Wants", "Requires", "Requisite", "BindsTo", "Upholds", "Conflicts", "OnSuccess",
        "OnFailure", "After",
    ]
    /// Settings whose lines accumulate; for all others, the last line wins.
    private static let lists = Set(
        ServiceCommands.steps + dependencies + [
            "OnCalendar", "OnUnitActiveSec", "OnUnitInactiveSec", "Environment", "EnvironmentFile",
            "PassEnvironment", "SuccessExitStatus",
        ]
    )

    /// All assigned values in order, by section and key.
    private(set) var sections: [String: [String: [String]]] = [:]

    /// Whether one file has two timers with their services, as `cat *` prints them.
    private(set) var isConcatenated = false

    /// The units in one file, or in what `systemctl cat` prints, where a comment names each file.
    static func all(in text: String, named fileName: String) -> [String: Self] {
        var texts: [String: String] = [:]
        var name = fileName
        let all = lines(of: text)
        for (index, line) in all.enumerated() {
            let isPath = line.hasPrefix("# /") && !line.dropFirst(2).contains(" ")
            let mayBeginFile =
                index == 0 || all[index - 1].isEmpty || all[(index + 1)...].first?.first == "["
            // A drop-in follows its unit, whichever folder it is in.
            if isPath, mayBeginFile, line.hasSuffix(".timer") || line.hasSuffix(".service") {
                name = String(line.split(separator: "/").last ?? "")
                // A service that two timers share is printed twice.
                if texts[name]?.hasPrefix(line + "\n") == true, all[index - 1].isEmpty {
                    texts[name] = nil
                }
            }
            texts[name, default: ""] += line + "\n"
        }
        return texts.compactMapValues { text in
            var unit = Self()
            unit.read(text)
            return unit.sections.isEmpty ? nil : unit
        }
    }

    /// Parses a file and merges it over the files read so far.
    mutating func read(_ text: String) {
        var section = ""
        var pending = ""  // The earlier parts of a line that is continued with a backslash.
        var recentSections: [String] = []  // The last eight `Timer` or `Service` headers of a file.
        for line in Self.lines(of: text) + [""] {
            if line.hasPrefix("# /") { recentSections = [] }
            if line.trimmed.hasPrefix("#") || line.trimmed.hasPrefix(";") { continue }
            // An odd number of backslashes at its end continues the line.
            let backslashes = line.utf8.reversed().prefix { $0 == UInt8(ascii: "\\") }.count
            guard backslashes.isMultiple(of: 2) else {
                pending += line.dropLast() + " "
                continue
            }
            let whole = (pending + line).trimmed
            pending = ""
            if whole.hasPrefix("["), whole.hasSuffix("]") {
                section = String(whole.dropFirst().dropLast())
                if ["Timer", "Service"].contains(section), !isConcatenated {
                    recentSections = recentSections.suffix(7) + [section]
                    let timers = recentSections.count { $0 == "Timer" }
                    isConcatenated = timers > 1 && recentSections.count - timers > 1
                }
            } else if let sign = whole.firstIndex(of: "=") {
                let key = String(whole[..<sign].trimmed)
                set(key, to: whole[sign...].dropFirst().trimmed, in: section)
            }
        }
    }

    /// The effective settings by section and key: a list if lines accumulate, else the last value.
    var value: Value {
        .object(
            sections.mapValues { keys in
                let members = keys.map {
                    ($0, Self.lists.contains($0) ? Value.of($1) : .of($1.last))
                }
                return .object(Dictionary(uniqueKeysWithValues: members))
            }
        )
    }

    private static func lines(of text: String) -> [Substring] {
        text.split(omittingEmptySubsequences: false) { ["\n", "\r", "\r\n"].contains($0) }
    }

    /// Assigns a setting; an empty value resets it, along with the other settings of its family.
    private mutating func set(_ key: String, to value: Substring, in section: String) {
        if value.isEmpty, Self.dependencies.contains(key) { return }
        // `TimeoutSec` sets both timeouts, so it replaces their earlier values.
        if key == "TimeoutSec" {
            for part in ["TimeoutStartSec", "TimeoutStopSec"] { sections[section]?[part] = nil }
        }
        // An empty `CapabilityBoundingSet` is not a reset: it allows no capabilities.
        guard value.isEmpty, key != "CapabilityBoundingSet" else {
            return sections[section, default: [:]][key, default: []].append(
                value.isEmpty ? "none" : String(value)
            )
        }
        // A family is all settings with one of these prefixes, such as `OnCalendar`, `OnBootSec`.
        let families = section == "Timer" ? ["On"] : ["Condition", "Assert"]
        let family = families.first(where: key.hasPrefix)
        sections[section] = sections[section]?.filter { other, _ in
            other != key && family.map(other.hasPrefix) != true
        }
    }
}
