import Documents
import HTTPClient
import Membership
import Testing
import Vocabulary

/// `leftOut` is the header `Rota-Left-Out`, which lists the ignored fields and parameters.
///
/// It lists `tags` if a job has none, because Dkron would run such a job on every node, while Rota
/// runs it on one.
@Suite struct `A client of Dkron` {
    private func job(_ name: String, _ more: [String: Value] = [:]) -> Value {
        let plain: Value = [
            "name": .string(name), "schedule": "@daily", "executor": "shell",
            "executor_config": ["command": "id"],
        ]
        return plain.with(more)
    }

    @Test func `is told of ignored fields, and refused if they affect the job`() async throws {
        let client = try await ForeignClient(.dkron)
        let config: Value = ["command": "id", "su": "nobody", "odd\r\n": "1"]
        let taken = try await client.post(
            "/v1/jobs?x=1",
            job("a", ["odd": 1, "executor_config": config])
        )
        #expect(taken.leftOut == "executor_config.odd%0D%0A, odd, tags, x")
        #expect(try await client.cli.get("jobs/a").text(at: "spec.shell.user") == "nobody")
        // Rota never deletes an ephemeral job. That is refused for a daily job, which would run
        // again, and only reported for one that has no schedule.
        let refused = try await client.post("/v1/jobs", job("b", ["ephemeral": true]))
        #expect(refused.status == 400 && refused.json.string?.hasPrefix("ephemeral: ") == true)
        for isEphemeral in [true, false] {
            let once = job("b", ["schedule": "@manually", "ephemeral": .bool(isEphemeral)])
            let answer = try await client.post("/v1/jobs", once)
            #expect(answer.leftOut == (isEphemeral ? "ephemeral, tags" : "tags"))
            let warnings = try await client.cli.get("jobs/b")["status"]?.texts("warnings") ?? []
            #expect(warnings.contains { $0.hasSuffix(": ephemeral") } == isEphemeral)
        }
        for call in ["GET /v1/busy", "GET /v1/jobs", "GET /v1/jobs/b", "DELETE /v1/jobs/b"] {
            #expect(try await client.send(call + "?pretty=1&odd=1").leftOut == "odd", "\(call)")
        }
        try await client.cli.cluster.end()
    }

    @Test func `keeps an interval's anchor by sending back what it has read`() async throws {
        let client = try await ForeignClient(.dkron)
        try await client.post(
            "/v1/jobs",
            job("a", ["schedule": "@every 7h", "starts_at": "2040-03-01T00:00:00Z"])
        )
        let spec = try await client.cli.get("jobs/a")["spec"]
        #expect(spec?["anchor"] != nil)
        let read = try await client.get("/v1/jobs/a")
        #expect(try await client.post("/v1/jobs", read).json == read)
        #expect(try await client.cli.get("jobs/a")["spec"] == spec)
        // Another schedule removes the anchor; each round first restores the interval.
        for schedule: Value in ["@daily", "@manually"] {
            try await client.post("/v1/jobs", read)
            #expect(
                try await client.post("/v1/jobs", job("a", ["schedule": schedule])).status == 201
            )
            #expect(try await client.cli.get("jobs/a")["spec"]?["anchor"] == nil)
        }
        try await client.cli.cluster.end()
    }

    @Test func `changes only what it has changed in a job that it has read`() async throws {
        let client = try await ForeignClient(.dkron)
        await client.cli.done(
            "job add a --shell id --schedule @daily --tz Asia/Tokyo --overlap queue --label own "
                + "--first-day 2040-03-01 --last-day 2040-03-03"
        )
        let before = try #require(try await client.cli.get("jobs/a")["spec"])
        let read = try await client.get("/v1/jobs/a")
        try await client.post("/v1/jobs", read.with(["owner": "li", "metadata": ["a": "b"]]))
        let expected = before.with(["owner": "li", "labels": ["a=b", "own"]])
        #expect(try await client.cli.get("jobs/a")["spec"] == expected)
        try await client.cli.cluster.end()
    }

    @Test func `gets what its filters and orders ask for`() async throws {
        let client = try await ForeignClient(.dkron)
        // A filter has to find a long value of the metadata too.
        let long = String(repeating: "x", count: 200)
        for job in [
            job("bad"), job("good"),
            job("off", ["disabled": true, "metadata": ["a": .string(long)]]),
        ] {
            try await client.post("/v1/jobs", job)
        }
        for (name, state) in [("bad", RunState.failed), ("good", .failed), ("good", .succeeded)] {
            _ = try await client.cli.makeRuns(1, of: name, ending: state)
        }
        for (query, names) in [
            "disabled=true": "off", "disabled=false": "bad good", "status=failed": "bad",
            "status=success": "good",
            "status=untriggered": "off", "_order=DESC&_start=1": "good bad",
            "metadata%5Ba%5D=\(long)": "off", "q=oo": "good",
        ] {
            let found = try await client.get("/v1/jobs?" + query).array?.map { $0.text("name") }
            #expect(found?.joined(separator: " ") == names, "\(query)")
        }
        // `good` has failed and then succeeded; by default the newest execution comes first.
        for (query, ends) in ["": [true, false], "?_order=ASC": [false, true], "?_end=1": [true]] {
            let found = try await client.get("/v1/jobs/good/executions" + query).array
            #expect(found?.map { $0["success"] == true } == ends, "\(query)")
        }
        for path in ["/health", "/v1/isleader", "/v1/pause"] {
            #expect(try await client.send("GET " + path).status == 200)
        }
        try await client.cli.cluster.end()
    }

    @Test func `restores a backup, and keeps names that Rota does not have`() async throws {
        let client = try await ForeignClient(.dkron)
        // A child precedes its parent here. `No` is invalid because of its capital letter.
        let backup: Value = [
            job("größe", ["parent_job": "_private"]), job("No"), job("_private"), job("private"),
        ]
        let answer = try await client.upload(
            "/v1/restore",
            "file",
            String(decoding: JSON.bytes(backup), as: UTF8.self)
        )
        #expect(answer.json.string?.contains("fail create No: ") == true)
        #expect(
            try await client.get("/v1/jobs").array?.map { $0.text("name") } == [
                "_private", "größe", "private",
            ]
        )
        #expect(try await client.get("/v1/jobs/_private")["dependent_jobs"] == ["größe"])
        #expect(
            try await client.send("DELETE /v1/jobs/gr%C3%B6%C3%9Fe").json["parent_job"]
                == "_private"
        )
        try await client.cli.cluster.end()
    }

    @Test func `has the password of a URL kept as a secret, as long as its job`() async throws {
        let client = try await ForeignClient(.dkron)
        let sent = job(
            "a",
            ["executor": "http", "executor_config": ["url": "http://li:hunter2@a.example/"]]
        )
        func versions() async throws -> [Value] {
            try await client.cli.get("secrets").column("version")
        }
        #expect(try await client.post("/v1/jobs", sent.with(["schedule": "often"])).status == 400)
        #expect(try await versions() == [])
        let back = try await client.post("/v1/jobs", sent).json
        #expect(back.text(at: "executor_config.url") == "http://li:xxxxx@a.example/")
        let first = try await versions()
        #expect(try await client.post("/v1/jobs", back).status == 201)
        #expect(try await versions() == first && first.count == 1)
        let stored = try await client.cli.get("jobs/a")
        #expect(
            stored.text(at: "spec.http.credentials.user") == "li"
                && !"\(stored)".contains("hunter2")
        )
        await client.cli.done("job set a timeout=5s secrets.OWN=file:/etc/own")
        let edited = try await client.get("/v1/jobs/a")
        #expect(edited.text(at: "executor_config.url") == "http://li:xxxxx@a.example/")
        // A job without the URL loses the stored password, but keeps the secret added above.
        try await client.post("/v1/jobs", job("a"))
        #expect(try await versions() == [])
        #expect(try await client.cli.get("jobs/a")["spec"]?["secrets"] == ["OWN": "file:/etc/own"])
        #expect(try await client.post("/v1/jobs", sent).status == 201)
        try await client.send("DELETE /v1/jobs/a")
        #expect(try await versions() == [])
        try await client.cli.cluster.end()
    }
}

@Suite struct `A client of xcron` {
    @Test(arguments: ["http://a.example/ä", "http://li:hunter2@a.example/"])
    func `sends what Go sends, and is told what is left out`(url: String) async throws {
        let client = try await ForeignClient(.xcron)
        let answer = try await client.send(
            "POST /xcron/createTask",
            """
            {"Type": 1, "Format": "1893456000", "odd": 1,
             "Callback": {"URL": "\(url)", "Body": {"N": 12345678901234567890}, "odd": 1}}
            """
        )
        #expect(answer.leftOut == "odd, callback.odd")
        let id = try #require(answer.json.text(at: "data.task_id"), "\(answer.json)")
        let task = try await client.get("/xcron/queryTask?task_id=" + id)["data"]?["callback"]
        #expect(task?.text("url") == url.replacing("hunter2", with: "xxxxx"))
        // As in Go, an integer that is too large is rounded to a floating-point number.
        #expect(task?["body"] == ["N": .number(1.2345678901234567e19)])
        try await client.cli.cluster.end()
    }

    @Test(arguments: [
        // A time in 2093, one in 2199, and the first again with a body of over 64 KiB.
        ("3893456000", 1, true), ("7258000000", 1, false), ("3893456000", 70_000, false),
    ])
    func `gets a timer, or a job of its own for what no timer can hold`(
        time: String,
        bodyBytes: Int,
        isTimer: Bool
    ) async throws {
        let client = try await ForeignClient(.xcron)
        let body: Value = ["text": .string(String(repeating: "x", count: bodyBytes))]
        let callback: Value = ["url": "http://a.example/", "body": body]
        let task: Value = ["type": 1, "format": .string(time), "callback": callback]
        let answer = try await client.post("/xcron/createTask", task).json
        let id = try #require(answer.text(at: "data.task_id"), "\(answer)")
        let job = isTimer ? "xcron/once-\(id.prefix(8))" : "xcron/\(id)"
        #expect(try await client.cli.get("jobs").column("name") == [.string(job)])
        let found = try await client.get("/xcron/queryTask?task_id=" + id)
        #expect(found.text(at: "data.format") == time)
        try await client.cli.cluster.end()
    }

    @Test func `is refused a time after 2199 as in 0.2.0, and leaves no job`() async throws {
        let client = try await ForeignClient(.xcron)
        let callback: Value = ["url": "http://a.example/"]
        let task: Value = ["type": 1, "format": "9999999999", "callback": callback]
        // 1001 is xcron's code for an invalid `format`.
        #expect(try await client.post("/xcron/createTask", task).json["code"] == 1001)
        #expect(try await client.cli.get("jobs").column("name") == [])
        try await client.cli.cluster.end()
    }
}

@Suite struct `A client of Healthchecks` {
    @Test func `can report a start under a slug that is not a valid job name`() async throws {
        let client = try await ForeignClient(.ping)
        let answer = try await client.send("GET /_night/start?create=1&odd=1")
        #expect(answer.status == 201 && answer.leftOut == "odd")
        #expect(answer.header("access-control-allow-origin") == "*")
        #expect(answer.header("cache-control") == "no-store")
        #expect(await client.cli.done("job list").output.contains("running"))
        // `/0` reports the exit code 0, which ends the run.
        try await client.send("GET /_night/0")
        #expect(await !client.cli.done("job list").output.contains("running"))
        try await client.cli.cluster.end()
    }
}
