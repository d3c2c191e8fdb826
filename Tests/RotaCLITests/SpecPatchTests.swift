import Documents
import RotaCLI
import Testing
import Vocabulary

/// The `spec` that a command line sends last, to a master whose job `etl` has the spec `present`.
private func sent(by words: [String], present: String = "{}") async throws -> Value {
    let job = Canned.json(#"{"name":"etl","version":1,"spec":\#(present)}"#)
    let fake = FakeSystem(answer: { _ in job })
    let line = words.map { "'\($0)'" }.joined(separator: " ")
    try #require(await fake.rota(line: line) == .done, "\(fake.errors)")
    return try #require(JSON.parse(fake.calls.last { !$0.body.isEmpty }?.body ?? [])["spec"])
}

private func json(_ text: String) throws -> Value { try JSON.parse(Array(text.utf8)) }

@Suite struct `Setting a field` {
    @Test(arguments: [
        // A text field takes its value literally; other fields parse it as JSON if they can.
        ("owner=007", #"{"owner":"007"}"#),
        ("description=[1]", #"{"description":"[1]"}"#),
        ("shell.umask=277", #"{"shell":{"umask":"277"}}"#),
        ("shell=true", #"{"shell":"true"}"#),
        ("shell=[ -f x ]", #"{"shell":"[ -f x ]"}"#),
        (#"shell={"user":7}"#, #"{"shell":{"user":"7"}}"#),
        (#"shell.files.conf/a.json={"a":1}"#, #"{"shell":{"files":{"conf/a.json":"{\"a\":1}"}}}"#),
        ("after=2024", #"{"after":"2024"}"#),
        ("after.load.eu=failed", #"{"after":{"load.eu":"failed"}}"#),
        ("where.tags.example.com/gpu=2.0", #"{"where":{"tags":{"example.com/gpu":"2.0"}}}"#),
        (#"shell.environment={"V":2.0}"#, #"{"shell":{"environment":{"V":"2.0"}}}"#),
        ("parameters.day.max=31", #"{"parameters":{"day":{"max":31}}}"#),
        ("worker.payload.user=7", #"{"worker":{"payload":{"user":7}}}"#),
        ("sql.once=true", #"{"sql":{"once":true}}"#),
        ("retries=3", #"{"retries":3}"#),
        (#"timeout="20m""#, #"{"timeout":"20m"}"#),
        // A few text fields, such as this one, still parse `null` and quoted strings as in 0.2.0.
        ("message.key=null", #"{"message":{"key":null}}"#),
        (#"message.key="{{instant}}""#, #"{"message":{"key":"{{instant}}"}}"#),
        ("description=null", #"{"description":"null"}"#),
        (#"parameters={"nodes":{"max":3}}"#, #"{"parameters":{"nodes":{"max":3}}}"#),
        ("timeout=null", #"{"timeout":null}"#),
        // Invalid values and unknown fields are sent as written, for the master to reject.
        ("labels=[a,b]", #"{"labels":"[a,b]"}"#),
        ("overlap=allow:0", #"{"overlap":"allow:0"}"#),
        ("timout.of.later=3", #"{"timout":{"of":{"later":3}}}"#),
    ])
    func `follows the type at its path`(edit: String, patch: String) async throws {
        #expect(try await sent(by: ["job", "set", "etl", edit]) == json(patch))
    }

    /// Each row has the edits, the spec of the job, and the merge patch, in which `null` removes.
    @Test(arguments: [
        (["retries=3", "retries.backoff=5s"], "{}", #"{"retries":{"limit":3,"backoff":"5s"}}"#),
        (
            ["shell.nice=5", "shell=new"], #"{"shell":"old"}"#,
            #"{"shell":{"command":"new","nice":5}}"#
        ),
        (
            ["shell.files.a=x", "shell.files.a.txt=y"], "{}",
            #"{"shell":{"files":{"a":"x","a.txt":"y"}}}"#
        ),
        (
            ["retries.backoff=5s", #"retries={"limit":3}"#], "{}",
            #"{"retries":{"limit":3,"backoff":"5s"}}"#
        ),
        (
            ["shell.environment.A=1", #"shell.environment={"B":"2"}"#, "shell={}"], "{}",
            #"{"shell":{"environment":{"A":"1","B":"2"}}}"#
        ),
        (
            ["shell=echo shell=", "shell.nice=5"], "{}",
            #"{"shell":{"command":"echo shell=","nice":5}}"#
        ),
        (["after.b=failed"], #"{"after":"a"}"#, #"{"after":{"a":"succeeded","b":"failed"}}"#),
        (["after.a="], #"{"after":["a","b"]}"#, #"{"after":{"a":null,"b":"succeeded"}}"#),
        // A whole mapping replaces the short form, unless it removes a key as in the next row.
        ([#"after={"b":"failed"}"#], #"{"after":"a"}"#, #"{"after":{"b":"failed"}}"#),
        (
            [#"after={"a":null}"#], #"{"after":["a","b"]}"#,
            #"{"after":{"a":null,"b":"succeeded"}}"#
        ),
    ])
    func `loses nothing that stands in a short form`(
        edits: [String],
        present: String,
        patch: String
    ) async throws {
        #expect(try await sent(by: ["job", "set", "etl"] + edits, present: present) == json(patch))
    }

    @Test(arguments: [
        ["shell.environment=", "shell.environment.Y=1"], ["retries=", "retries.limit=1"],
        ["retries=null", "retries.backoff=5s"],
        ["shell.environment.Y=1", #"shell={"environment":null}"#],
    ])
    func `is refused beside a key inside what it removes`(edits: [String]) async {
        let fake = FakeSystem(answer: { _ in Canned.json("{}") })
        #expect(await fake.rota("job", "set", "etl", edits[0], edits[1]) != .done)
        #expect(
            fake.calls.isEmpty
                && fake.errors.contains("conflicts with an edit to one of its nested keys")
        )
    }

    @Test(arguments: [
        "shell.files.a.py={file: a.py}", #"shell.files.a.py={"file":"a.py"}"#,
        #"shell.files={"a.py":{"file":"a.py"}}"#, #"shell.script={"file":"a.py"}"#,
    ])
    func `is refused if it names a file to read`(edit: String) async {
        let fake = FakeSystem(answer: { _ in Canned.json("{}") })
        #expect(await fake.rota("job", "set", "etl", edit) == .usage)
        #expect(fake.calls.isEmpty && fake.errors.contains(#"cannot attach the file "a.py""#))
    }

    @Test func `keeps the limit of a tenant's retries beside a new delay`() async throws {
        let spec = try await sent(
            by: ["tenant", "set", "shop", "retries.backoff=5s"],
            present: #"{"defaults":{"retries":3}}"#
        )
        #expect(spec["defaults"] == ["retries": ["limit": 3, "backoff": "5s"]])
    }

    @Test(arguments: [
        ("overlap", "overlap", "allow:3"), ("overlap", "overlap", "allow=3"),
        ("misfire", "misfire", "all:100"), ("node-loss", "node_loss", "retry:2"),
        ("route", "route", "node=n1"), ("label", "labels", "2024"),
        ("on-node", "where.nodes", "n1"), ("success", "shell.success", "2"),
        ("umask", "shell.umask", "027"), ("nice", "shell.nice", "5"),
    ])
    func `accepts what job add accepts`(option: String, key: String, text: String) async throws {
        let added = try await sent(by: ["job", "add", "etl", "--shell=date", "--\(option)=\(text)"])
        let set = try await sent(by: ["job", "set", "etl", "shell.command=date", "\(key)=\(text)"])
        #expect(set == added)
    }

    @Test(arguments: [
        ("retries.backoff=5s", #"{"retries":{"limit":3,"backoff":"5s"}}"#),
        // An empty value removes the key.
        ("retries.limit=", #"{"retries":{"limit":null}}"#),
        ("shell.user=backup", #"{"shell":{"command":"date","user":"backup"}}"#),
        // `argv` is an alternative to `command`, so the old command is not kept.
        ("shell.argv=/bin/true", #"{"shell":{"argv":["/bin/true"]}}"#),
        ("owner=ada", #"{"owner":"ada"}"#),
    ])
    func `keeps what the job has in a short form`(edit: String, patch: String) async throws {
        let present = #"{"shell":"date","retries":3}"#
        #expect(try await sent(by: ["job", "set", "etl", edit], present: present) == json(patch))
    }

    @Test func `of a tenant follows the same types`() async throws {
        let edits = ["overlap=allow:3", "owner=7", "jobs=5", "zone=UTC", "description=1"]
        let expected: Value = [
            "description": "1", "quotas": ["jobs": 5],
            "defaults": ["overlap": "allow(3)", "owner": "7", "time_zone": "UTC"],
        ]
        #expect(try await sent(by: ["tenant", "set", "shop"] + edits) == expected)
    }

    @Test(arguments: [
        ("job set etl retr", "retries= retries.limit= retries.backoff= retries.backoff_limit="),
        ("job set etl owner=x where", "where.tags= where.nodes="),
        // Bash splits `owner=t` into three words; `t` is a value, so no keys are offered.
        ("job set etl owner = t", ""),
        ("tenant set shop t", "time_zone= timeout= tokens= templates= timers="),
    ])
    func `is completed without a master`(line: String, keys: String) async {
        let fake = FakeSystem()
        await fake.rota(line: "__complete -- \(line)")
        let offered = fake.output.split(separator: "\n").map { $0.prefix { $0 != "\t" } }
        #expect(offered.joined(separator: " ") == keys)
        #expect(fake.calls.isEmpty)
    }
}
