// Fields that a job sets where they have no effect.

import Fields
import Manifests
import Testing
import Vocabulary

@Suite struct `A field outside its scope` {
    @Test(
        arguments: [
            ["overlap": "forbid"], ["jitter": "1h"], ["misfire": "skip"],
            ["calendar": ["except": ["freeze"]]],
        ] as [[String: Value]]
    )
    func `is still warned of when the job is read from the store`(field: [String: Value]) throws {
        // The job is started only by timers, on which these fields have no effect.
        let timed: Value = ["shell": "true", "timers": [:]]
        let job = Job(spec: try JobSpec(checking: timed.with(field), zones: zones))
        let stored = try JobDocument.decodeBody(JobDocument.encodeBody(job)).spec
        #expect(stored.ignoredFields().map(\.code) == ["ignored-by-start"])
        #expect(try JobSpec(checking: timed, zones: zones).ignoredFields().isEmpty)
    }

    @Test(arguments: ["notify", "alerts"])
    func `points to policies if it is about alerts`(name: String) {
        let faults = #expect(throws: FieldErrors.self) {
            try JobDocument.decodeSpec(.object(["shell": "true", name: "slack"]), zones: zones)
        }
        #expect(faults?.errors.first?.detail.contains("rota policy add") == true)
    }

    @Test func `is not warned of if the tenant gives it to all jobs`() throws {
        let spec = try JobSpec(checking: ["shell": "true", "start_deadline": "2h"], zones: zones)
        // The tenant's default of 120m equals the job's 2h; with 3h, the job has set its own value.
        let counts = ["120m", "3h"].map {
            spec.ignoredFields(besides: ["start_deadline": $0]).count
        }
        #expect(counts == [0, 1])
    }

    @Test(
        arguments: [
            (["env": ["A": "b"]], "shell.environment"), (["backoff": "1s"], "retries.backoff"),
            (["skip": "holidays"], "calendar.except"),
            (["schedule": "daily except holidays"], "calendar import"),
            (["schedule": "friday night at 1am"], "saturday at 1am"),
        ] as [(Value, String)]
    )
    func `is refused with a hint to the right place`(spec: Value, advice: String) {
        let faults = #expect(throws: FieldErrors.self) {
            try JobDocument.decodeSpec(spec.with(["shell": "true"]), zones: zones)
        }
        #expect(faults?.errors.first?.detail.contains(advice) == true)
    }

    @Test(
        arguments: [
            // Each row has fields and the code of their warning; "" means that there is none.
            // A backoff needs a retry limit, and a window needs a policy that catches up.
            // Standard input and text defaults are not templates.
            (["retries": ["backoff": "5s"]], "ignored-beside"),
            (["retries": ["backoff": "5s", "limit": 1]], ""),
            (["misfire": "skip", "catch_up_window": "1h"], "ignored-beside"),
            (["shell": ["command": "cat", "input": "{{instant}}"]], "name-not-filled"),
            (["parameters": ["day": ["default": "{{scheduled_day}}"]]], "name-not-filled"),
        ] as [([String: Value], String)]
    )
    func `is warned of where its value does nothing`(fields: [String: Value], code: String) throws {
        let daily: Value = ["shell": "true", "schedule": "@daily"]
        let spec = try JobSpec(checking: daily.with(fields), zones: zones)
        #expect((spec.warnings + spec.ignoredFields()).map(\.code).joined() == code)
    }

    @Test(arguments: [("idempotency-KEY", "header-replaced"), ("Rota-Attempt", "")])
    func `is warned of where Rota replaces the header`(name: String, code: String) throws {
        let task: Value = ["url": "https://example.com", "headers": .object([name: "1"])]
        let spec = try JobSpec(checking: ["http": task])
        #expect(spec.warnings.map(\.code).joined() == code)
    }

    @Test(
        arguments: [
            // The value becomes an element of a JSON array. Free text could add elements, and a
            // number could be spelled `007`, unless a pattern rules that out; "" is no warning.
            (["pattern": ".*"], "text-in-json"), (["pattern": "[1-9]+"], ""),
            (["type": "number"], "number-in-json"),
            (["type": "number", "pattern": "-?(0|[1-9][0-9]*)([.][0-9]+)?"], ""),
        ] as [(Value, String)]
    )
    func `is warned of where it can break JSON`(parameter: Value, code: String) throws {
        let task: Value = ["command": "true", "environment": ["A": "[{{parameters.a}}]"]]
        let spec = try JobSpec(checking: ["shell": task, "parameters": ["a": parameter]])
        #expect(spec.warnings.map(\.code).joined() == code)
    }
}
