import Foundation
import TestSupport
import Testing

@Suite(.cleansUp) struct `The logs of several runs` {
    @Test func `are searched and compared`() async throws {
        let cluster = try await TestCluster(nodes: 1)
        func run(_ script: String) async throws {
            try await cluster.output(
                of: "apply -f -",
                input: "name: load\nspec: {shell: '\(script)'}"
            )
            _ = try await cluster.rota("job", "run", "load", "--wait")
            // This ends when the log is closed.
            _ = try await cluster.rota("run", "logs", "load", "--follow")
        }
        try await run("date; seq -f row%g 5; echo ::set rows=5")
        try await run("date; seq -f row%g 7; echo ::set rows=7; echo Disk full; exit 3")

        let found = try await cluster.output(of: "run search row")
        #expect(found.matches(of: /load · (\w+)/).map(\.1) == ["failed", "succeeded"])
        // Three matching lines are shown for each run.
        #expect(found.contains("  row3\n  and "))
        #expect(try await cluster.items(of: "run search disk").isEmpty)
        #expect(try await cluster.items(of: "run search disk -i --job load").count == 1)
        #expect(
            try await cluster.rota("run", "search", "row", "-n", "1").err.contains("raise --limit")
        )

        // Lines that differ only in numbers or times count as equal, so only one line is new.
        let diff = try await cluster.output(of: "run diff load")
        #expect(diff.contains("rows: 5 → 7") && diff.hasSuffix("\n\n+ Disk full\n"))
        #expect(try await cluster.document(of: "run diff load")["lines_complete"] as? Bool == true)
        let token = try await cluster.output(of: "token add reader").trimmingCharacters(
            in: .newlines
        )
        // `said=1` asks for the last line of output of each failed run.
        try await eventually("the failure has its last line") {
            let list = try await cluster.ask("GET /v1/runs?said=1", at: "m1", token: token).text
            return list.matches(of: /"said":"(.*?)"/).map(\.1) == ["Disk full"]
        }
        #expect(try await cluster.output(of: "status").contains("\n      Disk full\n"))

        // A diff has the last 50 and the first 10 new lines, from 256 KiB at each end of the log.
        try await run("seq -f wrong%g 40000; exit 3")
        let long = try await cluster.document(of: "run diff load")
        let lines = (long["lines"] as? [[String: Any]])?.map { $0["l"] as? String }
        #expect(lines == (39_951...40_000).map { "wrong\($0)" })
        let first = (long["first_lines"] as? [[String: Any]])?.map { $0["l"] as? String }
        #expect(first == (1...10).map { "wrong\($0)" })
        #expect(long["lines_complete"] as? Bool == false)

        // A failed run's last non-empty line is compared exactly, so row503 is new and row8 not.
        try await run("echo row8; echo row503; echo; exit 3")
        #expect(try await cluster.output(of: "run diff load").hasSuffix("\n\n+ row503\n"))
        let why = try await cluster.output(of: "why load")
        #expect(why.contains("log ends  row503\n") && why.contains(/new line +row503/))

        // This exceeds the log's limit of 1 MiB, so its middle is dropped.
        try await run("seq -f row%g 400000")
        let cut = try await cluster.rota("run", "search", "row200000")
        #expect(cut.err.contains("1 log could be searched only in part"))
    }

    @Test func `are compared by why, which names a changed secret but no value`() async throws {
        let cluster = try await TestCluster(nodes: 1)
        for (value, script) in [
            ("hunter-one", "true"), ("hunter-two", "echo denied $DB; echo ::set key=$DB; exit 3"),
        ] {
            try await cluster.output(of: "secret set db", input: value)
            try await cluster.output(
                of: "apply -f -",
                input: """
                    name: load
                    spec:
                      shell: '\(script)'
                      secrets: {DB: 'secret:db'}
                      parameters: {key: {default: '\(script == "true" ? "none" : "secret:db")'}}
                    """
            )
            _ = try await cluster.rota("job", "run", "load", "--wait")
            _ = try await cluster.rota("run", "logs", "load", "--follow")
        }
        let why = try await cluster.output(of: "why load")
        for part in [
            "db: version 2, changed", "version 2 by", "key: none → secret:db", "  denied ",
        ] {
            #expect(why.contains(part))
        }
        #expect(!why.contains("may also have changed"))
        for command in ["why load", "why load -o json", "run diff load", "run diff load -o json"] {
            let text = try await cluster.output(of: command)
            #expect(text.contains("denied") && !text.contains("hunter"))
        }
        try await cluster.output(of: "secret set db", input: "hunter-three")
        #expect(try await cluster.output(of: "why load").contains("may also have changed"))
    }

    @Test func `are compared when a timer has succeeded without output`() async throws {
        let cluster = try await TestCluster(nodes: 1)
        try await cluster.output(
            of: "apply -f -",
            // The task prints its timer's key and fails if that contains "bad".
            input: "name: due\nspec: {timers: {}, shell: '! echo $ROTA_TIMER | grep bad'}"
        )
        var runs: [String] = []
        for (key, end) in [("bad", "failed"), ("good", "done"), ("bad2", "failed")] {
            try await cluster.output(of: "timer set due \(key) --in 1s")
            try await eventually("the timer has ended") {
                try await cluster.document(of: "timer show due \(key)")["state"] as? String == end
            }
            let timer = try await cluster.output(of: "timer show due \(key) -o json")
            runs.append(String(try #require(timer.firstMatch(of: /[0-9A-Z]{26}/)).0))
        }
        _ = try await cluster.rota("run", "logs", runs[0], "--follow")
        #expect(try await cluster.output(of: "why due --timer bad").hasSuffix("log ends  bad\n"))
        #expect(try await cluster.output(of: "run diff \(runs[0]) \(runs[1])").hasSuffix("+ bad\n"))
        // Given one run, the diff compares it with the earlier success.
        #expect(try await cluster.output(of: "run diff \(runs[2])").contains(runs[1]))
        // Statistics leave out the runs of timers, and a note says where to find them.
        #expect(try await cluster.rota("job", "stats", "due").err.contains("rota timer list due"))
    }
}
