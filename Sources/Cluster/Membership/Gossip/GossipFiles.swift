internal import Platform
internal import Vocabulary

/// Reads and writes the gossip state that survives a restart: the boot epoch and the known members.
enum GossipFiles {
    static let memberLimit = 1_000

    /// Saves and returns a new boot epoch, a number that grows with each start of this member.
    static func nextBootEpoch(_ path: String) throws(SystemError) -> UInt64 {
        // If the file is unreadable, fall back to the clock.
        let stored = ifSuccessful { try FileStore.read(path, limit: 64) }.flatMap(number) ?? 0
        let clock = UInt64(max(0, SystemClock.wall.unixMilliseconds))
        // One epoch per restart; the cap leaves headroom if the file is damaged.
        let epoch = max(min(stored, 1 << 61) + 1, clock)
        try save(epoch, at: path)
        return epoch
    }

    static func save(_ epoch: UInt64, at path: String) throws(SystemError) {
        try FileStore.replace(path, with: Array("\(epoch)\n".utf8))
    }

    /// The addresses of the last known members, skipping anything unreadable.
    static func members(_ path: String) -> [String] {
        let bytes = ifAvailable { try FileStore.read(path, limit: 1 << 20) } ?? []
        return String(decoding: bytes, as: UTF8.self).split(separator: "\n").map(String.init)
            .filter { SocketAddress($0) != nil }
    }

    static func save(members: [String], at path: String) throws(SystemError) {
        let text = members.prefix(memberLimit).map { $0 + "\n" }.joined()
        try FileStore.replace(path, with: Array(text.utf8))
    }

    private static func number(_ bytes: [UInt8]) -> UInt64? {
        UInt64(String(decoding: bytes.prefix { $0 != 0x0A }, as: UTF8.self))
    }
}
