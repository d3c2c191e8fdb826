// Detects this machine's time zone from the environment and system files.

package import CronEval
internal import Vocabulary

/// This machine's time zone setting.
package enum MachineZone: Equatable, Sendable {
    /// A name of the time zone database.
    case named(String)
    /// A setting that is not a time zone database name, such as `CET-1CEST,M3.5.0,M10.5.0/3`.
    case nameless(String)
    /// There is no setting; clocks then show UTC.
    case unset

    /// Reads the zone from `TZ`, else the `/etc/localtime` link, else Debian's `/etc/timezone`.
    ///
    /// - SeeAlso: tzset(3), localtime(5).
    package init(of system: CommandEnvironment, _ zones: ZoneCatalog) {
        let setting = system.environment["TZ"] ?? Self.systemSetting(system)
        guard let setting else {
            self = .unset
            return
        }
        let text = setting.hasPrefix(":") ? String(setting.dropFirst()) : setting
        let path = text == Self.link ? Self.systemSetting(system) ?? "" : text
        let name = Self.name(in: path)
        if name.isEmpty || name == "UTC0" {
            self = .named("UTC")
        } else if zones.offset(at: .epoch, in: name) != nil {
            self = .named(name)
        } else {
            self = .nameless(setting)
        }
    }

    /// The zone's name: UTC if there is no setting, and `nil` if the setting is not a name.
    package var name: String? {
        switch self {
        case .named(let name): name
        case .nameless: nil
        case .unset: "UTC"
        }
    }

    private static let link = "/etc/localtime"

    private static func systemSetting(_ system: CommandEnvironment) -> String? {
        if let target = system.files.link(at: link) { return target }
        guard let bytes = ifAvailable({ try system.files.read("/etc/timezone") }) else {
            return nil
        }
        return ifValid { try TextFileDecoder.oneLine(bytes) }
    }

    /// Returns the zone name in a `zoneinfo` path, or `text` unchanged if it is not such a path.
    private static func name(in text: String) -> String {
        let steps = text.split(separator: "/", omittingEmptySubsequences: true)
        guard let folder = steps.lastIndex(of: "zoneinfo") else { return text }
        var rest = steps[(folder + 1)...]
        if rest.count > 1, let first = rest.first, first == "posix" || first == "right" {
            rest = rest.dropFirst()
        }
        return rest.joined(separator: "/")
    }
}

extension ZoneCatalog {
    /// Returns the zone that the user named, if any, or throws if it does not exist.
    func validated(_ name: String?) throws(Failure) -> String? {
        guard let name, offset(at: .epoch, in: name) == nil else { return name }
        throw .usage("there is no time zone \(name.quoted). Write one like Asia/Shanghai")
    }
}
