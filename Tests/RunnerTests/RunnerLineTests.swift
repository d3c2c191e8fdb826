// The lines between node and runner, byte for byte: two releases meet there during an upgrade.

import Documents
import LockLease
import LogSink
import Messages
import Testing
import Vocabulary

@testable import Runner

@Suite struct `The encoded line` {
    private static let digest = String(repeating: "ab", count: 16)
    private static let order = #"""
        {"attempt":2,"body":"{\"spec\":{\"shell\":\"true\"}}","cause":"manual","detail":"ada",\#
        "digest":"\#(digest)","fence":41,"inputs":{"a":"b"},"instant":1000,"job":"J",\#
        "name":"etl","node":"n1","run":"R","session":9,"shard":3,"shards":4,"tenant":"shop"}
        """#
    private static let report = #"""
        {"attempt":2,"exit":"exit 3","fence":41,"instant":1000,"job":"J","reason":"why",\#
        "results":{"a":"b"},"retry":5,"run":"R","shard":3,"shards":4,"state":"failed"}
        """#

    private let run = RunID("R")
    private let key = RunKey(
        job: UID("J"),
        scheduledTime: Instant(unixSeconds: 1),
        shard: Shard(index: 3, of: 4),
        attempt: 2
    )

    private func text(_ line: [UInt8]) -> String { String(decoding: line, as: UTF8.self) }
    private func parsed(_ text: String) throws -> Value { try JSON.parse(Array(text.utf8)) }

    /// The names of those members of `document` without which `isRead` fails.
    ///
    /// It also expects that an unknown member is ignored, and that a member that is `null` or of a
    /// wrong type counts as left out.
    private func requiredFields(of document: String, _ isRead: (Value) -> Bool) throws -> String {
        let members = try #require(try parsed(document).object)
        #expect(isRead(Value.object(members).with(["more": 1])))
        return members.keys.sorted().filter { name in
            let isNeeded = !isRead(.object(members.filter { $0.key != name }))
            for odd: Value in [.null, []] {
                #expect(isRead(Value.object(members).with([name: odd])) != isNeeded, "\(name)")
            }
            return isNeeded
        }.joined(separator: " ")
    }

    /// Expects `request` to be encoded as `line` and decoded from it, with `names` required.
    private func expectLine(_ request: RunnerRequest, _ line: String, requires names: String) throws
    {
        #expect(text(request.line) == line)
        #expect(RunnerRequest(line: Array(line.utf8)) == request)
        #expect(
            try requiredFields(of: line) { RunnerRequest(line: JSON.bytes($0)) != nil } == names
        )
    }

    private func expectLine(event: RunnerEvent, _ line: String, requires names: String) throws {
        #expect(text(event.line) == line)
        #expect(RunnerEvent(line: Array(line.utf8)) == event)
        #expect(try requiredFields(of: line) { RunnerEvent(line: JSON.bytes($0)) != nil } == names)
    }

    @Test func `of an order has its secrets beside it, not in it`() throws {
        var order = try #require(RunOrder(try parsed(Self.order)))
        #expect(
            order.grant.key == key && order.grant.run == run
                && order.grant.fence == FencingToken(41)
        )
        #expect(order.name == ObjectKey(tenant: "shop", kind: .job, name: "etl"))
        #expect(order.node == NodeName("n1") && order.session == SessionID(9))
        #expect(order.grant.cause.detail == "ada" && order.grant.inputs == ["a": "b"])
        try expectLine(
            event: .known(order),
            #"{"order":\#(Self.order),"word":"known"}"#,
            requires: "order word"
        )
        order.secrets = DecryptedSecrets(["db": "x"])
        // Secrets are sent in Base64, in which "x" is "eA==".
        let start = #"{"order":\#(Self.order),"secrets":{"db":"eA=="},"word":"start"}"#
        try expectLine(.start(order), start, requires: "order word")
        let needed = "attempt body cause digest fence instant job name node run session shard"
        #expect(
            try requiredFields(of: Self.order) { RunOrder($0) != nil } == needed + " shards tenant"
        )
        order.grant.inputs = [:]
        #expect(order.value["inputs"] == nil)
    }

    @Test func `of a batch of orders has its definitions and a table of runs`() throws {
        let order = try #require(RunOrder(try parsed(Self.order)))
        let other = try #require(
            RunOrder(try parsed(Self.order).with(["run": "S", "inputs": .null]))
        )
        let line = #"""
            {"definitions":[\#(text(JSON.bytes(order.sharedValue)))],"runs":{"common":{\#
            "attempt":2,"cause":"manual","definition":0,"detail":"ada","fence":41,"instant":1000,\#
            "job":"J","shard":3,"shards":4},"varying":{"inputs":[{"a":"b"},null],\#
            "run":["R","S"]}},"word":"start-batch"}
            """#
        let batch = try #require(OrderBatch(leading: [order, other]))
        try expectLine(.startBatch(batch), line, requires: "runs word")
        // A column with fewer values than there are runs makes the whole line unreadable.
        #expect(RunnerRequest(line: Array(line.replacing(",null]", with: "]").utf8)) == nil)
    }

    @Test func `of a batch of reports has what they have in common once`() throws {
        let value = try parsed(Self.report).with(["results": .null, "retry": .null])
        let reports = [value, value.with(["run": "S", "fence": 42])].compactMap { RunReport($0) }
        let line = #"""
            {"table":{"common":{"attempt":2,"exit":"exit 3","instant":1000,"job":"J",\#
            "reason":"why","shard":3,"shards":4,"state":"failed"},\#
            "varying":{"fence":[41,42],"run":["R","S"]}},"word":"report-batch"}
            """#
        try expectLine(event: .reportBatch(reports), line, requires: "table word")
        // An invalid value in a column spoils one report, and one in `common` spoils them all.
        let damaged = RunnerEvent(line: Array(line.replacing("42]", with: "null]").utf8))
        #expect(damaged == .reportBatch([reports[0]], unreadable: [RunID("S")]))
        let unreadable = RunnerEvent(line: Array(line.replacing("failed", with: "?").utf8))
        #expect(unreadable == .reportBatch([], unreadable: reports.map(\.run)))
    }

    @Test func `of a report is of a run that has ended`() throws {
        let value = try parsed(Self.report)
        let report = try #require(RunReport(value))
        #expect(report.key == key && report.run == run && report.fence == FencingToken(41))
        #expect(report.exit == .code(3) && report.retry == .after(.milliseconds(5)))
        #expect(report.reason == "why" && report.results == ["a": "b"])
        let line = #"{"report":\#(Self.report),"word":"report"}"#
        try expectLine(event: .report(report), line, requires: "report word")
        let needed = "attempt fence instant job run shard shards state"
        #expect(try requiredFields(of: Self.report) { RunReport($0) != nil } == needed)
        // Neither state is that of an ended run, and there are only 4 shards.
        for odd: [String: Value] in [["state": "running"], ["state": "new"], ["shard": 5]] {
            #expect(RunReport(value.with(odd)) == nil)
        }
        // Optional fields with invalid values are read as if they were missing.
        let odd = value.with(["exit": "x 1", "reason": 1, "results": ["a": 1], "retry": "5"])
        let least = #"""
            {"attempt":2,"fence":41,"instant":1000,"job":"J","reason":"","run":"R","shard":3,\#
            "shards":4,"state":"failed"}
            """#
        #expect(RunReport(odd).map { text(JSON.bytes($0.value)) } == least)
    }

    @Test func `of a request of version 1 requires all its fields`() throws {
        let hello = #"{"address":"h:1","newest":3,"version":1,"word":"hello"}"#
        try expectLine(.hello(ProtocolVersions(1...3), address: "h:1"), hello, requires: "word")
        try expectLine(.hold(path: "/x"), #"{"path":"/x","word":"hold"}"#, requires: "path word")
        try expectLine(.trust(nil), #"{"word":"distrust"}"#, requires: "word")
        let until = MonotonicInstant(sinceBoot: .nanoseconds(7))
        let trust = SessionTrust(session: SessionID(9), until: until, grace: .milliseconds(5))
        let trusting = #"{"grace":5,"session":9,"until":7,"word":"trust"}"#
        try expectLine(.trust(trust), trusting, requires: "grace session until word")
        try expectLine(.recorded(run), #"{"run":"R","word":"recorded"}"#, requires: "run word")
        try expectLine(
            .stop(grace: .seconds(2)),
            #"{"grace":2000,"word":"stop"}"#,
            requires: "grace word"
        )
        let outcome = CallbackOutcome(succeeded: true, message: "m")
        let callback = #"""
            {"message":"m","number":3,"run":"R","succeeded":true,"token":"t","word":"callback"}
            """#
        let needed = "message number run succeeded token word"
        try expectLine(.callback(3, run, token: "t", outcome), callback, requires: needed)
        let kill = #"{"at":0,"author":"ada","grace":5,"run":"R"}"#
        let order = KillOrder(run: run, author: "ada", grace: .milliseconds(5), requestedAt: .epoch)
        try expectLine(.kill(order), #"{"order":\#(kill),"word":"kill"}"#, requires: "order word")
        #expect(try requiredFields(of: kill) { KillOrder($0) != nil } == "at author run")
        let policy = #"{"age":5000,"at":0,"bytes":9,"runs":3}"#
        let retention = LogRetention(age: .seconds(5), runsPerJob: 3, totalBytes: 9, now: .epoch)
        try expectLine(
            .prune(retention),
            #"{"policy":\#(policy),"word":"prune"}"#,
            requires: "policy word"
        )
        let ofPolicy = try requiredFields(of: policy) {
            RunnerRequest(line: JSON.bytes(["word": "prune", "policy": $0])) != nil
        }
        #expect(ofPolicy == "age at bytes runs")
    }

    @Test func `about unreadable orders names their runs`() throws {
        try expectLine(
            event: .unreadable([run]),
            #"{"runs":["R"],"word":"unreadable"}"#,
            requires: "word"
        )
    }

    @Test func `of a handover names its run`() throws {
        try expectLine(.handOver(run), #"{"run":"R","word":"hand-over"}"#, requires: "run word")
    }

    @Test func `of a request of version 2 requires few fields`() throws {
        let settled = #"{"message":"m","run":"R","succeeded":true,"word":"settled"}"#
        try expectLine(
            .settled(run, .init(succeeded: true, message: "m")),
            settled,
            requires: "word"
        )
        try expectLine(.giveBack(run), #"{"run":"R","word":"give-back"}"#, requires: "word")
        let work = #"{"a":1,"number":3,"word":"work"}"#
        #expect(text(RunnerRequest.work(3, ["a": 1]).line) == work)
        try expectLine(.work(3, try parsed(work)), work, requires: "word")
        let deliver = #"""
            {"channel":{"type":"webhook"},"document":{},\#
            "message":{"created":"1970-01-01T00:00:00Z","state":"sent","tries":1},"number":3,\#
            "word":"deliver"}
            """#
        let delivery = try #require(MessageDelivery(try parsed(deliver)))
        #expect(text(RunnerRequest.deliver(3, delivery).line) == deliver)
        #expect(RunnerRequest(line: Array(deliver.utf8)) == .deliver(3, delivery))
        // `ready` is an event, not a request.
        #expect(RunnerRequest(line: Array(#"{"word":"ready"}"#.utf8)) == nil)
    }

    @Test func `of an event is unchanged`() throws {
        let hello = #"{"newest":3,"version":1,"word":"hello"}"#
        try expectLine(event: .hello(ProtocolVersions(1...3)), hello, requires: "word")
        try expectLine(event: .rule(path: "/x"), #"{"path":"/x","word":"rule"}"#, requires: "word")
        try expectLine(event: .ready, #"{"word":"ready"}"#, requires: "word")
        try expectLine(event: .stopped, #"{"word":"stopped"}"#, requires: "word")
        let callback = #"{"known":false,"number":3,"word":"callback"}"#
        try expectLine(event: .callback(3, isKnown: false), callback, requires: "known number word")
        let tried = #"{"answer":"ok","number":3,"outcome":"sent","word":"tried"}"#
        try expectLine(event: .tried(3, Attempt(.sent, "ok")), tried, requires: "word")
        let worked = #"{"a":1,"number":3,"word":"worked"}"#
        try expectLine(event: .worked(3, try parsed(worked)), worked, requires: "word")
        let messages = #"""
            {"run":"R","table":[["a"],[]],"values":{"a":"b"},"word":"messages"}
            """#
        let order = MessageOrder(run: run, values: ["a": "b"], table: [["a"], []])
        try expectLine(event: .messages(order), messages, requires: "word")
        // Values that are not strings are dropped, and a row that is no list is read as empty.
        let odd = #"""
            {"run":"R","table":[["a",1],2],"values":{"a":"b","c":1},"word":"messages"}
            """#
        #expect(RunnerEvent(line: Array(odd.utf8)) == .messages(order))
        // `distrust` is a request, not an event.
        #expect(RunnerEvent(line: Array(#"{"word":"distrust"}"#.utf8)) == nil)
    }

    @Test func `to the process of a statement has every field`() throws {
        let line = #"""
            {"connection":"c","guard":{"fence":41,"instant":"i","job":"J","run":"R"},\#
            "outbox":"o","parameters":["a",null],"password":"p","row_limit":7,\#
            "skips_without_rows":true,"statement":"s","table":true,"transaction":false,"until":9}
            """#
        let request = SQLRequest(try parsed(line))
        #expect(text(JSON.bytes(request.value)) == line)
        // `once` has no field of its own: it follows from the presence of `guard`.
        #expect(request.task.connection == "c" && request.task.once && request.wantsTable)
        #expect(request.guardRow?.job == "J" && request.guardRow?.run == "R")
        // An incomplete `guard` is dropped, and absent fields are encoded as `null`.
        let least = SQLRequest(["guard": ["job": "J"]]).value
        #expect(least["guard"] == .null && least["password"] == .null)
    }
}
