// The messages from a statement's process to the runner.

internal import Documents
internal import Sealing
internal import Vocabulary

/// One line from ``SQLProcess``: a letter for its kind, and its bytes in base64.
enum SQLReply: Equatable, Sendable {
    case output([UInt8])
    case note(String)
    /// The header or the next row of the table that was asked for.
    case row([String])
    /// A list of ``OutboxRow``s, for whose results the process waits.
    case outbox(Value)
    /// The last reply.
    case ended(SQLEnd)

    private enum Kind: Unicode.Scalar {
        case output = "o"
        case note = "n"
        case row = "r"
        case outbox = "x"
        case succeeded = "s"
        case noRows = "0"
        case failed = "f"
    }

    /// Terminates each cell of a row; this byte never occurs in UTF-8.
    private static let cellEnd: UInt8 = 0xFF

    /// Decodes a ``line``; `nil` for anything else, which a driver may have written.
    init?(line: [UInt8]) {
        guard let kind = line.first.flatMap({ Kind(rawValue: Unicode.Scalar($0)) }),
            let bytes = Base64.bytes(String(decoding: line.dropFirst(), as: UTF8.self))
        else { return nil }
        switch kind {
        case .output: self = .output(bytes)
        case .note: self = .note(String(decoding: bytes, as: UTF8.self))
        case .row:
            let cells = bytes.split(separator: Self.cellEnd, omittingEmptySubsequences: false)
            self = .row(cells.dropLast().map { String(decoding: $0, as: UTF8.self) })
        case .outbox:
            guard let rows = JSON.parseIfValid(bytes, limit: bytes.count) else { return nil }
            self = .outbox(rows)
        case .succeeded: self = .ended(.succeeded)
        case .noRows: self = .ended(.noRows)
        case .failed: self = .ended(.failed(String(decoding: bytes, as: UTF8.self)))
        }
    }

    /// The encoded reply, without a newline.
    var line: [UInt8] {
        switch self {
        case .output(let bytes): Self.line(.output, bytes)
        case .note(let text): Self.line(.note, Array(text.utf8))
        case .row(let cells): Self.line(.row, cells.flatMap { Array($0.utf8) + [Self.cellEnd] })
        case .outbox(let rows): Self.line(.outbox, JSON.bytes(rows))
        case .ended(.succeeded): Self.line(.succeeded, [])
        case .ended(.noRows): Self.line(.noRows, [])
        case .ended(.failed(let why)): Self.line(.failed, Array(why.utf8))
        }
    }

    private static func line(_ kind: Kind, _ bytes: [UInt8]) -> [UInt8] {
        [UInt8(ascii: kind.rawValue)] + Base64.text(bytes).utf8
    }
}

/// The outcome of a statement, as its process reports it.
enum SQLEnd: Equatable, Sendable {
    case succeeded
    /// The statement returned and changed no rows, which its job treats as nothing to do.
    case noRows
    case failed(String)
}
