/// Divides a MySQL or PostgreSQL dump into statements of tokens, without comments.
struct SQLTokens {
    enum Token: Equatable {
        /// A keyword, a number or a name in backticks, lowercased.
        case word(String)
        /// A string in single or double quotes.
        case text(String)
        case symbol(Unicode.Scalar)

        /// The token interpreted as a table or column name.
        var name: String? {
            switch self {
            case .word(let text), .text(let text): text.lowercased()
            case .symbol: nil
            }
        }
    }

    /// The number of tokens at the start of a statement that suffice to name its table.
    static let headLength = 12
    private static let tokenLimit = 2 << 20
    private static let escapes = Dictionary(
        uniqueKeysWithValues: zip("0bnrtZ".utf8, "\0\u{8}\n\r\t\u{1A}".utf8)
    )

    private var rest: ArraySlice<UInt8>
    /// Whether a backslash is an escape character, which is true only for MySQL.
    private let hasEscapes: Bool

    init(_ text: String) {
        rest = Array(text.utf8)[...]
        let head = String(decoding: rest.prefix(20_000), as: UTF8.self).lowercased()
        // The dump is MySQL's if it has table names in backticks, or no sign of another database.
        let otherDialectMarkers = [
            "postgresql database dump", "type    : postgresql", "standard_conforming", "varchar2",
            "public.xxl_", "\"xxl_job_",
        ]
        hasEscapes =
            head.contains("`xxl_job_") || !otherDialectMarkers.contains { head.contains($0) }
    }

    /// Returns the next statement, if any, cut to its first tokens unless they pass `isWanted`.
    mutating func statement(if isWanted: ([Token]) -> Bool) throws(Untranslatable) -> [Token]? {
        var tokens: [Token] = []
        var isKept = true
        while let token = try next() {
            if token == .symbol(";") { return tokens }
            guard isKept else { continue }
            tokens.append(token)
            if tokens.count == Self.headLength { isKept = isWanted(tokens) }
            guard tokens.count < Self.tokenLimit else {
                throw Untranslatable("an SQL statement in the dump is too long; split it")
            }
        }
        return tokens.isEmpty ? nil : tokens
    }

    /// Consumes the data lines after PostgreSQL's `COPY … FROM stdin;`, which end at a line `\.`.
    mutating func copiedLines() -> [ArraySlice<UInt8>] {
        skip(through: "\n\\.").split { $0 == 0x0A || $0 == 0x0D }
    }

    /// Splits a `COPY` data line into values; `nil` means NULL.
    static func cells(of line: ArraySlice<UInt8>) -> [String?] {
        line.split(separator: 0x09, omittingEmptySubsequences: false).map { cell in
            guard !cell.elementsEqual("\\N".utf8) else { return nil }
            var rest = cell
            var bytes: [UInt8] = []
            while let byte = rest.popFirst() {
                if byte == UInt8(ascii: "\\"), let escaped = rest.popFirst() {
                    bytes.append(escapes[escaped] ?? escaped)
                } else {
                    bytes.append(byte)
                }
            }
            return String(decoding: bytes, as: UTF8.self)
        }
    }

    private mutating func next() throws(Untranslatable) -> Token? {
        while let byte = rest.popFirst() {
            switch Unicode.Scalar(byte) {
            case "\0"..." ": continue
            // A backslash begins a command of psql.
            case "#", "\\": skip(through: "\n")
            case "-" where rest.first == byte: skip(through: "\n")
            case "/" where rest.first == UInt8(ascii: "*"): skip(through: "*/")
            case "'", "\"": return .text(try quoted(by: byte, hasEscapes: hasEscapes))
            case "`": return .word(try quoted(by: byte, hasEscapes: false).lowercased())
            case let symbol where !Self.isWordByte(byte): return .symbol(symbol)
            default:
                let more = rest.prefix(while: Self.isWordByte)
                rest = rest[more.endIndex...]
                return .word(String(decoding: [byte] + more, as: UTF8.self).lowercased())
            }
        }
        return nil
    }

    /// Whether `byte` is non-ASCII, an underscore, a digit or a letter of either case.
    private static func isWordByte(_ byte: UInt8) -> Bool {
        byte > 0x7F || byte == 0x5F || (0x30...0x39) ~= byte || (0x61...0x7A) ~= byte | 0x20
    }

    @discardableResult
    private mutating func skip(through terminator: String) -> ArraySlice<UInt8> {
        let found = rest.firstRange(of: terminator.utf8) ?? rest.endIndex..<rest.endIndex
        let skipped = rest[..<found.lowerBound]
        rest = rest[found.upperBound...]
        return skipped
    }

    private mutating func quoted(by quote: UInt8, hasEscapes: Bool) throws(Untranslatable) -> String
    {
        var bytes: [UInt8] = []
        while let byte = rest.popFirst() {
            if byte == UInt8(ascii: "\\"), hasEscapes, let next = rest.popFirst() {
                // MySQL keeps the backslash before `%` and `_`, the wildcards of LIKE.
                bytes += "%_".utf8.contains(next) ? [byte, next] : [Self.escapes[next] ?? next]
            } else if byte != quote {
                bytes.append(byte)
            } else if rest.first == quote {
                bytes.append(rest.removeFirst())  // A doubled quote stands for one.
            } else {
                return String(decoding: bytes, as: UTF8.self)
            }
        }
        throw Untranslatable("this SQL ends inside a quoted string; create the dump again")
    }
}
