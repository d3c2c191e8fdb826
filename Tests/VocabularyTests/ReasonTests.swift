// How a declaration makes sentences and values, and reads stored sentences back.

import Testing
import Vocabulary

@Suite struct `A reason` {
    private let noon = Instant(unixSeconds: 43_200)

    @Test func `has as data what its sentence says`() {
        // The arguments fill the names in order of first use; `{jobs/ or }` joins with " or ".
        let waits = Sentence<[String], Instant, Duration, Reason>(
            "waits",
            "{jobs/ or } until {end}, for {length}: {why}; so {jobs}"
        )
        let reason = waits(["a", "b"], noon, .seconds(90), Reasons.endings.exited(3))
        #expect(reason.code == "waits")
        #expect(reason.text == "a or b until 1970-01-01T12:00:00Z, for 1m30s: exit 3; so a, b")
        let why: Value = ["code": "exited", "values": ["status": 3], "text": "exit 3"]
        #expect(
            reason.values == [
                "jobs": ["a", "b"], "end": "1970-01-01T12:00:00Z", "length": "1m30s", "why": why,
            ]
        )
    }

    @Test func `uses the first wording whose values are present`() {
        // `[[a||b]]` gives the first wording whose values are all present, or else nothing.
        let started = Sentence<String?, [String], Bool>(
            "started",
            "started[[ by {user}|| after {jobs}]][[{is_late}, late]]"
        )
        #expect(started("ada", ["load"], false).text == "started by ada")
        #expect(started("", ["load"], true).text == "started after load, late")
        #expect(started(nil, [], false).text == "started")
        #expect(started(nil, [], false).values == ["jobs": [], "is_late": false])
    }

    @Test func `handles counts, and treats 0 as a present value`() {
        // `{count/run/runs}` chooses the singular or the plural.
        let runs = Sentence<Int?>("runs", "[[{count} {count/run/runs}||unknown]]")
        #expect([0, 1, 2, nil].map { runs($0).text } == ["0 runs", "1 run", "2 runs", "unknown"])
    }

    @Test func `leaves other braces alone, and does not expand braces inside values`() {
        let sentence = Sentence<String>("braces", #"{{{name}}} {"a": {}} {{secret.NAME}} {open"#)
        let text = sentence("{name}[[x]]").text
        #expect(text == #"{{{name}[[x]]}} {"a": {}} {{secret.NAME}} {open"#)
    }

    @Test func `of a refusal has the values of its hint, too`() {
        // The last argument is a similar name, which only the hint mentions.
        let problem = Problems.general.noSuchObject("job", "reprot", nil, "report")
        #expect(problem.kind == .notFound)
        #expect(problem.detail == "There is no job reprot.")
        #expect(problem.hint == "Did you mean report?  rota job show report")
        #expect(problem.reason.values == ["kind": "job", "name": "reprot", "near": "report"])
    }

    @Test func `bounds texts, lists and inner reasons among its values`() throws {
        let long = String(repeating: "x", count: 100_000)
        let refusal = ProblemType<String, [String], Reason>(
            "long",
            .badRequest,
            "{text}{list}{why}"
        )
        let problem = refusal(long, Array(repeating: "", count: 100_000), .relaying(long))
        #expect(problem.detail.utf8.count == Problem.textBytes)
        let values = Value.object(problem.reason.values)
        #expect(values.allStrings.map(\.utf8.count).max() == Problem.textBytes)
        #expect(values["list"]?.array?.count == Problem.textBytes)
    }

    /// Each row has a sentence as releases 0.1.0 and 0.2.0 stored it, and its code.
    ///
    /// A sentence that matches no declaration exactly has the code `relayed`.
    @Test(arguments: [
        ("node web1 was lost", "node-lost"), ("node web1 ended its session", "session-closed"),
        ("the task had nothing to do (exit 3)", "nothing-to-do"),
        ("the task had nothing to do (no rows)", "no-rows"), ("exit 3", "exited"),
        ("its worker has gone silent", "unnamed-worker-silent"),
        ("its worker a@b has gone silent", "worker-silent"),
        ("took longer than its timeout of 5m", "timed-out"),
        ("exit 127: the shell found no such command", "relayed"), ("exit 007", "relayed"),
        ("node web1 was lost twice", "relayed"), ("odd; exit 3", "relayed"), ("", "relayed"),
    ])
    func `is found in a stored sentence`(text: String, code: String) {
        let reason = StoredSentences(of: Reasons.endings).reason(parsing: text)
        #expect(reason.code == code)
        #expect(reason.text == text)
    }

    @Test func `is separated from the note after it`() {
        let endings = Reasons.endings
        let text = "killed by ada; it did not end on TERM within 10s and was sent KILL"
        let both = Reasons.general.withNote(
            endings.killed("ada"),
            endings.termIgnored(.seconds(10))
        )
        #expect(StoredSentences(of: endings).reason(parsing: text) == both)
    }

    @Test func `is separated from each of several notes`() {
        let endings = Reasons.endings
        let sentences = StoredSentences(of: endings)
        let notes = Reasons.general.withNote(
            endings.termIgnored(.seconds(10)),
            endings.survivedKill()
        )
        let all = Reasons.general.withNote(endings.killed("ada"), notes)
        #expect(sentences.reason(parsing: all.text) == all)
        #expect(sentences.reason(parsing: "one; two") == .relaying("one; two"))
        let endless = String(repeating: "killed by ada; ", count: 70)
        let depth = sequence(first: Value.object(sentences.reason(parsing: endless).values)) {
            $0["note"]?["values"]
        }
        // At most four notes are split off, which gives five levels with the reason itself.
        #expect(Array(depth).count == 5)
    }
}
