import HTTPClient
import Membership
import Testing
import Vocabulary
@testable import Master

@Suite struct `Edits of chains` {
    @Test func `are refused with the path, and leave the links right`() async throws {
        let cluster = try await MasterCluster()
        // Applies the job, and returns the first error, or "" if the job was saved.
        func refusal(_ name: String, _ spec: Value) async throws -> String {
            let job: Value = [
                "name": .string(name), "spec": spec.with(["shell": spec["shell"] ?? "true"]),
            ]
            let answer = try await cluster.ask("POST", "/v1/apply", ["items": [job]]).document
            return answer["errors"]?.array?.first?.text("detail") ?? ""
        }
        // This makes the chain a → b → c, and the unrelated job x.
        for (name, after) in [("a", Value.null), ("x", .null), ("b", "a"), ("c", "b")] {
            #expect(try await refusal(name, ["after": after]) == "")
        }
        // Each row is an invalid spec for b, and a part of the error that it causes.
        let wrong: [(Value, String)] = [
            (["after": "c"], "b after c after b"),
            // The jobs before b must lead back to the same first job, but a and x are two.
            (["after": ["a", "x"]], "b after a, but b after x"),
            (["after": "z"], "which would not exist"),
            (["pool": "db"], "no such pool"), (["shards": 0], "1 to 10000"),
            (["within": "1m"], "both schedule and after"),
            (["after": "a", "shell": "rm {{after.a.file}}"], "cannot be inserted into a command"),
            (["shards": "{{after.x.n}}"], "add it to after"),
            (["parameters": ["n": ["type": "integer", "default": "x"]]], "a whole number"),
            (["schedule": "@daily", "parameters": ["n": [:]]], "write a default"),
        ]
        for (spec, words) in wrong {
            #expect(try await refusal("b", spec).contains(words), "\(spec)")
        }
        let paused = try await cluster.ask("POST", "/v1/jobs/a:pause").document
        #expect(paused["status"]?["holds_up"] == ["b", "c"])
        // The job b cannot be deleted while c comes after it.
        for (name, status) in [("b", 422), ("c", 200), ("b", 200)] {
            #expect(
                try await cluster.ask("DELETE", "/v1/jobs/\(name)", headers: ["If-Match": "*"])
                    .status
                    == status
            )
        }
        #expect(try await cluster.ask("GET", "/v1/jobs/a/graph").document.column("name") == ["a"])
        try await cluster.end()
    }

    @Test func `at the same moment all get their link`() async throws {
        let cluster = try await MasterCluster()
        try await cluster.makeJob("a")
        try await withThrowingDiscardingTaskGroup { group in
            for number in 1...5 {
                group.addTask {
                    try await cluster.makeJob("b\(number)", ["after": "a", "shell": "true"])
                }
            }
        }
        // The graph has `a` and its five followers.
        #expect(try await cluster.ask("GET", "/v1/jobs/a/graph").document.column("name").count == 6)
        try await cluster.end()
    }
}

@Suite struct `A job in a chain` {
    @Test func `requires the preceding approval at compatible endpoints too`() async throws {
        let cluster = try await MasterCluster(compat: [.dkron, .xxlJob])
        try await cluster.makeJob("sign-off", ["approval": ["by": ["ada"]]])
        try await cluster.makeJob("release", ["after": "sign-off", "shell": "true"])
        try await cluster.makeJob(
            "sweep",
            ["after": "sign-off", "executor": ["app": "shop", "handler": "sweep", "id": 7]]
        )
        let key = try await cluster.token(tenant: "default", role: .operator)
        for path in [
            "/v1/jobs/release/runs", "/compat/dkron/\(key)/v1/jobs/release/run",
            "/compat/xxl-job/\(key)/jobinfo/trigger?id=7",
        ] {
            let answer = try await cluster.send("POST", path, token: key)
            let text = String(decoding: answer.body, as: UTF8.self)
            #expect(text.contains("only ada may start it manually"), "\(text)")
        }
        #expect(try await cluster.ask("GET", "/v1/triggers").document.items("items").isEmpty)
        try await cluster.end()
    }

    @Test func `is answered with a warning if a result can rewrite its JSON`() async throws {
        let cluster = try await MasterCluster()
        try await cluster.makeJob("load")
        let spec: Value = [
            "after": "load",
            "http": ["url": "https://pay.example/", "body": #"{"a": "{{after.load.a}}"}"#],
        ]
        let job = try await cluster.makeJob("pay", spec)
        let plan = try await cluster.ask(
            "POST",
            "/v1/apply?dry_run=1",
            ["items": [["name": "other", "spec": spec]]]
        ).document
        #expect(job.text(at: "status.warnings.0")?.hasSuffix("{{json.after.load.a}}") == true)
        #expect(plan.text(at: "results.0.warnings.0") == job.text(at: "status.warnings.0"))
        try await cluster.end()
    }
}
