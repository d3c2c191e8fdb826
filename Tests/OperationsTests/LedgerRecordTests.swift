// What operations keep in the ledger and the list, whichever release wrote it.

import Documents
import LockLease
import Manifests
import Testing
import Vocabulary

@testable import Operations

private func text(_ value: Value) -> String { String(decoding: JSON.bytes(value), as: UTF8.self) }
private func parsed(_ text: String) throws -> Value { try JSON.parse(Array(text.utf8)) }
private func second(_ number: Int64) -> Instant { Instant(unixSeconds: number) }

@Suite struct `The stored record` {
    /// Decodes `stored` and encodes it again, with the nonce "t" in the field `turn`.
    private func notifier(_ stored: String) -> String {
        String(decoding: NotifierRecord(Array(stored.utf8)).bytes(nonce: "t"), as: UTF8.self)
    }

    @Test func `of the notifier preserves its send rates and recorded failures`() {
        let stored = #"""
            {"commit":7,"epoch":3,"node":"n1","omissions":{"shop":{"at":"1970-01-01T00:00:03Z",\#
            "more":1,"what":"w"}},"paces":{"a":null,"b":{"starts":[1]}},\#
            "read":"1970-01-01T00:00:01Z","turn":"t","worked":"1970-01-01T00:00:02Z"}
            """#
        #expect(notifier(stored) == stored)
        let record = NotifierRecord(Array(stored.utf8))
        #expect(
            record.node == "n1" && record.lastActive == second(2) && record.sendRates.count == 2
        )
        #expect(record.checkpoint.position == EventPosition(epoch: 3, commit: 7))
        #expect(record.checkpoint.readUntil == second(1))
        let troubles = record.incidents(since: .epoch, at: second(4))
        #expect(troubles.map(\.tenant) == ["shop"] && troubles.map(\.what.text) == ["w"])
    }

    @Test func `of the notifier falls back to defaults if it is malformed`() {
        let least = #"""
            {"commit":null,"epoch":null,"node":"","omissions":{},"paces":{},\#
            "read":"1970-01-01T00:00:00Z","turn":"t","worked":null}
            """#
        let odd = #"""
            {"epoch":3,"commit":"7","node":1,"paces":[],"read":1,"turn":"u","more":1}
            """#
        for stored in [least, odd, "", "[]"] { #expect(notifier(stored) == least) }
        // A row has the stored epoch and the one that is read, which is clamped to 32 bits.
        for (epoch, read) in [("null", 0), ("-1", 0), ("5000000000", UInt32.max)] {
            let record = NotifierRecord(Array(#"{"commit":7,"epoch":\#(epoch)}"#.utf8))
            #expect(record.checkpoint.position == EventPosition(epoch: read, commit: 7))
        }
    }

    @Test func `of a login has its password, link and sessions`() throws {
        let stored = #"""
            {"link":{"address":"","browser":"","created":"1970-01-01T00:00:01Z",\#
            "expires":"1970-01-01T00:00:05Z","id":"l","issuer":null},"password":"hash",\#
            "password_issuer":"shop","sessions":[{"address":"a","browser":"b",\#
            "created":"1970-01-01T00:00:02Z","expires":"1970-01-01T00:00:06Z","id":"s",\#
            "issuer":"*"}]}
            """#
        let login = Login(try parsed(stored), at: second(4))
        #expect(text(login.value) == stored)
        #expect(login.password == "hash" && login.passwordIssuer == .tenant("shop"))
        let session = try #require(login.sessions.first)
        #expect([session.id, session.address, session.browser] == ["s", "a", "b"])
        #expect(session.created == second(2) && session.issuer == .cluster)
        #expect(login.link?.issuer == .unknown)
        // The link expires at second 5, and the session at second 6.
        let later = Login(try parsed(stored), at: second(5))
        #expect(later.link == nil && later.sessions.count == 1)
        #expect(Login(try parsed(stored), at: second(6)).sessions.isEmpty)
    }

    @Test func `of a login drops links and sessions without times, and keeps 20 sessions`() throws {
        let least = #"""
            {"link":null,"password":null,"password_issuer":null,"sessions":[]}
            """#
        let odd = #"""
            {"link":{"expires":"1970-01-01T00:00:05Z"},"password":1,"password_issuer":2,\#
            "sessions":[1,{"created":"1970-01-01T00:00:01Z"}]}
            """#
        #expect(text(Login(nil, at: .epoch).value) == least)
        #expect(text(Login(try parsed(odd), at: .epoch).value) == least)
        let passes = (0...20).map { number -> Value in
            ["id": .string("\(number)"), "created": .of(second(1)), "expires": .of(second(2))]
        }
        let login = Login(["sessions": .array(passes)], at: .epoch)
        // The limit applies when the login is written, which drops the first session.
        #expect(login.sessions.count == 21)
        #expect(login.value.items("sessions").map { $0.text("id") } == (1...20).map { "\($0)" })
    }

    @Test func `of an app's sets has each with its build`() throws {
        var sets = DeclaredSets(nil)
        #expect(
            text(sets.value) == #"""
                {"build":0,"heard":"1970-01-01T00:00:00Z","sets":[],"since":"1970-01-01T00:00:00Z"}
                """#
        )
        sets.declare(["b", "a"], of: 7, at: second(1))
        // `adopt` adds a set for jobs that are in none, and leaves the current build at 7.
        sets.adopt(["c"], of: 6, at: second(2))
        let stored = #"""
            {"build":7,"heard":"1970-01-01T00:00:00Z","sets":[{"build":7,"names":["a","b"],\#
            "seen":"1970-01-01T00:00:01Z"},{"build":6,"names":["c"],\#
            "seen":"1970-01-01T00:00:02Z"}],"since":"1970-01-01T00:00:01Z"}
            """#
        #expect(text(sets.value) == stored)
        #expect(DeclaredSets(try parsed(stored)) == sets)
        let odd: Value = ["build": "7", "sets": [1, ["names": "a"]], "more": 1]
        let fixed = #"""
            {"build":0,"heard":"1970-01-01T00:00:00Z","sets":[{"build":0,"names":[],\#
            "seen":"1970-01-01T00:00:00Z"},{"build":0,"names":["a"],\#
            "seen":"1970-01-01T00:00:00Z"}],"since":"1970-01-01T00:00:00Z"}
            """#
        #expect(text(DeclaredSets(odd).value) == fixed)
    }

    @Test func `of pings has only what was heard`() throws {
        var state = PingState(nil)
        #expect(text(state.value) == "{}")
        #expect(PingState(["ended": 1, "down": "true", "rid": 2, "more": 1]) == state)
        _ = state.record(.failure("why"), id: "a", body: "", at: second(1))
        // `last` has the id of the last end ping, and whether it reported success.
        let failed = #"{"down":true,"ended":"1970-01-01T00:00:01Z","last":"a false"}"#
        #expect(text(state.value) == failed)
        #expect(PingState(try parsed(failed)) == state)
        _ = state.record(.start, id: "b", body: "x", at: second(2))
        let started = #"""
            {"down":true,"ended":"1970-01-01T00:00:01Z","rid":"b",\#
            "started":"1970-01-01T00:00:02Z","text":"x\n"}
            """#
        #expect(text(state.value) == started)
        #expect(PingState(try parsed(started)) == state)
    }

    @Test func `of a user has every field, and no role that is unknown`() throws {
        var user = try User(name: "ada")
        let least = #"""
            {"cluster_role":null,"kind":"user","language":null,"mail":null,"name":"ada",\#
            "roles":{},"subject":null,"zone":null}
            """#
        #expect(text(user.value) == least)
        let odd: Value = ["name": "ada", "mail": 1, "roles": ["a": "king", "b": 1], "more": 1]
        #expect(User(odd.with(["cluster_role": "king"])) == user)
        #expect(User(Value.null).name.isEmpty)
        user.mail = "m"
        user.language = "zh"
        user.zone = "UTC"
        user.roles = ["shop": .editor]
        user.clusterRole = .reader
        user.subject = ""
        let stored = #"""
            {"cluster_role":"reader","kind":"user","language":"zh","mail":"m","name":"ada",\#
            "roles":{"shop":"editor"},"subject":"","zone":"UTC"}
            """#
        #expect(text(user.value) == stored)
        #expect(User(try parsed(stored)) == user)
    }
}
