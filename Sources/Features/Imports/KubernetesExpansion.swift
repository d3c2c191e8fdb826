internal import Vocabulary

/// Expands `$(NAME)` for one container in a single pass, without rescanning substituted text.
///
/// An undefined reference is left as it is, and `$$` is one dollar sign.
///
/// - SeeAlso: Kubernetes API reference, core/v1 Container, `args` and `env`.
struct KubernetesExpansion {
    /// The limit on all substituted bytes; values that double each other would exhaust memory.
    private static let byteLimit = 1 << 20
    private static let dollar = UInt8(ascii: "$")

    /// The container's variables that are defined so far.
    var environment: [String: String] = [:]
    private var filledBytes = 0

    /// The error if expansion exceeded the limit and its results must not be used, or else `nil`.
    var refusal: String? {
        guard filledBytes > Self.byteLimit else { return nil }
        return "the expanded variables exceed \(Self.byteLimit) bytes; put them into a file"
    }

    /// Returns `value` with its references expanded; check ``refusal`` before using the result.
    mutating func text(of value: Value?) -> String {
        var rest = Array((value?.scalar ?? "").utf8)[...]
        // A `$(` after the last `)` is never closed, and so is ordinary text.
        let lastClosing = rest.lastIndex(of: UInt8(ascii: ")")) ?? 0
        var filled: [UInt8] = []
        while refusal == nil, let byte = rest.popFirst() {
            if byte == Self.dollar, rest.first == UInt8(ascii: "("), rest.startIndex < lastClosing {
                let name = rest.dropFirst().prefix { $0 != UInt8(ascii: ")") }
                let known = environment[String(decoding: name, as: UTF8.self)]
                filledBytes += known?.utf8.count ?? 0
                filled += known.map { Array($0.utf8) } ?? [byte] + rest[...name.endIndex]
                rest = rest[name.endIndex...].dropFirst()
            } else {
                filled.append(byte)
                if byte == Self.dollar, rest.first == Self.dollar { rest.removeFirst() }
            }
        }
        return String(decoding: filled, as: UTF8.self)
    }
}
