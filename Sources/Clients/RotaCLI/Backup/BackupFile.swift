// The file of a backup: its version, a line of JSON for each page, and a checksum.

internal import API
internal import Fields
internal import Platform
internal import Vocabulary

/// What writer and reader agree on.
private enum BackupFile {
    static let title = "rota-backup "
    static let firstLine = Array("\(title)1\n".utf8)
    /// Longer than any page that a master answers.
    static let lineLimit = 8 << 20
    /// A longer page of the list or the ledger is there for one large object or entry.
    static let usualLineLimit = 512 << 10
}

/// FNV-1a of 64 bits over all lines but the last; it shows damage, not forgery.
///
/// - SeeAlso: <http://www.isthe.com/chongo/tech/comp/fnv/>
private struct Checksum {
    private var sum: UInt64 = 0xCBF2_9CE4_8422_2325

    var lastLine: [UInt8] { Array("end \(String(sum, radix: 16))\n".utf8) }

    mutating func add(_ bytes: [UInt8]) {
        for byte in bytes { sum = (sum ^ UInt64(byte)) &* 0x100_0000_01B3 }
    }
}

/// Writes a backup; whatever is at its path stays until ``finish()``.
struct BackupWriter {
    private let draft: DraftFile
    private var checksum = Checksum()

    init(path: String) throws(Failure) {
        do throws(SystemError) { draft = try DraftFile(for: path) } catch {
            throw Self.failure(error)
        }
        try write(BackupFile.firstLine)
    }

    mutating func add(_ page: Value) throws(Failure) {
        try write(Wire.bytes(page) + [0x0A])
    }

    mutating func finish() throws(Failure) {
        try write(checksum.lastLine)
        do throws(SystemError) { try draft.publish() } catch { throw Self.failure(error) }
    }

    private mutating func write(_ line: [UInt8]) throws(Failure) {
        checksum.add(line)
        do throws(SystemError) { try draft.append(line) } catch { throw Self.failure(error) }
    }

    private static func failure(_ error: SystemError) -> Failure {
        Failure(
            .failed,
            "The backup cannot be written",
            why: "\(error)".plain,
            next: "name a file in a folder that you may write to, and that has room"
        )
    }
}

/// Reads a backup that is known to be whole; it holds one page at a time.
struct BackupReader {
    /// The first page, which names the backup.
    private(set) var head = Written<BackupHead>(reading: .null)
    /// What all pages hold.
    private(set) var summary = BackupSummary()
    /// Where the other pages begin, in the order of a restore.
    ///
    /// The list comes late, since a job starts as soon as it is there; only its timers follow.
    private(set) var offsets: [Int] = []
    /// Where those of them begin that a store may refuse for their size.
    private(set) var largeOffsets: [Int] = []
    private let path: String
    private let file: LineFile

    /// Reads the whole file once.
    ///
    /// - Throws: That it is no backup, of a newer release, cut or damaged.
    init(path: String) throws(Failure) {
        self.path = path.plain
        do throws(SystemError) { file = try LineFile(path: path) } catch {
            throw Self.failure(error)
        }
        try checkVersion()
        try checkPages()
    }

    /// The page at one of ``offsets``.
    func page(at offset: Int) throws(Failure) -> Written<BackupContents> {
        file.offset = offset
        guard let page = Wire.value(try line()) else {
            throw damaged("It changed while it was read.")
        }
        return Written(reading: page)
    }

    private func checkVersion() throws(Failure) {
        let first = try line()
        guard first != BackupFile.firstLine else { return }
        let text = String(decoding: first.prefix(40).dropLast(), as: UTF8.self)
        let version = Int(text.dropFirst(BackupFile.title.count))
        guard text.hasPrefix(BackupFile.title), let version else {
            throw Failure(
                .failed,
                "\(path) is no backup of a cluster",
                why: "A backup is made by rota cluster backup; unpack it if it was compressed.",
                next: "rota apply -f FILE, if it holds manifests"
            )
        }
        throw Failure(
            .failed,
            "\(path) is a backup of version \(version), which release \(rotaVersion) cannot read",
            next: "update rota and the cluster first"
        )
    }

    private mutating func checkPages() throws(Failure) {
        var checksum = Checksum()
        checksum.add(BackupFile.firstLine)
        var list: [Int] = []
        var timers: [Int] = []
        while true {
            let (offset, line) = (file.offset, try line())
            guard line.last == 0x0A else { throw damaged("It is cut after \(file.offset) bytes.") }
            guard let tree = Wire.value(line) else {
                guard line == checksum.lastLine, try self.line().isEmpty else {
                    throw damaged("Its checksum does not match what it holds.")
                }
                return offsets += list + timers
            }
            checksum.add(line)
            let page = BackupPage(lenient: tree)
            summary.add(page)
            let contents = page.contents
            if line.count > BackupFile.usualLineLimit, contents.objects ?? contents.ledger != nil {
                largeOffsets.append(offset)
            }
            if head.value == .null {
                head = Written(reading: tree)
            } else if contents.objects != nil {
                list.append(offset)
            } else if contents.timers != nil {
                timers.append(offset)
            } else {
                offsets.append(offset)
            }
        }
    }

    private func line() throws(Failure) -> [UInt8] {
        do throws(SystemError) { return try file.next(limit: BackupFile.lineLimit) } catch {
            throw Self.failure(error)
        }
    }

    private func damaged(_ why: String) -> Failure {
        Failure(
            .failed,
            "\(path) is damaged",
            why: why,
            next: "another copy of it, or an older backup"
        )
    }

    private static func failure(_ error: SystemError) -> Failure {
        Failure(
            .failed,
            "The backup cannot be read",
            why: "\(error)".plain,
            next: "name a file that rota cluster backup has written"
        )
    }
}
