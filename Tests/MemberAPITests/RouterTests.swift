import HTTPService
import MemberAPI
import TestSupport
import Testing
import Vocabulary

@Suite struct `Routing` {
    /// A router that takes every caller for `principal`, and knows only the tenant `Old One`.
    private func router(_ routes: [Route], as principal: Principal) -> Router {
        // The last closure finishes each response; here it returns the response unchanged.
        Router(
            routes: routes,
            identify: { _ in principal },
            hasTenant: { $0 == "Old One" }
        ) { $1 }
    }

    private func status(
        _ method: String,
        _ path: String,
        query: [(name: String, value: String)] = [],
        as principal: Principal
    ) async -> Int {
        let routes = [
            Route("GET", "/v1/jobs/{name}", .role(.reader)) { call in
                .text(call.tenant + "/" + call.capture("name"))
            },
            Route("POST", "/v1/jobs/{name}:pause", .role(.operator)) { _ in .text("") },
            Route("GET", "/v1/runs/{id}/log", .cluster) { _ in .text("") },
            Route("GET", "/healthz", .open) { _ in .text("ok") },
        ]
        let request = HTTPRequest(method: method, path: path, query: query)
        return await router(routes, as: principal).respond(request).status
    }

    let reader = Principal(name: "li", tenant: "acme", role: .reader)
    let editor = Principal(name: "wang", tenant: "acme", role: .editor)
    let member = Principal(name: "member", tenant: "*", role: .admin, isMember: true)

    @Test func `allows each role its own routes, and forbids those of higher roles`() async {
        #expect(await status("GET", "/v1/jobs/a", as: reader) == 200)
        #expect(await status("POST", "/v1/jobs/a:pause", as: reader) == 403)
        #expect(await status("POST", "/v1/jobs/a:pause", as: editor) == 200)
        // A `.cluster` route is for the members of the cluster.
        #expect(await status("GET", "/v1/runs/R/log", as: editor) == 403)
        #expect(await status("GET", "/v1/runs/R/log", as: member) == 200)
    }

    @Test func `asks for a token before it tells which paths exist`() async {
        #expect(await status("GET", "/v1/jobs/a", as: .anonymous) == 401)
        #expect(await status("GET", "/v1/nowhere", as: .anonymous) == 401)
        #expect(await status("GET", "/healthz", as: .anonymous) == 200)
    }

    @Test func `answers another tenant's things as if there were none`() async {
        let query = [(name: "tenant", value: "other")]
        #expect(await status("GET", "/v1/jobs/a", query: query, as: reader) == 404)
        #expect(await status("GET", "/v1/jobs/a", query: query, as: member) == 200)
    }

    @Test func `tells a wrong method from a wrong path`() async {
        #expect(await status("PUT", "/v1/jobs/a", as: editor) == 405)
        #expect(await status("GET", "/v1/nowhere", as: editor) == 404)
    }

    @Test func `says which methods there are instead`() async {
        let routes = [
            Route("GET", "/v1/runs", .role(.reader)) { _ in .text("") },
            Route("POST", "/v1/runs", .role(.reader)) { _ in .text("") },
        ]
        let request = HTTPRequest(method: "PUT", path: "/v1/runs")
        let answer = await router(routes, as: editor).respond(request)
        #expect(answer.status == 405)
        #expect(answer.headers.first { $0.name == "Allow" }?.value == "GET, HEAD, POST")
    }

    @Test func `does not authenticate requests to public routes`() async {
        let routes = [Route("GET", "/healthz", .open) { _ in .text("ok") }]
        let router = Router(
            routes: routes,
            identify: { _ in throw Problem(.notSignedIn, .relaying("who?")) }
        ) { $1 }
        let query = [(name: "probe", value: "7")]
        let request = HTTPRequest(method: "GET", path: "/healthz", query: query)
        #expect(await router.respond(request).status == 200)
    }

    @Test(
        arguments: [
            ("acme", 200), ("Default", 400), ("", 400), ("..", 400), ("a b", 400), ("a\n", 400),
            ("a/../b", 400), ("*", 400), ("Old One", 200),
        ]
    )
    func `refuses an invalid tenant name, unless that tenant already exists`(
        tenant: String,
        expected: Int
    ) async {
        let query = [(name: "tenant", value: tenant)]
        #expect(await status("GET", "/v1/jobs/a", query: query, as: member) == expected)
    }

    @Test(
        arguments: [
            // Each row has a pattern, a path, and the captures, or `nil` if they do not match.
            ("/v1/jobs/{name}", "/v1/jobs/etl%2Forders", ["name": "etl/orders"]),
            ("/v1/jobs/{name}:pause", "/v1/jobs/a:pause", ["name": "a"]),
            ("/v1/jobs/{name}:pause", "/v1/jobs/a", nil),
            ("/v1/jobs/{name}", "/v1/jobs/a:pause", nil),
            ("/v1/jobs/{name}", "/v1/jobs/a/b", nil),
            // A malformed escape, and an escape that is not UTF-8.
            ("/v1/jobs/{name}", "/v1/jobs/%zz", nil),
            ("/v1/jobs/{name}", "/v1/jobs/%ff", nil),
        ] as [(String, String, [String: String]?)]
    )
    func `matches paths segment by segment`(
        pattern: String,
        path: String,
        captures: [String: String]?
    ) {
        #expect(PathPattern(pattern).match(PathPattern(path)) == captures)
    }
}
