import Documents
import Fields
import Manifests
import Testing
import Vocabulary

@Suite struct `A job's predecessor` {
    private func after(_ yaml: String) throws -> [String] {
        let text = Array("{shell: date, after: \(yaml)}".utf8)
        let spec = try #require(YAML.parse(text, texts: .ofManifests).first)
        return try JobSpec(checking: spec).flow.after.keys.sorted()
    }

    @Test func `may have a name that looks like a number or a flag`() throws {
        #expect(try after("2024") == ["2024"])
        #expect(try after("true") == ["true"])
        #expect(try after("[2024, 1.50, load]") == ["1.50", "2024", "load"])
    }

    /// In a list `1.50` is kept as text; alone it is parsed as a number, which loses its digits.
    @Test(arguments: ["-1", "1.50"]) func `cannot be a negative or decimal number`(number: String) {
        #expect(throws: Problem.self) { try after(number) }
    }
}
