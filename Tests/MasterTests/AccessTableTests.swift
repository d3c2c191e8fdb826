import MemberAPI
import Documents
import HTTPClient
import LockLease
import Sealing
import TestSupport
import Testing
import Vocabulary

@testable import Master

/// Guards against a route that lacks its access check, or ignores who owns the object.
@Suite(.tags(.integration))
struct `Every route` {
    private func routes(
        _ cluster: MasterCluster
    ) async throws -> [(method: String, pattern: String)] {
        (try await cluster.ask("GET", "/v1").document["routes"]?.array ?? []).compactMap {
            $0.string?.split(separator: " ")
        }.map { (String($0[0]), String($0[1])) }
    }

    @Test func `admits exactly the callers that the access table lists`() async throws {
        let cluster = try await MasterCluster()
        var tokens = [
            ("nobody", "none"),
            ("stranger", try await cluster.token(tenant: "other", role: .admin)),
        ]
        for tenant in ["acme", "*"] {
            for role in Role.allCases {
                let made = try await cluster.ask(
                    "POST",
                    "/v1/tokens",
                    ["name": "li", "tenant": .string(tenant), "role": .string(role.word)]
                )
                tokens.append(("\(role.word) of \(tenant)", made.document.text("token")))
            }
        }
        // Each user makes a personal token as an admin, and is then changed as the name says.
        for (name, change): (String, Value) in [
            ("admin", [:]), ("admin-made-reader", ["role": "reader"]),
            ("admin-removed", ["role": .null]),
            ("admin-limited-to-an-app", ["app": "shop"]),
        ] {
            let browser = try await Browser(
                cluster,
                as: ["name": .string(name), "role": "admin"],
                in: "acme"
            )
            tokens.append(("personal token of \(name)", try await browser.personalToken()))
            #expect(
                try await cluster.ask("PATCH", "/v1/users/\(name)?tenant=acme", change).status
                    == 200
            )
        }
        for role in ["worker", "operator"] {
            let wanted: Value = [
                "name": "li", "tenant": "acme", "role": .string(role), "app": "acme",
            ]
            tokens.append(
                (
                    "\(role) of the app acme",
                    try await cluster.ask("POST", "/v1/tokens", wanted).document.text("token")
                )
            )
        }
        var table = "The columns: \(tokens.map(\.0).joined(separator: ", ")).\n\n"
        for (method, pattern) in try await routes(cluster) {
            // Whoever gets in is refused for the unknown parameter, so that nothing is changed.
            let path = pattern.replacing(/\{\w+\}/, with: "acme") + "?tenant=acme&unknown=1"
            for (_, token) in tokens {
                let status = try await cluster.ask(method, path, token: token).status
                table += [401, 403, 404].contains(status) ? "\(status) " : " in "
            }
            table += " \(method) \(pattern)\n"
        }
        try expectGolden(table, named: "access.txt")
        try await cluster.end()
    }

    @Test func `that changes what all apps share refuses the admin of one app`() async throws {
        let cluster = try await MasterCluster()
        let wanted: Value = ["name": "a", "role": "admin", "tenant": "*", "app": "shop"]
        let token = try await cluster.ask("POST", "/v1/tokens", wanted).document.text("token")
        let paths = try await cluster.ask("GET", "/v1/openapi.json").document["paths"]
        // The app's admin sees these objects, which are named like the app.
        let items: Value = [
            ["kind": "pool", "name": "shop", "spec": ["limit": 1]],
            ["kind": "channel", "name": "shop", "spec": ["type": "sendmail", "to": "ada"]],
            ["kind": "template", "name": "shop", "spec": ["text": "x"]],
            ["kind": "policy", "name": "shop", "spec": ["when": "lost", "channel": "shop"]],
        ]
        #expect(try await cluster.ask("POST", "/v1/apply", ["items": items]).status == 200)
        var admitted: [String] = []
        for (method, pattern) in try await routes(cluster) where method != "GET" {
            let operation = paths?[pattern]?[method.lowercased()]
            let body = operation?["requestBody"]?["content"]?["application/json"]
            let path = pattern.replacing("{tenant}", with: "default").replacing(
                /\{\w+\}/,
                with: "shop"
            )
            let example = body?["example"] ?? body?["schema"]?["examples"]?.array?.first
            let belongsToOneApp = ["/v1/jobs/", "/v1/runs/", "/v1/sessions", "/v1/whoami"].contains(
                where: pattern.hasPrefix
            )
            // A route that admits a caller without a token has no access check to test.
            guard !belongsToOneApp,
                try await cluster.send(method, path, example, token: "none").status == 401
            else { continue }
            // Send a precondition, so that a change is not refused for lack of one.
            let headers = pattern.contains("{name}") ? ["If-Match": "*"] : [:]
            let status = try await cluster.send(
                method,
                path,
                example,
                headers: headers,
                token: token
            )
            .status
            // The golden file lists the exceptions: the routes that let this token in.
            if ![401, 403].contains(status) { admitted.append("\(status) \(method) \(pattern)") }
        }
        try expectGolden(admitted.joined(separator: "\n") + "\n", named: "app-changes.txt")
        try await cluster.end()
    }

    @Test func `but the backup refuses a backup token`() async throws {
        let cluster = try await MasterCluster()
        let wanted: Value = ["name": "nightly", "role": "backup", "tenant": "*"]
        let token = try await cluster.ask("POST", "/v1/tokens", wanted).document.text("token")
        var admitted: [String] = []
        for (method, pattern) in try await routes(cluster) {
            let path = pattern.replacing(/\{\w+\}/, with: "acme")
            let status = try await cluster.send(method, path, token: token).status
            // Open routes treat it like any stranger.
            guard ![401, 403].contains(status),
                try await cluster.send(method, path, token: "none").status == 401
            else { continue }
            admitted.append("\(status) \(method) \(pattern)")
        }
        #expect(admitted == ["200 GET /v1/cluster/backup"])
        #expect(
            // The token cannot be exchanged for a session either.
            try await cluster.send("POST", "/v1/sessions", ["token": .string(token)]).status == 403
        )
        // A backup token must be for all tenants, and for no app.
        for wrong: Value in [
            ["name": "a", "role": "backup"], wanted.with(["tenant": "shop"]),
            wanted.with(["app": "shop"]),
        ] {
            #expect(try await cluster.send("POST", "/v1/tokens", wrong).text.contains("--cluster"))
        }
        try await cluster.end()
    }

    /// Creates a channel, template, policy, message, silence and window that must stay hidden.
    ///
    /// Returns the ids of those that have no name, by the noun in their path.
    private func makeHiddenObjects(_ cluster: MasterCluster) async throws -> [String: String] {
        let items: Value = [
            ["kind": "channel", "name": "hidden", "spec": ["type": "sendmail", "to": "ada"]],
            ["kind": "template", "name": "hidden", "spec": ["text": "x"]],
            ["kind": "policy", "name": "hidden", "spec": ["when": "lost", "channel": "hidden"]],
        ]
        _ = try await cluster.ask("POST", "/v1/apply", ["items": items])
        let message = try await cluster.ask(
            "POST",
            "/v1/messages",
            ["channel": "hidden", "text": "x"]
        )
        let silence = try await cluster.ask("POST", "/v1/silences", ["subject": "hidden"])
        #expect([message.status, silence.status] == [202, 201])
        let end = cluster.master.context.clock.now.advanced(by: .seconds(600))
        let window = try await cluster.ask(
            "POST",
            "/v1/windows",
            ["jobs": ["hidden"], "until": .of(end)]
        )
        #expect(window.status == 201)
        return [
            "windows": window.document.text("id"), "messages": message.document.text("id"),
            "silences": silence.document.text("id"),
        ]
    }

    /// Another tenant gets 404, which does not reveal that an object exists, and 403 for nodes and
    /// the cluster.
    ///
    /// The app "hid" owns "hid/own", but not "hidden", which only begins like it.
    @Test func `hides another tenant's things, and another app's`() async throws {
        let cluster = try await MasterCluster()
        let job = try await cluster.makeJob(
            "hidden",
            ["shell": "true", "schedule": "@daily", "overlap": "queue"]
        )
        let run = try await TestRuns(cluster).start(job)[0].run
        let start =
            try await cluster.ask("POST", "/v1/jobs/hidden/runs").document["trigger"]?.integer ?? 0
        _ = try await cluster.ask(
            "PUT",
            "/v1/calendars/hidden",
            ["spec": [:]],
            headers: ["If-None-Match": "*"]
        )
        _ = try await cluster.ask("POST", "/v1/users", ["name": "hidden"])
        let hiddenToken = try await cluster.ask("POST", "/v1/tokens", ["name": "hidden"]).document
        let stranger = try await cluster.token(tenant: "other", role: .admin)
        let appAdmin: Value = ["name": "app", "role": "admin", "app": "hid"]
        let appToken = try await cluster.ask("POST", "/v1/tokens", appAdmin).document.text("token")
        // What fills the placeholder after each noun of a path; all others get "hidden".
        let ids = [
            "runs": "\(run)", "triggers": "\(start)", "tokens": hiddenToken.text("id"),
            "tenants": "default",
        ].merging(try await makeHiddenObjects(cluster)) { $1 }
        for (method, pattern) in try await routes(cluster)
        where pattern != "/v1/events" && (method == "GET" || pattern.contains("{")) {
            let noun = String(pattern.split(separator: "/").dropFirst().first ?? "")
            let path = pattern.replacing("{version}", with: "1").replacing(
                /\{\w+\}/,
                with: ids[noun] ?? "hidden"
            )
            let (query, body) = Self.requiredInput(of: method, pattern)
            let headers = pattern.contains("{name}") ? ["If-Match": "\"1\""] : [:]
            for (token, refusals) in [
                (stranger, ["nodes", "cluster"].contains(noun) ? [403] : [404]),
                (appToken, [403, 404]),
            ] {
                let answer = try await cluster.send(
                    method,
                    path + query,
                    body,
                    headers: headers,
                    token: token
                )
                let readsOwnTenant = token == appToken && noun == "tenants" && method == "GET"
                // A request that names nothing hidden may succeed, but must not reveal anything.
                let maySucceed = path == pattern || readsOwnTenant
                #expect(
                    maySucceed ? !answer.text.contains("hidden") : refusals.contains(answer.status),
                    "\(method) \(path): \(answer.text)"
                )
            }
        }
        try await cluster.makeJob("hid/own")
        #expect(
            try await cluster.ask("POST", "/v1/jobs/hid%2Fown/runs", token: appToken).status == 201
        )
        try await cluster.end()
    }

    @Test func `is described with the headers about tenants that it reads`() async throws {
        let cluster = try await MasterCluster()
        let paths =
            try await cluster.ask("GET", "/v1/openapi.json").document["paths"]?.object ?? [:]
        func readers(of header: Value) -> Set<String> {
            var found: Set<String> = []
            for (path, operations) in paths {
                for (method, operation) in operations.object ?? [:] {
                    let headers = operation.items("parameters").filter { $0["in"] == "header" }
                    guard headers.contains(where: { $0["name"] == header }) else { continue }
                    found.insert("\(method) \(path)")
                }
            }
            return found
        }
        let only = readers(of: "Rota-Only-Tenant")
        #expect(only == ["get /v1/tokens", "get /v1/users", "delete /v1/tokens/{id}"])
        #expect(readers(of: "Rota-New-Tenant").isSuperset(of: ["post /v1/jobs", "post /v1/apply"]))
        try await cluster.end()
    }

    @Test func `is described, with all that it takes`() async throws {
        let cluster = try await MasterCluster()
        let paths = try await cluster.ask("GET", "/v1/openapi.json").document["paths"]
        for route in MasterAPI.routes(cluster.master.context)
        where route.pattern.hasPrefix("/v1") && route.access != .cluster {
            let operation = try #require(
                paths?[route.pattern]?[route.method.lowercased()],
                "\(route.pattern)"
            )
            let fields =
                operation["requestBody"]?["content"]?["application/json"]?["schema"]?["properties"]?
                .object ?? [:]
            let parameters = (operation["parameters"]?.array ?? []).map {
                ($0.text("name"), $0["schema"] ?? [:])
            }
            for (name, schema) in parameters + fields.map({ ($0, $1) }) {
                // Every parameter and body field must have a schema that is not empty.
                #expect(schema != [:], "\(name) of \(route.pattern)")
            }
        }
        try await cluster.end()
    }

    /// What a route needs before it looks for its object.
    private static func requiredInput(
        of method: String,
        _ pattern: String
    ) -> (query: String, Value?) {
        let span: Value = ["from": "2026-01-01T00:00:00Z", "to": "2026-01-02T00:00:00Z"]
        if pattern.hasSuffix(":backfill") { return ("", span) }
        if pattern.hasSuffix(":rename") { return ("", ["name": "another"]) }
        if pattern.hasSuffix(":mark") { return ("", ["state": "skipped"]) }
        if pattern.hasSuffix("graph:retry") { return ("?at=2026-01-01T00:00:00Z", nil) }
        if pattern.hasSuffix("timers:batch") { return ("", ["items": [["key": "a", "in": "1h"]]]) }
        if method == "PUT", pattern.contains("/timers/") { return ("", ["in": "1h"]) }
        let isOfJob = method == "PUT" && pattern.hasPrefix("/v1/jobs/")
        return ("", isOfJob ? ["spec": ["shell": "true"]] : nil)
    }
}
