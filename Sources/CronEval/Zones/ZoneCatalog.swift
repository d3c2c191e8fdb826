// Time zones by name, each read once.

internal import Synchronization
internal import Vocabulary

/// The time zones that schedules may name, read from the time zone database when first asked for.
package final class ZoneCatalog: Sendable {
    private struct State {
        var release: String
        var known: [String: TimeZoneRules] = [:]
        /// Names that could be a zone's and are not there.
        var missing: Set<String> = []
    }

    /// So many missing names are remembered.
    private static let missingLimit = 16

    private let load: @Sendable (String) -> [UInt8]?
    private let state: Mutex<State>

    /// The release of the database that its answers are of, such as `2025b`: two machines with
    /// different ones may disagree about when a schedule fires.
    package var release: String { state.withLock(\.release) }

    /// Zones that were asked for and that the database lacks, by name; those that have come since
    /// are found when they are asked for again.
    package var missing: [String] { state.withLock { $0.missing.sorted() } }

    /// Reads every zone anew from here on; schedules that were made before keep the old rules.
    package func renew(to release: String) {
        state.withLock { $0 = State(release: release) }
    }

    /// Names that the database's folder holds but that mean a machine's choice or nothing at all.
    private static let refused: Set = ["Factory", "Local", "localtime", "posixrules"]

    /// - Parameters:
    ///   - release: Which release of the database this is, for others to compare.
    ///   - load: The TZif bytes of a zone, or `nil`; called outside of any lock.
    package init(
        release: String = "unknown",
        load: @escaping @Sendable (String) -> [UInt8]?
    ) {
        state = Mutex(State(release: release))
        self.load = load
    }

    /// The rules of the zone that the database calls `name`, or `nil`.
    ///
    /// Links count, case matters. Not accepted are offsets, POSIX TZ strings, paths, and names that
    /// depend on the machine, such as `localtime`. `UTC` needs no file.
    ///
    /// - Complexity: O(1) but for the first use of a name, which reads a file.
    @inline(__always)
    package func rules(named name: String) -> TimeZoneRules? {
        name == "UTC" ? .utc : readRules(named: name)
    }

    @inline(never)
    private func readRules(named name: String) -> TimeZoneRules? {
        if let rules = state.withLock({ $0.known[name] }) { return rules }
        guard Self.isPlausible(name) else { return nil }
        guard let bytes = load(name), let rules = ifValid({ try TimeZoneRules(tzif: bytes) }) else {
            state.withLock { state in
                if state.missing.count < Self.missingLimit { state.missing.insert(name) }
            }
            return nil
        }
        return state.withLock { state in
            state.missing.remove(name)
            // Whoever came first is kept, so that all schedules share one table.
            if let first = state.known[name] { return first }
            state.known[name] = rules
            return rules
        }
    }

    private static func isPlausible(_ name: String) -> Bool {
        guard (1...64).contains(name.utf8.count), !refused.contains(name) else { return false }
        let parts = name.split(separator: "/", omittingEmptySubsequences: false)
        // `right` counts leap seconds, and both repeat every zone under a second name.
        guard parts[0] != "posix", parts[0] != "right" else { return false }
        return parts.allSatisfy { part in
            guard let first = part.utf8.first, (0x41...0x5A).contains(first & 0xDF) else {
                return false
            }
            return part.utf8.allSatisfy { byte in
                switch byte {
                case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "+"),
                    UInt8(ascii: "-"), UInt8(ascii: "_"):
                    true
                case _: (0x41...0x5A).contains(byte & 0xDF)
                }
            }
        }
    }
}
