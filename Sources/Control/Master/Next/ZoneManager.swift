internal import CronEval
internal import Vocabulary

/// Detects that another release of the time zone database was installed, and switches to it.
struct ZoneManager {
    /// How long a release must be installed before use, since a package replaces files one by one.
    private static let settlingTime = Duration.seconds(3)

    let zones: ZoneCatalog
    /// A newly installed release that is not in use yet, and when it was first seen.
    private var installed: (release: String, since: MonotonicInstant)?

    init(_ zones: ZoneCatalog) {
        self.zones = zones
    }

    /// Checks the installed release, and returns whether schedules have just switched to it.
    mutating func update(found: String, at now: MonotonicInstant) -> Bool {
        guard found != zones.release, found != "unknown" else {
            installed = nil
            return false
        }
        guard let installed, installed.release == found else {
            installed = (found, now)
            return false
        }
        guard installed.since.duration(to: now) >= Self.settlingTime else { return false }
        self.installed = nil
        zones.reset(to: found)
        return true
    }
}
