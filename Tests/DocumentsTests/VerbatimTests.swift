import Documents
import Testing
import Vocabulary

@Suite struct `A value that must not change` {
    private func kept(_ text: String) throws -> Value {
        try JSON.parse(Array(text.utf8), verbatim: [["items", "payload"]])
    }

    @Test(arguments: [
        "100.00", "-0", "1E400", "12345678901234567890123", #""\ud83d""#, #"{"z": 1,  "a": [ ]}"#,
    ])
    func `is kept at its path, and only there`(text: String) throws {
        let value = try kept(#"{"payload": 1.50, "items": [{"payload": \#(text) }]}"#)
        let wanted = #"{"items":[{"payload":\#(text)}],"payload":1.5}"#
        #expect(JSON.bytes(value) == Array(wanted.utf8))
        // Its portable form must also be valid for the ordinary parser.
        #expect(JSON.parseIfValid(JSON.bytes(try #require(JSON.portable(text)))) != nil)
    }

    @Test(arguments: [("[\r\n\t1.0, \"a\\n\"\n]", #"[1.0, "a\n"]"#), ("a\nb", "a\nb")])
    func `loses its line breaks for a header only if it is JSON`(text: String, line: String) {
        #expect(JSON.oneLine(text) == line)
    }

    @Test(arguments: ["01", "[1,]", #""\uxyz1""#, #"{"a": 1, "a": 2}"#, "NaN"])
    func `is still checked`(text: String) {
        #expect(throws: DocumentError.self) { try kept(#"{"items": [{"payload": \#(text)}]}"#) }
    }

    @Test(arguments: [
        ("12345678901234567.89", "12345678901234567.89"), ("1e-999", "1e-999"), ("1.50", "1.5"),
        ("+.1234567890123456789", "0.1234567890123456789"),
        ("-12345678901234567891.", "-12345678901234567891.0"),
    ])
    func `keeps its digits from YAML to JSON`(yaml: String, json: String) throws {
        let value = try #require(try YAML.parse(Array("a: \(yaml)".utf8)).first?["a"])
        #expect(JSON.bytes(value) == Array(json.utf8))
        #expect(try JSON.parse(Array(json.utf8)) == value)
    }
}
