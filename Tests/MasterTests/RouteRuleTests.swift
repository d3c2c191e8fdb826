import API
import HTTPService
import LockLease
import MemberAPI
import Operations
import TestSupport
import Testing
import Vocabulary

@testable import Master

/// Guards against answers that look like one to a question that nobody has understood.
@Suite struct `A route that validates its input` {
    private let reader = Principal(name: "li", tenant: "acme", role: .admin)

    private func ask(
        _ method: String = "GET",
        _ query: [(name: String, value: String)] = [],
        type: String? = nil,
        body: String = ""
    ) async -> (status: Int, text: String) {
        let routes = [
            Route(
                "GET",
                "/x",
                .role(.reader),
                takes: ["limit", .list("state"), .toggle("watch")]
            ) { call in
                .text("\(call.values("state")) \(call.watches)")
            },
            Route("POST", "/x", .role(.reader), takes: [.dryRun], body: ["reason"]) {
                .text("\($0.isDryRun)")
            },
            // This body may have no field, and "no" is the reason for refusing `environment`.
            Route("PUT", "/x", .role(.reader), body: .only([], not: ["environment": "no"])) { _ in
                .text("done")
            },
        ]
        let router = Router(routes: routes, identify: { [reader] _ in reader }) { $1 }
        let request = HTTPRequest(
            method: method,
            path: "/x",
            query: query,
            headers: type.map { [(name: "content-type", value: $0)] } ?? [],
            body: Array(body.utf8)
        )
        let answer = await router.respond(request)
        guard case .bytes(let bytes) = answer.body else { return (answer.status, "") }
        return (answer.status, String(decoding: bytes, as: UTF8.self))
    }

    @Test func `refuses an unknown parameter, and suggests the right one`() async {
        let answer = await ask("GET", [("status", "failed")])
        #expect(answer.status == 400)
        #expect(answer.text.contains("There is no parameter status here: did you mean state?"))
        #expect(await ask("GET", [("tenant", "acme"), ("limit", "3")]).status == 200)
    }

    @Test func `combines repeated filters, and refuses other repeated parameters`() async {
        let states = [(name: "state", value: "failed,lost"), (name: "state", value: "killed")]
        // The route responds with its `state` values, and whether `watch` is on.
        #expect(await ask("GET", states).text == #"["failed", "lost", "killed"] false"#)
        #expect(await ask("GET", [("limit", "1"), ("limit", "2")]).status == 400)
        #expect(await ask("GET", [("tenant", "acme"), ("tenant", "acme")]).status == 400)
    }

    @Test(
        arguments: [
            ("1", 200, "true"), ("true", 200, "true"), ("0", 200, "false"), ("false", 200, "false"),
            ("", 400, ""), ("yes", 400, ""), ("TRUE", 400, ""), ("2", 400, ""),
        ]
    )
    func `reads every switch alike`(text: String, status: Int, meaning: String) async {
        let trial = await ask("POST", [("dry_run", text)])
        let watch = await ask("GET", [("watch", text)])
        #expect(trial.status == status && watch.status == status)
        if status == 200 { #expect(trial.text == meaning && watch.text == "[] \(meaning)") }
    }

    @Test func `refuses dry_run if it does not support it, and does nothing`() async {
        let answer = await ask("PUT", [("dry_run", "1")])
        #expect(answer.status == 400 && answer.text.contains("so nothing was done"))
    }

    @Test(
        arguments: [
            // A body that is not a JSON object gets 400, and a field that is not allowed gets 422.
            ("POST", #"{"reason":"x"}"#, 200), ("POST", "", 200), ("POST", "not json", 400),
            ("POST", #"{"reson":"x"}"#, 422), ("POST", "[]", 400), ("PUT", "{}", 200),
            ("PUT", #"{"environment":{}}"#, 422), ("PUT", #"{"other":1}"#, 422),
        ]
    )
    func `reads the body that it was sent`(method: String, body: String, status: Int) async {
        #expect(await ask(method, body: body).status == status)
    }

    @Test(
        arguments: [
            (nil, 200), ("application/json", 200), ("application/json; charset=utf-8", 200),
            ("application/merge-patch+json", 200), ("application/x-www-form-urlencoded", 200),
            ("text/plain;charset=UTF-8", 200), ("application/xml", 415), ("text/html", 415),
            ("multipart/form-data; boundary=x", 415), ("application/yaml", 200),
        ] as [(String?, Int)]
    )
    func `accepts JSON, YAML and the default content types of common clients`(
        type: String?,
        status: Int
    ) async {
        #expect(await ask("POST", type: type, body: "{}").status == status)
    }
}

@Suite struct `Conditions of a request` {
    private let key = ObjectKey(tenant: "t", kind: .job, name: "a")

    private func conditions(_ headers: [(String, String)]) throws -> Conditions {
        try Conditions(
            HTTPRequest(
                method: "PUT",
                path: "/",
                headers: headers.map { (name: $0.0, value: $0.1) }
            )
        )
    }

    private func record(_ version: Int64) -> ObjectRecord {
        ObjectRecord(
            key: key,
            uid: UID("u"),
            version: Version(version),
            revision: .zero,
            isDeleted: false,
            body: [],
            digest: .zero,
            createdAt: .epoch,
            updatedAt: .epoch,
            author: "li"
        )
    }

    @Test(
        arguments: [
            // The record is at version 1, so the header is met if it lists 1 or is `*`.
            ("\"1\"", true), ("\"1\", \"8\"", true), ("\"8\",\"1\"", true), ("W/\"1\"", true),
            ("1", true), ("*", true), ("\"9\"", false), ("\"8\", \"9\"", false),
        ]
    )
    func `match one version, several, or any with If-Match`(text: String, isMet: Bool) throws {
        let conditions = try conditions([("if-match", text)])
        let expecting = try conditions.expectation(of: key, on: record(1))
        #expect((expecting == .version(Version(1))) == isMet)
        if isMet {
            try conditions.check(record(1))
        } else {
            let problem = #expect(throws: Problem.self) { try conditions.check(record(1)) }
            #expect(problem?.kind == .changed)
        }
    }

    @Test func `fail If-Match * and pass If-None-Match * for a missing object`() throws {
        let any = try conditions([("if-match", "*")])
        let problem = #expect(throws: Problem.self) { try any.expectation(of: key, on: nil) }
        #expect(problem?.kind == .changed)
        let none = try conditions([("if-none-match", "*")])
        #expect(try none.expectation(of: key, on: nil) == .absent)
        #expect(try conditions([]).expectation(of: key, on: nil) == nil)
        #expect(try conditions([]).isUnconditional && !any.isUnconditional && !none.isUnconditional)
    }

    @Test func `detect from If-None-Match that the client has the current version`() throws {
        #expect(try conditions([("if-none-match", "\"1\"")]).isKnown(record(1)))
        #expect(try !conditions([("if-none-match", "\"1\"")]).isKnown(record(2)))
        #expect(try !conditions([("if-none-match", "\"abc\"")]).isKnown(record(2)))
        #expect(try !conditions([]).isKnown(record(1)))
        #expect(throws: Problem.self) { try conditions([("if-match", "abc")]) }
    }
}

extension Call {
    fileprivate var watches: Bool {
        request.parameter("watch").flatMap(QueryBoolean.parse) ?? false
    }
}

extension Conditions {
    /// The precondition for a commit, given the `present` record; `nil` if the caller set none.
    ///
    /// - Throws: 412 for `If-Match: *` if the object does not exist.
    fileprivate func expectation(
        of key: ObjectKey,
        on present: ObjectRecord?
    ) throws -> EditExpectation? {
        do {
            return try expectation.edit(of: key, on: present)
        } catch {
            throw error.problem.naming(headersFor: key)
        }
    }

    /// Checks the conditions at once, for actions that don't write `present`, such as a run's
    /// start.
    fileprivate func check(_ present: ObjectRecord) throws {
        try expectation.check(present)
    }
}
