// The backup file format: a version line, one line of JSON per page, and a checksum.
//
// A page is the data from one response of the master's backup endpoint.

internal import API
internal import Fields
internal import Platform
internal import Vocabulary

private enum BackupFile {
    static let title = "rota-backup "
    static let firstLine = Array("\(title)1\n".utf8)
    /// The maximum line length in bytes, which exceeds any page that a master returns.
    static let lineLimit = 8 << 20
    /// A page above this many bytes may hold a single item that is too large for some stores.
    static let usualLineLimit = 512 << 10
}

/// A 64-bit FNV-1a hash of all lines but the last, which detects corruption but not forgery.
///
/// - SeeAlso: <http://www.isthe.com/chongo/tech/comp/fnv/>
private struct Checksum {
    private var sum: UInt64 = 0xCBF2_9CE4_8422_2325

    var lastLine: [UInt8] { Array("end \(String(sum, radix: 16))\n".utf8) }

    mutating func add(_ bytes: [UInt8]) {
        for byte in bytes { sum = (sum ^ UInt64(byte)) &* 0x100_0000_01B3 }
    }
}

/// Writes a backup; an existing file at the path is not replaced until ``finish()``.
///
/// The path `-` is standard output. A stream that ends early lacks the checksum, so it is never
/// taken for a backup.
struct BackupWriter {
    /// The file being written; `nil` for standard output.
    private let draft: DraftFile?
    private var checksum = Checksum()

    init(path: String) throws(Failure) {
        draft = path == "-" ? nil : try Self.writing { try DraftFile(for: path) }
        try write(BackupFile.firstLine)
    }

    mutating func add(_ page: Value) throws(Failure) {
        try write(Wire.bytes(page) + [0x0A])
    }

    mutating func finish() throws(Failure) {
        try write(checksum.lastLine)
        try Self.writing { try draft?.publish() }
    }

    private mutating func write(_ line: [UInt8]) throws(Failure) {
        checksum.add(line)
        if let draft { return try Self.writing { try draft.append(line) } }
        let next = "check the program or the disk that receives it, and discard what it got"
        try Failure.wrapping(as: "The backup cannot be written", next: next) {
            try Terminal.deliver(line)
        }
    }

    private static func writing<Result>(_ work: () throws -> Result) throws(Failure) -> Result {
        let next = "choose a file in a writable directory with enough free space, or - for a pipe"
        return try Failure.wrapping(as: "The backup cannot be written", next: next, work)
    }
}

/// Reads a verified backup, keeping one page in memory at a time, or all of standard input (`-`).
struct BackupReader {
    /// The first page, with the backup's id and creation time.
    private(set) var head = Encoded<BackupHead>(reading: .null)
    private(set) var summary = BackupSummary()
    /// The file offsets of the pages after the first, in restore order.
    ///
    /// Pages with jobs come late, because restored jobs start at once; only timers follow them.
    private(set) var offsets: [Int] = []
    /// The offsets of the pages that may be too large for a store.
    private(set) var largeOffsets: [Int] = []
    private let path: String
    private let file: LineFile

    /// Reads the whole file once to verify it.
    ///
    /// - Throws: If the file is not a backup, is from a newer release, or is truncated or corrupt.
    init(path: String) throws(Failure) {
        self.path = path == "-" ? "Standard input" : path.sanitized
        file = path == "-" ? LineFile() : try Self.reading { try LineFile(path: path) }
        try checkVersion()
        try checkPages()
    }

    /// The page at one of ``offsets``.
    func page(at offset: Int) throws(Failure) -> Encoded<BackupContents> {
        file.offset = offset
        guard let page = Wire.value(try line()) else {
            throw damaged("The file changed while it was being read.")
        }
        return Encoded(reading: page)
    }

    private func checkVersion() throws(Failure) {
        let first = try line()
        guard first != BackupFile.firstLine else { return }
        let text = String(decoding: first.prefix(40).dropLast(), as: UTF8.self)
        let version = Int(text.dropFirst(BackupFile.title.count))
        guard text.hasPrefix(BackupFile.title), let version else {
            throw Failure(
                "\(path) is not a cluster backup",
                why: """
                    Backups are created by rota cluster backup. If the file is compressed, unpack \
                    it.
                    """,
                next: "rota apply -f FILE, if it holds manifests"
            )
        }
        throw Failure(
            "\(path) is a backup of version \(version), which release \(rotaVersion) cannot read",
            next: "update rota and the cluster first"
        )
    }

    /// Verifies the checksum, and fills in `head`, `summary` and the offsets of the pages.
    private mutating func checkPages() throws(Failure) {
        var checksum = Checksum()
        checksum.add(BackupFile.firstLine)
        var jobs: [Int] = []
        var timers: [Int] = []
        while true {
            let (offset, line) = (file.offset, try line())
            guard line.last == 0x0A else {
                throw damaged("It is truncated after \(file.offset) bytes.")
            }
            guard let tree = Wire.value(line) else {
                // Only the last line, which holds the checksum, is not JSON.
                guard line == checksum.lastLine, try self.line().isEmpty else {
                    throw damaged("Its checksum does not match its contents.")
                }
                offsets += jobs + timers
                return
            }
            checksum.add(line)
            let page = BackupPage(lenient: tree)
            summary.add(page)
            let contents = page.contents
            let hasObjectsOrLedger = contents.objects != nil || contents.ledger != nil
            if line.count > BackupFile.usualLineLimit, hasObjectsOrLedger {
                largeOffsets.append(offset)
            }
            if head.value == .null {
                head = Encoded(reading: tree)
            } else if contents.objects != nil {
                jobs.append(offset)
            } else if contents.timers != nil {
                timers.append(offset)
            } else {
                offsets.append(offset)
            }
        }
    }

    private func line() throws(Failure) -> [UInt8] {
        try Self.reading { try file.next(limit: BackupFile.lineLimit) }
    }

    private func damaged(_ why: String) -> Failure {
        Failure(
            "\(path) is damaged",
            why: why,
            next: "restore from another copy of the file, or from an older backup"
        )
    }

    private static func reading<Result>(_ work: () throws -> Result) throws(Failure) -> Result {
        let next = "use a file created by rota cluster backup"
        return try Failure.wrapping(as: "The backup cannot be read", next: next, work)
    }
}
