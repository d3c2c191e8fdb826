// The binary encoding of why a run ended, as a reason code with values; the message text is stored
// separately, where older releases read it.

internal import Vocabulary

private enum ValueTag: UInt64 { case null, bool, integer, number, string, array, object }

extension ByteWriter {
    /// Writes the ending without its text: why it is unconfirmed, if so, and its code and values.
    mutating func put(factsOf ending: RunEnding) {
        put(ending.details) { writer, facts in
            writer.put(facts.unconfirmedEnd?.rawValue ?? "")
            writer.put(facts.reason.code)
            // A relayed reason only wraps free text, which is stored already and can be long.
            let isRelayed = facts.reason.code == Reasons.general.relayed.code
            writer.put(named: isRelayed ? [:] : facts.reason.values) { $0.put(tagged: $1) }
        }
    }

    private mutating func put(tagged value: Value) {
        switch value {
        case .null: put(ValueTag.null.rawValue)
        case .bool(let flag): put(.bool) { $0.put(flag) }
        case .integer(let number): put(.integer) { $0.put(number) }
        case .number(let number): put(.number) { $0.put(number.bitPattern) }
        case .string(let text), .verbatim(let text): put(.string) { $0.put(text) }
        case .array(let items): put(.array) { $0.put(each: items) { $0.put(tagged: $1) } }
        case .object(let members): put(.object) { $0.put(named: members) { $0.put(tagged: $1) } }
        }
    }

    private mutating func put(_ tag: ValueTag, content: (inout Self) -> Void) {
        put(tag.rawValue)
        content(&self)
    }
}

extension ByteReader {
    /// A nesting depth that exceeds any reason with its notes, but cannot overflow the stack.
    private static let nestingLimit = 32

    /// Reads the reason code and values of the ending whose text is `sentence`.
    mutating func ending(withText sentence: String) throws(UnreadableValue) -> RunEnding {
        guard try flag() else { return RunEnding(legacyText: sentence) }
        let rawValue = try text()
        // An unknown value from a later release still means that the end is unconfirmed.
        let unconfirmedEnd =
            rawValue.isEmpty ? nil : UnconfirmedEnd(rawValue: rawValue) ?? .nodeSilent
        let reason = Reason(code: try text(), values: try members(depth: 0), text: sentence)
        let isRelayed = reason.code == Reasons.general.relayed.code
        return RunEnding(isRelayed ? .relaying(sentence) : reason, unconfirmedEnd: unconfirmedEnd)
    }

    private mutating func members(depth: Int) throws(UnreadableValue) -> [String: Value] {
        try named { try $0.taggedValue(depth: depth + 1) }
    }

    private mutating func taggedValue(depth: Int) throws(UnreadableValue) -> Value {
        guard depth < Self.nestingLimit, let tag = ValueTag(rawValue: try unsigned()) else {
            throw UnreadableValue()
        }
        switch tag {
        case .null: return .null
        case .bool: return .bool(try flag())
        case .integer: return .integer(try number())
        case .number: return .number(Double(bitPattern: try unsigned()))
        case .string: return .string(try text())
        case .object: return .object(try members(depth: depth))
        case .array: return .array(try list { try $0.taggedValue(depth: depth + 1) })
        }
    }
}
