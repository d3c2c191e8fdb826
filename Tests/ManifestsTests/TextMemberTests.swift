import Documents
import Manifests
import Testing
import Vocabulary

/// Values that look like numbers or flags, where a manifest has text.
@Suite struct `String fields` {
    private static let written = [
        "2.0", "12e4", "+4930123456", "False", "0x1F", "-0", "1.10", "7e10", "0644", ".inf",
        "123456789012345678901234567890", "true", "8080",
    ]

    private func environment(_ text: String) throws -> Value? {
        try YAML.parse(Array(text.utf8), texts: .ofManifests).first?["spec"]?["environment"]?["A"]
    }

    @Test(arguments: written)
    func `keep their literal text in YAML`(text: String) throws {
        #expect(try environment("spec: {environment: {A: \(text)}}") == .string(text))
        #expect(try environment("spec: {environment: {A: '\(text)'}}") == .string(text))
    }

    @Test(arguments: ["2.0", "12e4", "true", "-0", "1.10", "123456789012345678901234567890"])
    func `keep their literal text in JSON`(text: String) throws {
        let json = Array(#"{"headers":{"A":\#(text)},"labels":[\#(text)]}"#.utf8)
        let read = try JSON.parse(json, texts: .ofManifests)
        #expect(read == ["headers": ["A": .string(text)], "labels": [.string(text)]])
    }

    @Test func `do not apply in the spec of a Pod`() throws {
        let text = "spec: {pod: {labels: {a: 1}, spec: {name: 1}}}"
        let pod = try YAML.parse(Array(text.utf8), texts: .ofManifests).first?["spec"]?["pod"]
        // Rota's own `labels` become text; the Kubernetes `spec` keeps its number.
        #expect(pod == ["labels": ["a": "1"], "spec": ["name": 1]])
    }

    @Test func `are distinguished from others by their position`() throws {
        let text = """
            name: 2024
            retries: 3
            where: {nodes: [1, 2], tags: {rack: 07, size: 1.0}}
            sql: {parameters: [1.50, null, ~, true], row_limit: 10, once: true}
            shell: {argv: [/bin/x, 1.0], environment: {name: 1.0, N: }, success: [0, 2]}
            """
        let read = try YAML.parse(Array(text.utf8), texts: .ofManifests)
        #expect(
            read == [
                [
                    "name": "2024", "retries": 3,
                    "where": ["nodes": ["1", "2"], "tags": ["rack": "07", "size": "1.0"]],
                    "sql": [
                        "parameters": ["1.50", .null, .null, "true"], "row_limit": 10, "once": true,
                    ],
                    "shell": [
                        "argv": ["/bin/x", "1.0"], "environment": ["name": "1.0", "N": .null],
                        "success": [0, 2],
                    ],
                ]
            ]
        )
        // What is written comes back.
        let again = try YAML.parse(Array(YAML.text(read[0]).utf8), texts: .ofManifests)
        #expect(again == read)
    }
}
