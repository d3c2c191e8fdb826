// The file format of a key ring, as written by operators and saved by members.

internal import Sealing
internal import Vocabulary

extension KeyRing {
    /// The maximum size of a key file, in bytes.
    package static let fileLimit = 4_096

    /// The ring in its file format; anyone who can read this can join the cluster.
    package var text: String {
        var lines = [
            "# The keys of a Rota cluster: whoever has this file can join it.",
            "cluster \(clusterID)", "version \(version)", "use \(used)",
        ]
        for entry in entries {
            let author = String(entry.author.filter { !$0.isWhitespace }.prefix(64))
            let timestamp = "\(entry.addedAt.unixMilliseconds)"
            lines.append("key \(entry.id) \(entry.key.base64) \(timestamp) \(author)")
        }
        return lines.joined(separator: "\n") + "\n"
    }

    /// Reads a file that an operator has written, copied or mailed.
    package init(file bytes: [UInt8]) throws(KeyRingError) {
        try self.init(text: KeyRingError.reading { try TextFileDecoder.read(bytes) })
    }

    /// Parses ``text``, or a single key as `rota-master key generate` prints it.
    ///
    /// Errors never include the file's contents.
    package init(text: String) throws(KeyRingError) {
        let rows = TextFileDecoder.lines(in: text).map { $0.split(whereSeparator: \.isWhitespace) }
            .filter { !$0.isEmpty && $0[0].first != "#" }
        guard rows.contains(where: { $0.count > 1 }) else {
            let base64 = rows.map { $0.joined() }.joined()  // No line has two words: a bare key.
            self = KeyRing(first: try KeyRingError.reading { try SecretKey(base64: base64) })
            return
        }
        var cluster: String?
        var version: Int64?
        var used: KeyID?
        var entries: [Entry] = []
        for (number, line) in rows.enumerated() {
            switch line[0] {
            case "cluster" where line.count == 2: cluster = String(line[1])
            case "version" where line.count == 2: version = Int64(line[1])
            case "use" where line.count == 2: used = UInt8(line[1]).map { KeyID($0) }
            case "key" where (3...5).contains(line.count): entries.append(try Self.entry(line))
            default:
                throw .unreadable(
                    "entry \(number + 1) is not a valid cluster, version, use or key line"
                )
            }
        }
        guard let cluster, let version, let used, version >= 0,
            (1...Self.limit).contains(entries.count), Set(entries.map(\.id)).count == entries.count,
            entries.contains(where: { $0.id == used })
        else {
            throw .unreadable(
                "the key file requires cluster, version and use lines, and 1 to \(Self.limit) keys"
            )
        }
        self = KeyRing(clusterID: cluster, version: version, entries: entries, used: used)
    }

    private static func entry(_ line: [Substring]) throws(KeyRingError) -> Entry {
        guard let id = UInt8(line[1]), id > 0,
            let key = ifValid({ try SecretKey(base64: String(line[2])) })
        else {
            throw .unreadable(
                "a key line requires a number from 1 to 255 and a key of 44 characters"
            )
        }
        let added = Instant(unixMilliseconds: line.count > 3 ? Int64(line[3]) ?? 0 : 0)
        let author = line.count > 4 ? String(line[4]) : ""
        return Entry(id: KeyID(id), key: key, addedAt: added, author: author)
    }
}
