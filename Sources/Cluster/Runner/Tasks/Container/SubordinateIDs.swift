package import Platform
internal import Vocabulary

/// Reads `/etc/subuid` and `/etc/subgid`, the ids to which users inside containers are mapped.
///
/// - SeeAlso: subuid(5).
package enum SubordinateIDs {
    /// The size of a range and the lowest id in any, as `useradd` chooses them by default.
    private static let count = 65_536
    private static let lowestID = 100_000

    /// The texts of both files on this host.
    package static var tables: [String] {
        ["/etc/subuid", "/etc/subgid"].map { path in
            String(decoding: ifAvailable { try FileStore.read(path) } ?? [], as: UTF8.self)
        }
    }

    /// Whether the user can run rootless containers: it is not root, and has a range in both files.
    package static func areReady(for name: String) -> Bool {
        guard let user = ifSuccessful({ try HostUser.named(name) }) else { return false }
        return user.userID != 0 && missing(for: user, in: tables) == nil
    }

    /// A free range for `user`, or `nil` if it has one in each of `tables`.
    ///
    /// Users with neighbouring ids get different ranges, so that suggestions for several users do
    /// not overlap.
    package static func missing(for user: HostUser, in tables: [String]) -> ClosedRange<Int>? {
        // Each row has a user, the first id of its range, and the range's size.
        let rows = tables.map { table in
            table.split(separator: "\n").map { $0.split(separator: ":") }.filter { $0.count == 3 }
        }
        let names = [user.name, "\(user.userID)"]
        if rows.allSatisfy({ $0.contains { names.contains(String($0[0])) } }) { return nil }
        let ends = rows.joined().map { Int(UInt32($0[1]) ?? 0) + Int(UInt32($0[2]) ?? 0) }
        let start = max(ends.max() ?? 0, lowestID) + Int(user.userID % 100) * count
        return start...start + count - 1
    }
}
