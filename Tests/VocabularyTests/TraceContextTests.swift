import Testing
import Vocabulary

@Suite struct `A traceparent` {
    private static let ids = "0b8aa5a2d2c872e8321cf37308d69df2-001581bf3cb55c13"

    // The form is VERSION-TRACE-PARENT-FLAGS, and only a later version may append fields. The
    // result always has version 00 and the flag 01 (sampled).
    @Test(arguments: ["00-\(ids)-01", "00-\(ids)-00", "cc-\(ids)-01-whatever comes"])
    func `keeps its ids with their zeros`(_ text: String) {
        #expect(TraceContext(traceparent: text)?.traceparent == "00-\(Self.ids)-01")
    }

    @Test(arguments: [
        // In order: no text, the forbidden version, an extra field in version 00, flags that are
        // too long, capitals, a sign, and a trace id and a parent id of only zeros.
        "", "ff-\(ids)-01", "00-\(ids)-01-x", "cc-\(ids)-01x", "00-\(ids.uppercased())-01",
        "00-+\(ids.dropFirst())-01", "00-\(Digest.zero)-001581bf3cb55c13-01",
        "00-\(ids.prefix(32))-0000000000000000-01",
    ])
    func `is ignored where the standard says so`(_ text: String) {
        #expect(TraceContext(traceparent: text) == nil)
    }
}
