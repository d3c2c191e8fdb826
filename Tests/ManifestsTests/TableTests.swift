// What holds for every table of fields, so that a new field cannot be half described.

import Documents
import Fields
import Manifests
import TestSupport
import Testing
import Vocabulary

@Suite(.tags(.randomized)) struct `Every kind of manifest` {
    /// The valid ones among `count` random specs, in the form in which they are stored.
    private func validSpecs(_ kind: ManifestKind, of count: Int) -> [(seed: Int, spec: Value)] {
        SpecGenerator.values(of: kind.shape, count: count).compactMap { seed, value in
            (try? kind.checked(value, zones: zones, at: "#")).map { (seed, $0) }
        }
    }

    private func names(in value: Value) -> [String] {
        (value.array ?? []).flatMap(names) + (value.object ?? [:]).flatMap { [$0] + names(in: $1) }
    }

    @Test(arguments: ManifestKind.allCases)
    func `explains each field, and shows what it may hold`(kind: ManifestKind) {
        for field in kind.shape.allFields {
            #expect(field.help.hasSuffix("."), "\(field.name)")
            let speaksForItself =
                switch field.shape {
                case .word, .flag: true
                default: !field.shape.fields.isEmpty
                }
            let showsValue = field.example != nil || field.defaultValue != nil
            #expect(speaksForItself || showsValue, "\(field.name)")
        }
    }

    @Test(arguments: ManifestKind.allCases)
    func `is the same after it was exported as YAML and applied again`(kind: ManifestKind) throws {
        let specs = validSpecs(kind, of: kind == .job ? 2_000 : 600)
        for (seed, spec) in specs {
            let text = YAML.text(
                ["kind": .string(kind.rawValue), "spec": spec],
                keyOrder: .ofManifests
            )
            let read = try #require(
                YAML.parse(Array(text.utf8), texts: .ofManifests).first?["spec"]
            )
            #expect(try kind.checked(read, zones: zones, at: "#") == spec, "seed \(seed)")
        }
        #expect(specs.count > 200)
    }

    @Test func `writes every field of a job that it reads`() throws {
        // Random specs are hardly ever valid with these fields, so they are written out.
        let hook: Value = [
            "verify": "token", "secret": "word", "header": "X-Token", "duplicates": "keep",
            "previous_secret": "old", "only_matching": ["/ref": "v*"], "group": "/user",
        ]
        let parameters: Value = [
            "size": ["choices": ["s", "m"], "default": "s"], "count": ["max": 9, "default": "1"],
            "code": ["pattern": "[a-z]+", "default": "a"],
        ]
        let hooked: Value = [
            "shell": "true", "timers": ["group_limit": 1], "hook": hook, "parameters": parameters,
        ]
        let rare = try ManifestKind.job.checked(hooked, zones: zones, at: "#")
        let specs = validSpecs(.job, of: 6_000).map(\.spec) + [rare]
        // Tasks share names such as `skip`, so each kind is looked at by itself.
        for task in ManifestKind.job.shape.fields where TaskKind(rawValue: task.name) != nil {
            let written = specs.flatMap { ($0[task.name]?.object ?? [:]).keys }
            #expect(Set(task.shape.fields.map(\.name)).subtracting(written) == [], "\(task.name)")
        }
        let written = Set(specs.flatMap(names))
        // An inline template is stored as it was written, so its fields are not checked here.
        let fields = Set(ManifestKind.job.shape.allFields.map(\.name))
            .subtracting(ManifestKind.template.shape.allFields.map(\.name))
        // Only the fields of a file reference are never stored, because the command line replaces
        // the reference with the content of the file.
        #expect(fields.subtracting(written) == Set(FileReference.table.names))
    }

    @Test func `stops at the error limit, however long the paths are`() {
        let strangers = Dictionary(
            uniqueKeysWithValues: (0..<200_000).map { ("x\($0)", Value.null) }
        )
        let name = String(repeating: "p", count: 10_000)
        let spec: Value = ["shell": "true", "parameters": .object([name: .object(strangers)])]
        let refusal = #expect(throws: FieldErrors.self) {
            try JobDocument.decodeSpec(spec, zones: zones)
        }
        // Validation stops at one error beyond the limit, which shows that there are more.
        #expect(refusal?.errors.count == Problem.errorLimit + 1)
    }

    @Test func `gives schedulers a job outline that matches the full job`() throws {
        let specs = validSpecs(.job, of: 1_000)
        try #require(specs.count > 100)
        for (seed, spec) in specs {
            let job = Job(spec: try JobDocument.decodeSpec(spec, zones: zones))
            let body = JobDocument.encodeBody(job)
            #expect(try JobDocument.decodeBody(body) == job, "seed \(seed)")
            let outline = try OutlineCodec.read(
                try #require(OutlineCodec.bytes(of: body[...], in: "t"))
            )
            #expect(outline == JobOutline(of: job, in: "t"), "seed \(seed)")
        }
    }

    @Test func `is written in table order, including a tenant's defaults`() {
        let defaults: Value = ["retries": 1, "time_zone": "UTC"]
        let tenant: Value = ["kind": "tenant", "spec": ["defaults": defaults]]
        let text = YAML.text(tenant, keyOrder: .ofManifests)
        #expect(text.hasSuffix("    time_zone: UTC\n    retries: 1\n"))
    }

    @Test func `is shown in the order of its table, and free names alphabetically`() {
        let job: Value = [
            "spec": [
                "retries": ["backoff": "2s", "limit": 1], "after": "load",
                "shell": [
                    "environment": ["user": "u", "command": "c"], "shell": "/b", "command": "x",
                ],
            ],
            "name": "a",
        ]
        let policy: Value = [
            "spec": ["after": 2, "channel": "c", "when": "lost"], "kind": "policy",
        ]
        #expect(
            YAML.text([job, policy], keyOrder: .ofManifests) == """
                - name: a
                  spec:
                    shell:
                      command: x
                      shell: /b
                      environment:
                        command: c
                        user: u
                    retries:
                      limit: 1
                      backoff: 2s
                    after: load
                - kind: policy
                  spec:
                    when: lost
                    channel: c
                    after: 2

                """
        )
    }

    @Test(
        arguments: [
            // `shell`, `to` and `pool` take strings. The other fields can hold numbers.
            ("shell: true", ["shell": "true"]), ("to: +15550100", ["to": "+15550100"]),
            ("to: [+15550100]", ["to": ["+15550100"]]), ("pool: 2.0", ["pool": "2.0"]),
            ("after: 2", ["after": 2]), ("quotas: {jobs: 100}", ["quotas": ["jobs": 100]]),
            ("id: 7", ["id": 7]), ("success: [0]", ["success": [0]]),
            ("payload: {name: 1}", ["payload": ["name": 1]]), ("umask: 27", ["umask": 27]),
        ] as [(String, Value)]
    )
    func `keeps the literal text of a number only where a string is required`(
        yaml: String,
        read: Value
    ) throws {
        #expect(try YAML.parse(Array(yaml.utf8), texts: .ofManifests) == [read])
    }
}
