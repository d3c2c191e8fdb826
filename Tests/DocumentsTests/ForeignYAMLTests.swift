import Documents
import Testing
import Vocabulary

@Suite struct `YAML that was written for other programs` {
    private func read(_ text: String) throws -> [Value] {
        try YAML.parse(foreign: Array(text.utf8), limit: 1 << 20)
    }

    @Test func `merges with << so that own keys win, then the earlier mapping`() throws {
        // Of the two own keys `z`, the last one wins.
        let text = "- &a {x: 1, y: 1, z: 1}\n- &b {y: 2, w: 2}\n- {x: 0, <<: [*a, *b], z: 9, z: 0}"
        #expect(try read(text)[0].array?.last == ["x": 0, "y": 1, "z": 0, "w": 2])
    }

    @Test func `accepts the !!str tag, and refuses other tags`() throws {
        #expect(try read("[!!str 1, !!str null, 1]") == [["1", "null", 1]])
        #expect(throws: DocumentError.self) { try read("!!binary AA==") }
    }

    @Test(arguments: [
        ("[]", "[*a, *a]", "values"), (String(repeating: "x", count: 999), "[*a, *a]", "bytes"),
        ("x", "[*a]", "deep"),
    ])
    func `is limited in size after alias expansion`(first: String, step: String, words: String) {
        // Each of the 70 lines redefines the anchor as twice the last one, or as one level deeper.
        let text = "- &a \(first)\n" + String(repeating: "- &a \(step)\n", count: 70)
        let error = #expect(throws: DocumentError.self) { try read(text) }
        #expect(error?.description.contains(words) == true)
    }

    @Test(arguments: ["&a [*a]", "&a 1\n---\n*a"])
    func `has no alias of itself, or of another document`(text: String) {
        #expect(throws: DocumentError.self) { try read(text) }
    }
}
