// What every document that was read must keep, and every refusal of one.

internal import Documents
import Manifests
internal import Vocabulary

enum DocumentChecks {
    /// Writes `value` as JSON and as YAML, and reads both back.
    static func roundTrip(_ value: Value) {
        let bytes = JSON.bytes(value)
        guard let again = try? JSON.parse(bytes) else {
            return check(false, "JSON is not read back: \(value)")
        }
        check(isSame(again, value), "JSON is read back as \(again): \(value)")
        check(JSON.bytes(again) == bytes, "JSON is written otherwise the second time: \(value)")
        let pretty = try? JSON.parse(JSON.bytes(value, pretty: true))
        check(pretty == again, "pretty JSON says something else: \(value)")
        let text = YAML.text(value, keyOrder: .ofManifests)
        check((try? YAML.parse(Array(text.utf8))) == [value], "YAML is not read back: \(text)")
    }

    /// A refusal is short, can be printed, and points into the text.
    static func refusal(_ error: DocumentError, of bytes: [UInt8]) {
        check(!error.message.isEmpty, "a refusal without words: \(error.kind)")
        check(error.message.utf8.count < 800, "a long refusal: \(error)")
        check(
            error.message == error.message.sanitized,
            "a refusal with control characters: \(error)"
        )
        // libyaml puts the end of a text on a line of its own.
        check((0...bytes.count + 2).contains(error.line), "a line beyond the end: \(error)")
        check((0...bytes.count + 1).contains(error.column), "a column beyond the end: \(error)")
    }

    /// How many values `value` is made of.
    static func count(_ value: Value) -> Int {
        (value.array ?? Array((value.object ?? [:]).values)).reduce(1) { $0 + count($1) }
    }

    /// Equal, but that JSON writes a whole number without its fraction.
    private static func isSame(_ read: Value, _ written: Value) -> Bool {
        if case .integer(let whole) = read, case .number(let number) = written {
            return Double(whole) == number
        }
        if let items = read.array, let others = written.array {
            return items.elementsEqual(others, by: isSame)
        }
        if let fields = read.object, let others = written.object {
            return fields.count == others.count
                && fields.allSatisfy { name, field in others[name].map { isSame(field, $0) } == true
                }
        }
        return read == written
    }
}
