// Any bytes as JSON, and what was read through both writers.

internal import Documents
import Manifests
internal import Vocabulary

func fuzzJSON(_ bytes: [UInt8]) {
    let value: Value
    do throws(DocumentError) {
        value = try JSON.parse(bytes)
    } catch {
        let lines = bytes.count { $0 == 0x0A } + 1
        check(error.line <= lines, "line \(error.line) of \(lines)")
        return DocumentChecks.refusal(error, of: bytes)
    }
    check(String(validating: bytes, as: UTF8.self) != nil, "what is not UTF-8 was read")
    check(DocumentChecks.count(value) <= bytes.count, "more values than bytes")
    DocumentChecks.roundTrip(value)
    // Fields of text change what a scalar is, never which values there are.
    let withTexts = try? JSON.parse(bytes, texts: .ofManifests)
    check(withTexts.map(DocumentChecks.count) == DocumentChecks.count(value), "another shape")
    check((try? JSON.parse(bytes + Array(" 1".utf8))) == nil, "a second value was passed over")
}
