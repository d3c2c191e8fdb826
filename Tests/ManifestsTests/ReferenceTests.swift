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
    func `has an up-to-date page for each kind`(subject: Manifest.Subject) throws {
        try expectFresh(ReferencePage.text(of: subject), named: "\(subject.kindName).md")
    }

    @Test func `has an up-to-date page of manifests and copy of their schema`() throws {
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
    func `has a valid example of each kind`(subject: Manifest.Subject) throws {
        let example = try manifest(subject.example)
        #expect(example["kind"] == .string(subject.kindName))
        try subject.check(try #require(example["spec"]))
    }

    @Test(arguments: TaskKind.allCases)
    func `has a valid example of each task`(kind: TaskKind) throws {
        let spec = try #require(manifest(kind.example)["spec"])
        #expect(try JobSpec(checking: spec, zones: zones).task.kind == kind)
    }

    /// Some fields depend on others, so each example is tried in many valid specs until one passes.
    @Test(.tags(.randomized), arguments: Manifest.Subject.allCases)
    func `has an example of each field that is valid in its place`(subject: Manifest.Subject) {
        // `taken` has the paths whose example has passed, and `refusals` the errors of the others.
        var taken: Set<String> = []
        var refusals: [String: String] = [:]
        let count = subject == .object(.job) ? 9_000 : 600
        for (_, spec) in SpecGenerator.values(of: subject.spec, count: count)
        where (try? subject.check(spec)) != nil {
            for (path, tried) in subject.spec.examples(in: spec) where !taken.contains(path) {
                do throws(Problem) {
                    try subject.check(tried)
                    taken.insert(path)
                    refusals[path] = nil
                } catch {
                    refusals[path] = error.errors.map(\.detail).joined(separator: "; ")
                }
            }
        }
        #expect(!taken.isEmpty)
        #expect(refusals == [:])
    }
}

extension Shape {
    /// For each field that `value` has at any depth: `value` with that field's example instead.
    fileprivate func examples(in value: Value) -> [(path: String, value: Value)] {
        let entry = Shape.oneOf(entries)
        // Of a list, only the first item is varied.
        if let items = value.array, let first = items.first {
            return entry.examples(in: first).map { ($0, .array([$1] + items.dropFirst())) }
        }
        let fields = fields
        return (value.object ?? [:]).flatMap { name, member in
            // A member that is no field is an entry of a map, and appears as `*` in the path.
            let field = fields.first { $0.name == name }
            var found = (field?.shape ?? entry).examples(in: member)
            if let example = field?.example { found.append(("", example)) }
            // Prefix each path with this member, and put the varied member back into `value`.
            return found.map { ("/\(field?.name ?? "*")\($0)", value.with([name: $1])) }
        }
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
