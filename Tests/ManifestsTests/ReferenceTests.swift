// Keeps docs/reference as the tables of fields have it.

import Documents
import Fields
import Manifests
import TestSupport
import Testing
import Vocabulary

@Suite struct `The reference` {
    private func expectFresh(_ text: String, named name: String) throws {
        try expectGolden(text, named: "../../../docs/reference/\(name)")
    }

    private func manifest(_ yaml: String) throws -> Value {
        try #require(YAML.parse(Array(yaml.utf8), texts: .ofManifests).first)
    }

    @Test(arguments: Manifest.Subject.allCases)
    func `has a fresh page of each kind`(subject: Manifest.Subject) throws {
        try expectFresh(ReferencePage.text(of: subject), named: "\(subject.word).md")
    }

    @Test func `has a fresh page of manifests, and a fresh copy of their schema`() throws {
        try expectFresh(ReferencePage.ofManifests, named: "manifest.md")
        let schema = String(decoding: JSON.bytes(Manifest.schema, pretty: true), as: UTF8.self)
        try expectFresh(schema + "\n", named: "manifest.schema.json")
    }

    @Test(arguments: Manifest.Subject.allCases)
    func `has a row for every field at every depth`(subject: Manifest.Subject) {
        let lines = ReferencePage.text(of: subject).split(separator: "\n")
        for field in subject.spec.allFields {
            let hasRow = lines.contains {
                $0.hasPrefix("| `\(field.name)` |") && $0.contains(field.help)
            }
            #expect(hasRow, "\(field.name)")
        }
    }

    @Test(arguments: Manifest.Subject.allCases)
    func `has an example of each kind that Rota takes`(subject: Manifest.Subject) throws {
        let example = try manifest(subject.example)
        #expect(example["kind"] == .string(subject.word))
        try subject.check(try #require(example["spec"]))
    }

    @Test(arguments: TaskKind.allCases)
    func `has an example of each task that Rota takes`(kind: TaskKind) throws {
        let spec = try #require(manifest(kind.example)["spec"])
        #expect(try JobSpec(checking: spec, zones: zones).task.kind == kind)
    }
}

extension Manifest.Subject {
    /// Reads a spec as the cluster does.
    func check(_ spec: Value) throws(Problem) {
        switch self {
        case .tenant: _ = try TenantSpec(spec, zones: zones)
        case .object(let kind): _ = try kind.checked(spec, zones: zones, at: "#/spec")
        }
    }
}
