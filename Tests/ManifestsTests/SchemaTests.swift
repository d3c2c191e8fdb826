// Compares the JSON Schema of manifests with the readers that it describes.

import Documents
import Fields
import Manifests
import TestSupport
import Testing
import Vocabulary

@Suite(.tags(.randomized)) struct `The schema of manifests` {
    private let strict = SchemaChecker(Manifest.schema)

    private func described(_ shape: Shape) -> Value {
        JSONSchema(for: .describing, texts: .ofManifests).value(of: shape)
    }

    /// Parses `yaml` as an outside schema checker would, without knowing which fields are text.
    private func read(_ yaml: String) throws -> Value {
        try #require(YAML.parse(Array(yaml.utf8)).first)
    }

    @Test(arguments: Manifest.Subject.allCases)
    func `accepts every generated spec that the reader accepts`(subject: Manifest.Subject) throws {
        let descriptive = SchemaChecker(described(subject.spec))
        let count = subject == .object(.job) ? 4_000 : 600
        var taken = 0
        var refusedByBoth = 0
        for (seed, spec) in SpecGenerator.values(of: subject.spec, count: count) {
            let manifest: Value = ["kind": .string(subject.kindName), "name": "a", "spec": spec]
            // Parse it again as a master would, which reads a number in a text field as text.
            let sent = try JSON.parse(JSON.bytes(manifest), texts: .ofManifests)
            let faults = strict.faults(of: manifest)
            if (try? subject.check(sent["spec"] ?? [:])) != nil {
                taken += 1
                #expect(faults + descriptive.faults(of: spec) == [], "seed \(seed)")
            } else if !faults.isEmpty {
                refusedByBoth += 1
            }
        }
        // The generator has to produce enough valid and enough invalid specs to prove anything.
        #expect(taken > count / 10)
        #expect(refusedByBoth > count / 20)
    }

    @Test(arguments: Manifest.Subject.allCases)
    func `accepts the example and the default of every field`(subject: Manifest.Subject) {
        let writer = JSONSchema(for: .checking, texts: .none)
        for field in subject.spec.allFields {
            let schema = writer.value(of: field)
            for value in schema.items("examples") + [schema["default"]].compactMap(\.self) {
                #expect(SchemaChecker(schema).faults(of: value) == [], "\(field.name)")
            }
        }
    }

    @Test(arguments: [
        // Numbers and booleans as text, nulls for absent fields, a message with a query, the
        // fields of a response, and both forms of a list.
        "{name: 2024, spec: {shell: true, pool: 2.0, labels: [1]}}",
        "{name: a, spec: {shell: {command: x, environment: {A: 1, B: 2.5, C: false}}}}",
        "{kind: null, name: a, spec: {shell: x, http: null, overlap: null, store_loss: null}}",
        "{name: a, spec: {sql: {connection: c, statement: s}, message: {channel: c, template: t}}}",
        "{name: a, spec: {shell: x, keep: {log: 4096}}, version: 3, status: {}, pause: {}}",
        "[{name: a, spec: {shell: x}}, {kind: pool, name: b, spec: {limit: 1}}]",
        "{items: [{name: a, spec: {shell: x}}], next: null}",
    ])
    func `accepts what people may write`(yaml: String) throws {
        #expect(strict.faults(of: try read(yaml)) == [])
    }

    @Test(arguments: [
        // Each fault is a JSON pointer, followed by the rule of the schema that is broken there.
        ("{shell: x, shedule: '@daily'}", "/spec/shedule unknown"),
        ("{shell: {command: x, limits: {memroy: 1GB}}}", "/spec/shell/limits/memroy unknown"),
        ("{shell: x, overlap: nonsense}", "/spec/overlap pattern"),
        ("{shell: x, store_loss: wait}", "/spec/store_loss enum"),
        ("{shell: x, timeout: 90}", "/spec/timeout type"),
        ("{shell: x, timeout: 30m1h}", "/spec/timeout pattern"),
        ("{shell: x, keep: {log: 1TB}}", "/spec/keep/log pattern"),
        ("{shell: x, retries: 101}", "/spec/retries maximum"),
        ("{shell: x, after: [[a]]}", "/spec/after/0 type"),
        ("{shell: null}", "/spec anyOf"),
        ("{shell: x, ping: {}}", "/spec/ping not"),
        ("{shell: {command: x, argv: [/x]}}", "/spec/shell/argv not"),
        ("{shell: {command: x, environment: {A: null}}}", "/spec/shell/environment/A type"),
        ("{http: {method: GET}}", "/spec/http required"),
        ("{http: {url: null}}", "/spec/http/url type"),
        ("{http: {url: 'http://a', expect: [2xx-3xx]}}", "/spec/http/expect/0 pattern"),
    ])
    func `gives one error for a mistake in a job, at its position`(
        spec: String,
        fault: String
    ) throws {
        #expect(strict.faults(of: try read("{name: a, spec: \(spec)}")) == [fault])
    }

    @Test(arguments: [
        // The faults are written as above; the pointer of the whole document is empty.
        ("{kind: jbo, name: a, spec: {}}", "/kind enum"),
        ("{spec: {shell: x}}", " required"),
        ("{kind: pool, name: a, spec: {limit: 1}, pause: {}}", "/pause unknown"),
        ("[{name: a, spec: {shell: x}, nmae: b}]", "/0/nmae unknown"),
        ("{items: [{kind: pool, name: a, spec: {}}]}", "/items/0/spec required"),
        ("{kind: channel, name: a, spec: {type: slack}}", "/spec required"),
        ("{kind: channel, name: a, spec: {url: x}}", "/spec required"),
        ("{kind: channel, name: a, spec: {type: sendmail, body: x}}", "/spec/body unknown"),
        ("{kind: policy, name: a, spec: {when: broken, channel: c}}", "/spec/when enum"),
        ("{kind: tenant, spec: {defaults: {shell: x}}}", "/spec/defaults/shell unknown"),
    ])
    func `gives one error for a mistake elsewhere`(yaml: String, fault: String) throws {
        #expect(strict.faults(of: try read(yaml)) == [fault])
    }

    @Test func `accepts patches and unknown fields in its descriptive form`() throws {
        let schema = described(ManifestKind.job.shape)
        let checker = SchemaChecker(schema)
        let patch = "{http: {url: null, headers: {A: null}}, shell: null, later: 1, keep: {}}"
        #expect(checker.faults(of: try read(patch)) == [])
        #expect(checker.faults(of: ["http": ["method": "FETCH"]]) == ["/http/method enum"])
        let overlap = try #require(schema["properties"]?["overlap"])
        // Generated clients would copy a `default` into their patches, so only the text has it.
        #expect(overlap["default"] == nil)
        #expect(overlap.text("description").hasSuffix("Default: `forbid`."))
    }
}
