import Fields
import Manifests
import TestSupport
import Testing
import Vocabulary

@Suite struct `A field's name` {
    /// The files in which a name is not that field of a manifest, by the ends of their paths.
    private let otherUses = [
        "connect_timeout": [
            // A setting of libpq.
            "Postgres/Connection.swift", "Postgres/ServerAddress.swift",
        ],
        "file_size": [
            // A limit of the kernel, and a key of the host's rule.
            "Platform/ChildLimits.swift", "HostRule/HostRule.swift",
            "HostRule/HostRuleReader.swift",
        ],
        "row_limit": [
            // The runner's messages to its own child.
            "SQL/SQLRequest.swift"
        ],
        "time_zone": [
            // A field of the request that imports a crontab.
            "console/views/import.js",
            // The editor's button that offers the browser's zone.
            "console/views/edit.js",
            // A slip for `tz` in a line of `job next --batch`.
            "RotaCLI/Schedules/ScheduleBatchQuery.swift",
            // Fields of other tables: of a stored era, and of a policy's quiet hours.
            "Jobs/Job+Fields.swift", "Alerts/PolicySpec.swift", "editor/object-layout.js",
            // The library for applications sees nothing of the server; a test of its own compares.
            "RotaWorker/Handler.swift",
            // The values that a run gets, in templates and in the worker protocol.
            "RunVariable.swift", "RunOrder+Offer.swift", "Endpoints+Work.swift",
            "RotaWorker/Wire.swift",
        ],
        // The worker library imports nothing of the server.
        "group_limit": ["RotaWorker/TimerValues.swift"],
    ]

    /// Only names with an underscore are specific enough to search for.
    @Test func `appears as a string in at most two hand-written files`() throws {
        let shapes = ManifestKind.allCases.map(\.shape) + [TenantSpec.format.shape]
        let names = Set(shapes.flatMap(\.allFields).map(\.name)).filter { $0.contains("_") }
        let files = try ProductText.all()
        for name in names.sorted() {
            // Alone, or at the end of a dotted path.
            let literal = try Regex(#"["'](\w+\.)*\#(name)["']"#)
            let excused = otherUses[name, default: []]
            let paths = files.filter { $0.lines(with: name).contains { $0.contains(literal) } }
                .map(\.path).filter { !excused.contains(where: $0.hasSuffix) }
            #expect((1...2).contains(paths.count), "\(name) stands in \(paths)")
        }
        // This makes sure that the loop had names to check.
        #expect(names.contains("catch_up_window"))
    }

    @Test(
        arguments: [
            (["shell": "date", "TZ": "UTC"], "time_zone"),
            (["shell": "date", "random-delay": "1m"], "jitter"),
            (["shell": "date", "database": "x"], "sql"),
            (["shell": ["command": "date", "limits": ["nofile": 9]]], "files"),
            (["shell": ["command": "date", "run_as": "ada"]], "user"),
        ] as [(Value, String)]
    )
    func `is suggested for what other schedulers call it`(spec: Value, name: String) {
        let problem = #expect(throws: Problem.self) { try JobSpec(checking: spec) }
        #expect(problem?.errors.first?.detail.hasSuffix("did you mean \(name)?") == true)
    }

    @Test func `is suggested among a tenant's defaults too`() {
        let problem = #expect(throws: Problem.self) { try TenantSpec(["defaults": ["tz": "UTC"]]) }
        #expect(problem?.errors.first?.detail.hasSuffix("did you mean time_zone?") == true)
    }
}
