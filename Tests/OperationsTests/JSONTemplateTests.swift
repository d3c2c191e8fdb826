import Fields
import Manifests
import Synchronization
import Testing
import Vocabulary

@testable import Operations

@Suite struct `An edit with JSON in a template` {
    private let shop: ServiceFixture

    init() async throws {
        shop = try ServiceFixture()
        try await shop.makeJob("load")
    }

    private func spec(_ task: Value) -> Value {
        task.with([
            "after": "load",
            "parameters": [
                "note": ["default": "-"], "count": ["type": "integer", "default": 1],
                "size": ["choices": ["s", "m"], "default": "s"],
            ],
        ])
    }

    /// The spec of a job that sends `body` in a POST request.
    private func posting(_ body: String) -> Value {
        ["http": ["url": "https://pay.example/", "method": "POST", "body": .string(body)]]
    }

    private func warnings(_ task: Value) async throws -> [String] {
        try await shop.operations.manifests.apply(
            [["name": "pay", "spec": spec(task)]],
            as: .editor
        )
        .steps.flatMap(\.warnings).map(\.text)
    }

    @Test(arguments: [
        // A body, and the name in its only warning. Escaped quotes and backslashes must not
        // hide where a string ends, and `fence` and `run` are safe.
        (#"{"amount": 5, "note": "{{parameters.note}}"}"#, "parameters.note"),
        (#" ["a \" b {{ after.load.rows }}", "{{after.load.rows}}"]"#, "after.load.rows"),
        (#"{"a\\": {{fence}}, "{{parameters.note}}": "{{run}}"}"#, "parameters.note"),
    ])
    func `is warned of a bare value in a string`(body: String, name: String) async throws {
        #expect(
            try await warnings(posting(body)) == [
                "http.body: a quote in {{\(name)}} would end the JSON string around it; "
                    + "write {{json.\(name)}}"
            ]
        )
    }

    @Test(arguments: ["{{parameters.note}}", "{{json.parameters.note}}"])
    func `is warned of any text outside a string`(place: String) async throws {
        let found = try await warnings(posting("[\(place)]"))
        #expect(found.count == 1 && found[0].contains("give the parameter a type"))
    }

    @Test(
        arguments: [
            // A body, whether the job has a webhook, and part of the warning (`nil`: none).
            // A timer's payload is always one JSON value, but a webhook's body may be any text.
            (#"{"user": "{{timer}}"}"#, false, "a quote in {{timer}}"),
            (#"{"user": "{{payload}}"}"#, false, "a quote in {{payload}}"),
            ("[{{json.timer}}]", false, "{{timer}} can be any text"),
            (#"["{{json.timer}}", {{payload}}]"#, false, nil),
            ("[{{payload}}]", true, "{{payload}} can be any text"),
            (#"["{{json.payload}}"]"#, true, nil), ("[]", true, "never gets the webhook's body"),
        ] as [(String, Bool, String?)]
    )
    func `is warned of what a caller chooses`(body: String, hasHook: Bool, words: String?) throws {
        var spec = try JobSpec(checking: posting(body).with(["timers": [:]]))
        spec.hook = hasHook ? HookSpec() : nil
        #expect(spec.warnings.map { $0.text.contains(words ?? "") } == (words == nil ? [] : [true]))
    }

    @Test(
        arguments: [
            // A shell task, and part of its warning. `afer` is misspelled on purpose, the job has
            // no timers, and `{{job}}` alone is expanded only with `fill_names`.
            (["command": "true", "environment": ["A": "[{{after.load.n}}]"]], "can be any text"),
            (
                ["command": "true", "environment": ["A": "{{afer.load.n}}"]],
                "is not expanded here"
            ),
            (["command": "true", "environment": ["A": "{{timer}}"]], "is not expanded here"),
            (["command": "true", "environment": ["A": "{{job}}"]], "set fill_names"),
            ("echo {{instant}}", "use the variable ROTA_SCHEDULED_AT"),
        ] as [(Value, String)]
    )
    func `is warned of a name that may not do what it seems`(
        task: Value,
        words: String
    ) async throws {
        #expect(try await warnings(["shell": task]).map { $0.contains(words) } == [true])
    }

    /// `{{scheduled_day}}` is refused as long as a member is too old to know it.
    @Test func `waits with the local time for the last old member`() async throws {
        shop.fleet.outdated.withLock { $0 = [NodeName("n2")] }
        let problem = await #expect(throws: Problem.self) {
            try await shop.makeJob("pay", posting("{{scheduled_day}}"))
        }
        #expect(problem?.hint == "Update n2 first")
    }

    @Test func `is warned in every field`() async throws {
        let json: Value = #"{"note": "{{parameters.note}}"}"#
        let tasks: [String: Value] = [
            "executor.param": ["executor": ["app": "shop", "handler": "pay", "param": json]],
            "shell.environment": ["shell": ["command": "true", "environment": ["BODY": json]]],
            "http.headers": ["http": ["url": "https://pay.example/", "headers": ["X-Arg": json]]],
        ]
        for (field, task) in tasks {
            #expect(try await warnings(task).first?.hasPrefix(field + ": a quote") == true)
        }
    }

    @Test(arguments: [
        // Escaped values, integers, choices and values of Rota are safe. The last two bodies are
        // not JSON.
        #"{"note": "{{json.parameters.note}}", "rows": "{{json.after.load.rows}}"}"#,
        #"{"count": {{parameters.count}}, "as": "{{parameters.count}} {{parameters.size}}"}"#,
        #"{"fence": {{fence}}, "run": "{{run}}"}"#,
        #"note="{{parameters.note}}""#, #"[{{parameters.note}}] is "{{parameters.note}}""#,
    ])
    func `is not warned of what is safe, or no JSON`(body: String) async throws {
        #expect(try await warnings(posting(body)).isEmpty)
    }

    @Test(arguments: ["{{json.parameters.other}}", "{{json.after.other.x}}", "{{json.secret.S}}"])
    func `is refused if it escapes what the job does not have`(body: String) async {
        let problem = await #expect(throws: Problem.self) { try await warnings(posting(body)) }
        #expect(problem?.errors.first?.detail.contains("is used but not declared") == true)
    }

    @Test func `waits with json names for the last member of release 0.2.0`() async throws {
        let escaping = spec(posting("{{json.parameters.note}}"))
        try await shop.makeJob("earlier", escaping)
        shop.fleet.outdated.withLock { $0 = [NodeName("n2")] }
        let login: Value = [
            "http": ["url": "https://pay.example/", "credentials": ["token": "{{json.secret.S}}"]],
            "secrets": ["S": "file:/etc/rota/secrets/s"],
        ]
        let work = spec([
            "worker": ["app": "shop", "handler": "pay", "payload": "{{json.after.load.rows}}"]
        ])
        for spec in [escaping, login, work] {
            let problem = await #expect(throws: Problem.self) {
                try await shop.makeJob("pay", spec)
            }
            #expect(problem?.hint == "Update n2 first")
        }
        // Docker's own {{json …}} syntax is allowed, and so is pausing a job that already has one
        // of the new names.
        try await shop.makeJob("inspect", ["shell": "docker inspect --format '{{json .node}}'"])
        _ = try await shop.operations.pauses.pause("earlier", as: .editor)
    }
}
