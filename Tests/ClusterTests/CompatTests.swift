import Documents
import Foundation
import HTTPService
import Synchronization
import TestSupport
import Testing
import Vocabulary

@Suite(.cleansUp, .tags(.integration))
struct `A node that speaks other protocols` {
    /// A fake application or executor, which accepts and records every request.
    private final class Listener: Sendable {
        let receivedRequests = Mutex<[(path: String, body: Value, token: String?)]>([])

        /// `other`: What it answers at a path instead.
        func serve(
            _ other: @escaping @Sendable (String) -> HTTPResponse? = { _ in nil }
        ) throws -> HTTPServer {
            try HTTPServer(settings: HTTPServerSettings()) { request in
                let body = (try? JSON.parse(request.body)) ?? .null
                self.receivedRequests.withLock {
                    $0.append((request.path, body, request.header("xxl-job-access-token")))
                }
                return other(request.path)
                    ?? HTTPResponse(status: 200, body: .bytes(Array(#"{"code": 200}"#.utf8)))
            }
        }

        func bodies(_ path: String) -> [Value] {
            receivedRequests.withLock { $0.filter { $0.path == path }.map(\.body) }
        }
    }

    /// Runs `test` with one node that speaks the protocol `name`, and with the cluster's token.
    private func with(
        _ name: String,
        _ test: (TestCluster, _ key: String) async throws -> Void
    ) async throws {
        let cluster = try await TestCluster(nodes: 1, nodeOptions: ["--compat", name])
        try await test(cluster, cluster.read("token").trimmingCharacters(in: .newlines))
    }

    private func json(
        _ cluster: TestCluster,
        _ line: String,
        _ body: String = ""
    ) async throws -> Value {
        try JSON.parse(Array(await cluster.ask(line, body).text.utf8))
    }

    /// Follows a one-off task, whose body is sent without expanding `{{job}}`, and a cron task.
    ///
    /// It ends by checking that a request needs the key, that a protocol which is off names its
    /// option, and that the key is not logged.
    @Test func `accepts, runs, shows and deletes the tasks of xcron`() async throws {
        try await with("xcron") { cluster, key in
            let (app, base) = (Listener(), "/compat/xcron/\(key)/xcron")
            let server = try app.serve()
            defer { server.stop() }
            func create(_ format: String, type: Int = 1) async throws -> Value {
                let callback =
                    #"{"url": "http://127.0.0.1:\#(server.port)/hook", "body": {"a": "{{job}}"}}"#
                return try await json(
                    cluster,
                    "POST \(base)/createTask",
                    #"{"type": \#(type), "format": "\#(format)", "callback": \#(callback)}"#
                )
            }
            let id = try #require(
                await create("\(Int(Date().timeIntervalSince1970) + 5)").text(at: "data.task_id")
            )
            await eventually("it is called") { app.bodies("/hook") == [["a": "{{job}}"]] }
            #expect(
                try await json(cluster, "GET \(base)/queryTask?task_id=\(id)")["data"]?["run_count"]
                    == 1
            )
            #expect(
                try await json(cluster, "POST \(base)/deleteTask", #"{"task_id": "\#(id)"}"#)[
                    "code"
                ] == 0
            )
            // The code 1000 means a malformed request, and 1020 below an unknown task type.
            #expect(try await json(cluster, "POST \(base)/createTask", "{")["code"] == 1000)
            // In xcron's codes, 1001 is an invalid time, 1002 a past one, and 1004 any other error.
            for (format, code) in [("123", 1001), ("61 * * * *", 1001), ("1581823751", 1002)] {
                #expect(try await create(format).count("code") == code)
            }
            #expect(try await create("* * * * *", type: 3)["code"] == 1020)
            #expect(try await json(cluster, "GET \(base)/queryTask?task_id=\(id)")["code"] == 1004)
            for _ in 0..<3 { #expect(try await create("1893456000")["code"] == 0) }
            let names = try await cluster.items(of: "job list").compactMap { $0["name"] as? String }
            // One-off tasks with the same URL and four-week period share a job. These three have
            // one, and the other remains from the first task.
            #expect(names.count == 2 && names.allSatisfy { $0.hasPrefix("xcron/once-") })
            // A cron task is stored as a job of its own, as the tasks of release 0.2.0 were.
            let old = try #require(await create("0 0 29 2 *").text(at: "data.task_id"))
            try await cluster.output(of: "job show xcron/\(old)")
            for (call, code) in [("query", 0), ("delete", 0), ("query", 1004)] {
                let answer = try await json(cluster, "POST \(base)/\(call)Task?task_id=\(old)")
                #expect(answer.count("code") == code)
            }
            // The present second is accepted, unless it ends during the request; hence the retries.
            try await eventually("the present second is taken") {
                try await create("\(Int(Date().timeIntervalSince1970))")["code"] == 0
            }
            #expect(try await cluster.ask("POST /compat/xcron/xcron/createTask").status == 401)
            #expect(
                try await cluster.ask("GET /compat/dkron/\(key)/v1").text.contains("--compat dkron")
            )
            #expect(try !cluster.log(of: "n1").contains(key))
        }
    }

    @Test func `gives Dkron's jobs back as they were sent, with what Rota has changed`()
        async throws
    {
        try await with("dkron") { cluster, key in
            let jobs = "/compat/dkron/\(key)/v1/jobs"
            let sent = """
                {"name": "tidy", "schedule": "@every 90m", "metadata": {"a": "b"},
                 "processors": {"log": {}}, "executor": "shell",
                 "executor_config": {"command": "echo  'a b'", "shell": "false"}}
                """
            #expect(try await cluster.ask("POST \(jobs)", sent).status == 201)
            let (document, back) = (
                try JSON.parse(Array(sent.utf8)), try await json(cluster, "GET \(jobs)/tidy")
            )
            // Every field that was sent comes back unchanged; the response may have more.
            #expect(back.with(document.object ?? [:]) == back)
            try await cluster.output(of: "job set tidy schedule=@daily kill_grace=3s")
            #expect(
                try await json(cluster, "GET \(jobs)?metadata%5Ba%5D=b").text(at: "0.schedule")
                    == "@daily"
            )
            // Sending the job again keeps `kill_grace`, which Dkron does not know, and runs it.
            #expect(try await cluster.ask("POST \(jobs)?runoncreate", sent).status == 201)
            #expect(
                try await cluster.output(of: "job show tidy -o yaml").contains("kill_grace: 3s")
            )
            try await eventually("it has run") {
                try await json(cluster, "GET \(jobs)/tidy/executions").text(at: "0.output")
                    == "a b\n"
            }
            let cut = try await json(cluster, "GET \(jobs)/tidy/executions?output_size_limit=2")
                .array?.first
            #expect(cut?["output"] == "b\n" && cut?["output_truncated"] == true)
            #expect(try await json(cluster, "POST \(jobs)/tidy/toggle")["disabled"] == true)
            #expect(
                try await cluster.ask("POST \(jobs)", #"{"name": "b", "executor": "kafka"}"#).status
                    == 400
            )
            let reader = try await cluster.output(of: "token create looker").trimmingCharacters(
                in: .newlines
            )
            try await eventually("a reader may not delete") {
                try await cluster.ask("DELETE /compat/dkron/\(reader)/v1/jobs/tidy").status == 403
            }
            #expect(try await cluster.ask("DELETE \(jobs)/tidy").status == 200)
            #expect(try await cluster.ask("GET \(jobs)/tidy").status == 404)
        }
    }

    @Test func `turns pings into runs, and their absence into an incident`() async throws {
        try await with("ping") { cluster, key in
            #expect(try await cluster.ask("GET /ping/\(key)/backup") == (404, "not found"))
            #expect(try await cluster.ask("GET /ping/\(key)/backup?create=1") == (201, "Created"))
            // A trailing number is an exit code, which is valid up to 255.
            #expect(try await cluster.ask("POST /ping/\(key)/backup/3", "disk full") == (200, "OK"))
            #expect(
                try await cluster.ask("GET /ping/\(key)/backup/256") == (400, "invalid url format")
            )
            try await eventually("both are runs") {
                try await cluster.states(of: "backup") == ["failed", "succeeded"]
            }
            try await eventually("its text") {
                try await cluster.output(of: "run logs backup").contains("disk full")
            }
            // Only what a policy asks for is an incident.
            let nowhere = (cluster.members["n1"]?.http ?? "") + "/hook"
            let rules = """
                - {kind: channel, name: ops, spec: {type: slack, url: "\(nowhere)"}}
                - kind: policy
                  name: ops
                  spec: {when: [failed, late], late_by: 1s, channel: ops}
                - {name: slow, spec: {ping: {period: 1s}}}
                """
            try await cluster.output(of: "apply -f -", input: rules)
            try await cluster.ask("GET /ping/\(key)/slow")
            // Each job is pinged once. Then `slow` becomes late, and `beat` fails after its grace.
            let uuid = UUID().uuidString.lowercased()
            try await cluster.output(
                of: "apply -f -",
                input: "{name: beat, spec: {ping: {uuid: \(uuid), period: 1s, grace: 1s}}}"
            )
            #expect(try await cluster.output(of: "job list").contains("expects pings: every 1s"))
            #expect(try await cluster.ask("HEAD /ping/\(uuid)").status == 200)
            try await eventually("it is down") {
                try await cluster.states(of: "beat") == ["failed", "succeeded"]
            }
            try await eventually("both incidents") {
                let incidents = try await cluster.output(of: "incident list")
                return incidents.contains(/failed +beat/) && incidents.contains(/late +slow/)
            }
        }
    }

    @Test func `measures a run from the ping of its start`() async throws {
        try await with("ping") { cluster, key in
            try await cluster.ask("GET /ping/\(key)/night/start?create=1")
            let started = Date()
            await eventually("the work takes a second") { started.timeIntervalSinceNow < -1 }
            try await cluster.ask("GET /ping/\(key)/night/7")
            try await eventually("it is a run") {
                try await cluster.states(of: "night") == ["failed"]
            }
            let run = try JSON.parse(Array(await cluster.output(of: "run show night -o json").utf8))
            #expect(run["exit"]?["value"] == 7)
            let claimed = try #require(run["claimed"]?.instant, "\(run)")
            #expect(try claimed.duration(to: #require(run["finished"]?.instant)) >= .seconds(1))
        }
    }

    @Test func `calls an executor that was registered by hand and sends no heartbeats`()
        async throws
    {
        try await with("xxl-job") { cluster, key in
            let base = "POST /compat/xxl-job/\(key)"
            let executor = Listener()
            let server = try executor.serve { path in
                // 17 MiB is too large a response, so the node cannot copy the log.
                if path == "/log" {
                    return HTTPResponse(
                        status: 200,
                        body: .bytes(Array(repeating: 32, count: 17 << 20))
                    )
                }
                return path == "/run" ? nil : HTTPResponse(status: 404, body: .bytes([]))
            }
            defer { server.stop() }
            let manifests = """
                - {kind: secret, name: xxl-job-access-token, spec: {value: open-sesame}}
                - {name: a, spec: {executor: {app: shop, handler: a, param: own, id: 7}}}
                """
            try await cluster.output(of: "apply -f -", input: manifests)
            try await cluster.ask(
                "\(base)/jobgroup/save",
                "appname=shop&addressType=1&addressList=http://127.0.0.1:\(server.port)"
            )
            try await cluster.ask("\(base)/jobinfo/trigger", "id=7")
            try await requireEventually { !executor.bodies("/log").isEmpty }
            // The trigger's empty parameter replaces the job's own.
            #expect(executor.bodies("/run").map { $0["executorParams"] } == [""])
            #expect(
                executor.receivedRequests.withLock { $0.allSatisfy { $0.token == "open-sesame" } }
            )
            let trace =
                "java.lang.reflect.InvocationTargetException\n\tat a\nCaused by: Oops: 3\n\tat b"
            let end = executor.bodies("/run")[0].with([
                "handleCode": 500, "handleMsg": .string(trace),
            ])
            try await cluster.ask(
                "\(base)/api/callback",
                String(decoding: JSON.bytes([end]), as: UTF8.self)
            )
            try await eventually("the cause is the reason") {
                try await json(cluster, "\(base)/joblog/pageList").text(at: "data.0.handleMsg")
                    == "Oops: 3"
            }
            try await eventually("the log says what it lacks") {
                let log = try await cluster.rota("run", "logs", "a")
                return (log.out + log.err).contains(
                    "from line 1 on, its log is only at the executor"
                )
            }
        }
    }

    @Test func `acts as the XXL-JOB admin server for executors and scripts`() async throws {
        try await with("xxl-job") { cluster, key in
            let (executor, base) = (Listener(), "POST /compat/xxl-job/\(key)")
            let server = try executor.serve()
            defer { server.stop() }
            // The first request has no token; XXL-JOB reports any error as the code 500.
            let registry =
                #"{"registryKey": "Shop", "registryValue": "http://127.0.0.1:\#(server.port)/"}"#
            #expect(
                try await json(cluster, "POST /compat/xxl-job/api/registry", registry)["code"]
                    == 500
            )
            #expect(try await json(cluster, "\(base)/api/registry", registry)["code"] == 200)
            #expect(
                try await json(cluster, "\(base)/jobgroup/pageList").text(at: "data.0.id") == "1"
            )
            let form =
                "jobGroup=1&executorHandler=demo&scheduleType=CRON&scheduleConf=0+0+1+%3F+*+2"
            let id = try await json(cluster, "\(base)/jobinfo/add", form).text("content")
            #expect(
                try await json(cluster, "\(base)/jobinfo/update", form + "&jobDesc=a+b&id=\(id)")[
                    "code"
                ] == 200
            )
            // In Quartz, weekday 2 is Monday. A new job is stopped, which is `triggerStatus` 0.
            let row = try await json(cluster, "\(base)/jobinfo/pageList", "offset=0")["data"]?
                .items("data").first
            #expect(
                row?["scheduleConf"] == "0 0 1 ? * MON" && row?["triggerStatus"] == 0
                    && row?["jobDesc"] == "a b"
            )
            #expect(
                try await json(cluster, "\(base)/jobinfo/trigger", "id=\(id)&executorParam=x")[
                    "code"
                ] == 200
            )
            await eventually("it is sent") {
                executor.bodies("/run").map { $0["executorParams"] } == ["x"]
            }
            let log = try #require(executor.bodies("/run").first?.text(at: "logId"))
            // The run is reported as failed and then as successful; both calls are accepted.
            for code in [500, 200] {
                let end = #"[{"logId": \#(log), "handleCode": \#(code), "handleMsg": "no"}]"#
                #expect(try await json(cluster, "\(base)/api/callback", end)["code"] == 200)
            }
            try await eventually("the first end counts") {
                try await cluster.states(of: "demo-\(id)") == ["failed"]
            }
            // Rota's own token never reaches an executor that has not sent it.
            #expect(executor.receivedRequests.withLock { $0.allSatisfy { $0.token == nil } })
            #expect(
                try await json(cluster, "\(base)/jobinfo/delete", "ids%5B%5D=\(id)")["code"] == 200
            )
            #expect(try await cluster.items(of: "job list").isEmpty)
        }
    }
}
