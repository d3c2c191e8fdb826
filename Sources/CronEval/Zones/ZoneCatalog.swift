internal import Synchronization
internal import Vocabulary

/// The time zones that schedules may name, read from the time zone database when first asked for.
package final class ZoneCatalog: Sendable {
    private struct State {
        var release: String
        var known: [String: TimeZoneRules] = [:]
        /// Well-formed zone names that were not found.
        var missing: Set<String> = []
    }

    /// The maximum number of missing names to remember.
    private static let missingLimit = 16

    private let load: @Sendable (String) -> [UInt8]?
    private let state: Mutex<State>

    /// The time zone database release in use, such as `2025b`.
    ///
    /// Two machines with different releases may disagree about when a schedule fires.
    package var release: String { state.withLock(\.release) }

    /// The sorted names of requested zones that the database lacks.
    ///
    /// A zone that has been installed since is found on its next lookup.
    package var missing: [String] { state.withLock { $0.missing.sorted() } }

    /// Clears the cache so that zones are reloaded; existing schedules keep their old rules.
    package func reset(to release: String) {
        state.withLock { $0 = State(release: release) }
    }

    /// Names in the database directory that are machine-specific or meaningless.
    private static let refused: Set = ["Factory", "Local", "localtime", "posixrules"]

    /// - Parameters:
    ///   - release: Which release of the database this is, for others to compare.
    ///   - load: The TZif bytes of a zone, or `nil`; called outside of any lock.
    package init(release: String = "unknown", load: @escaping @Sendable (String) -> [UInt8]?) {
        state = Mutex(State(release: release))
        self.load = load
    }

    /// The rules of the zone `name`, or `nil` if there is none.
    ///
    /// Links are accepted, and names are case-sensitive. Offsets, POSIX TZ strings, paths, and
    /// machine-specific names such as `localtime` are rejected. `UTC` needs no file.
    ///
    /// - Complexity: O(1), except that the first use of a name reads a file.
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
            // The first loader wins, so that all schedules share one table.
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
            part.utf8.first?.isLetter == true
                && part.utf8.allSatisfy { $0.isLetter || $0.isDigit || "+-_".utf8.contains($0) }
        }
    }
}
