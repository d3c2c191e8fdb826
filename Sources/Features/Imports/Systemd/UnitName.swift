/// The name of a systemd unit, such as `dump@shop.timer`.
///
/// - SeeAlso: systemd.unit(5).
struct UnitName {
    /// The specifier values of the system manager, regardless of the service's user.
    private static let systemSpecifiers: [Unicode.Scalar: String] = [
        "t": "/run", "S": "/var/lib", "C": "/var/cache", "L": "/var/log", "E": "/etc", "T": "/tmp",
        "V": "/var/tmp", "h": "/root", "u": "root", "U": "0", "g": "root", "G": "0",
    ]

    let text: String
    /// Whether the unit belongs to a per-user service manager.
    var isUserUnit = false

    /// The name without its type, such as `dump@shop`.
    var base: String { String(text[..<(text.lastIndex(of: ".") ?? text.endIndex)]) }
    var isTemplate: Bool { base.hasSuffix("@") }
    var instance: String { String(base.dropFirst(prefix.count + 1)) }
    /// The file names to look for: the unit's own, then its template's.
    var fileNames: [String] { instance.isEmpty ? [text] : [text, "\(prefix)@.\(type)"] }
    var type: String { String(text.dropFirst(base.count + 1)) }
    private var prefix: String { String(base.prefix { $0 != "@" }) }

    /// The names whose drop-ins apply to this unit, most specific first: `a-b.timer`, `a-.timer`.
    var dropInNames: [String] {
        let prefix = prefix
        let dashes = prefix.indices.reversed().filter { prefix[$0] == "-" }
        return fileNames + dashes.map { "\(prefix[...$0]).\(type)" }
    }

    /// `text` with its specifiers filled in.
    func expanding(_ text: String) throws(Untranslatable) -> String {
        var result = ""
        var rest = text.unicodeScalars[...]
        while let scalar = rest.popFirst() {
            if scalar == "%", let letter = rest.popFirst() {
                result += try value(of: letter)
            } else {
                result.unicodeScalars.append(scalar)
            }
            guard result.utf8.count < 1 << 20 else {
                throw Untranslatable("the expanded value is longer than 1 MiB")
            }
        }
        return result
    }

    private func value(of letter: Unicode.Scalar) throws(Untranslatable) -> String {
        let last = String(prefix.split(separator: "-").last ?? "")
        switch letter {
        case "%": return "%"
        case "n": return text
        case "N": return base
        case "p": return prefix
        case "i": return instance
        case "j": return last
        case "P": return try Self.unescaped(prefix)
        case "I": return try Self.unescaped(instance)
        case "J": return try Self.unescaped(last)
        case "f":
            return "/"
                + (try Self.unescaped(instance.isEmpty ? prefix : instance)).trimmingPrefix("/")
        case "a"..."z", "A"..."Z", "0"..."9":
            if !isUserUnit, let value = Self.systemSpecifiers[letter] { return value }
            throw Untranslatable(
                "only systemd can expand %\(letter); write its value, or %% for a percent sign"
            )
        default: return "%\(letter)"
        }
    }

    /// Reverses systemd's escaping of names, in which `-` stands for `/` and `\xNN` for a byte.
    private static func unescaped(_ part: String) throws(Untranslatable) -> String {
        try UnitTokenizer.split(part.replacing("-", with: "/")).map(\.text).joined()
    }
}
