internal import ODBC

/// Formats rows as tab-separated log lines, escaping tabs, line ends and backslashes in values.
///
/// As in PostgreSQL's `COPY`: `\t`, `\n`, `\r`, `\\`, and `\N` for NULL; bytes are `\x` with
/// hexadecimal digits. A truncated value ends in `…`.
enum RowText {
    static func line(_ columns: [Column]) -> [UInt8] {
        line(columns.map { Cell.text($0.name, isTruncated: false) })
    }

    static func line(_ cells: [Cell]) -> [UInt8] {
        Array(cells.map(text(of:)).joined(separator: [0x09])) + [0x0A]
    }

    private static func text(of cell: Cell) -> [UInt8] {
        switch cell {
        case .null: return Array(#"\N"#.utf8)
        case .text(let text, let isCut): return escaped(text) + (isCut ? Array("…".utf8) : [])
        case .bytes(let bytes, let isCut):
            return Array(#"\x"#.utf8) + digits(of: bytes) + (isCut ? Array("…".utf8) : [])
        }
    }

    /// Encodes `bytes` in hexadecimal.
    static func digits(of bytes: [UInt8]) -> [UInt8] {
        let digits = Array("0123456789abcdef".utf8)
        return bytes.flatMap { [digits[Int($0 >> 4)], digits[Int($0 & 15)]] }
    }

    static func escaped(_ text: String) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(text.utf8.count)
        for byte in text.utf8 {
            switch byte {
            case 0x09: bytes += Array(#"\t"#.utf8)
            case 0x0A: bytes += Array(#"\n"#.utf8)
            case 0x0D: bytes += Array(#"\r"#.utf8)
            case 0x5C: bytes += Array(#"\\"#.utf8)
            default: bytes.append(byte)
            }
        }
        return bytes
    }
}
