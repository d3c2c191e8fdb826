import CommandTable
import Manifests
import RotaCLI
import Synchronization
import Testing
import Vocabulary

/// Reads the table of commands, so that a new noun or option is tested without a change here.
@Suite struct `Every noun` {
    private let table = RotaTable.table

    /// The nouns that have a `list` command, except those whose items a name alone does not find.
    private var nouns: [String] {
        table.subcommands(after: []).map(\.word).filter {
            command($0, .list) != nil && !["audit", "timer"].contains($0)
        }
    }

    private func command(_ noun: String, _ verb: CommonVerb) -> Command? {
        table.command(at: [noun, verb.rawValue])
    }

    /// The name of the first one in its list.
    private func first(_ noun: String, _ cli: TestCLI) async throws -> String {
        let title = await cli.done("\(noun) list -n 1 -o name").output.trimmed
        try #require(title.hasPrefix(noun + "/"), "the cluster has no \(noun)")
        return String(title.dropFirst(noun.count + 1))
    }

    /// A line for `command` that names existing objects; `name` replaces its first argument.
    private func line(
        _ command: Command,
        about name: String? = nil,
        _ cli: TestCLI
    ) async throws -> String {
        var words = command.path
        for argument in command.arguments {
            if let name, argument == command.arguments.first {
                words.append(name)
            } else if let noun = Noun(argument.source) {
                words.append(noun.word == "run" ? "hello" : try await first(noun.word, cli))
            } else if argument.name == "STATE" {
                words.append("skipped")
            } else if ["KEY", "TEXT"].contains(argument.name) {
                words.append("4711")
            } else if argument.name == "KEY=VALUE" {
                words.append("description=new")
            }
        }
        if command.options.contains(where: { $0.name == "yes" }) { words.append("--yes") }
        if command.path == ["user", "set"] { words.append("--role editor") }
        return words.joined(separator: " ")
    }

    @Test func `lists, shows, completes and filters alike`() async throws {
        // This guards against a list of nouns that is too short to prove anything.
        #expect(nouns.count >= ManifestKind.allCases.count + 10)
        try await TestCLI.populated { cli in
            for noun in nouns {
                let name = try await first(noun, cli)
                #expect(await cli.done("\(noun) list").output.contains(name), "\(noun)")
                #expect(await cli.done("\(noun) show \(name)").output.contains(name), "\(noun)")
                let title = "\(noun)/\(name)"
                #expect(await cli.done("\(noun) show \(title) -o name").output == title + "\n")
                #expect(await cli.done("\(noun) show \(name) -o json").document.object != nil)
                let offered = await cli.done("__complete -- \(noun) show \(name.prefix(2))").output
                #expect(offered.contains(name), "\(noun)")
                let filtered = "\(noun) list -o name --filter"
                #expect(await cli.done("\(filtered) \(name)").output.contains(title), "\(noun)")
                #expect(await !cli.done("\(filtered) -\(name)").output.contains(title), "\(noun)")
                #expect(await cli.done("\(filtered) nothing-like-it").output == "", "\(noun)")
            }
        }
    }

    @Test func `exits with 2 for a wrong word`() async throws {
        try await TestCLI.populated { cli in
            for noun in nouns {
                var lines = [
                    "lst", "list --bogus", "list --filter bogus:x", "list --filter state:bogus",
                ]
                for option in command(noun, .list)?.options ?? []
                where ["STATE", "ORDER", "TIME", "N"].contains(option.valueName) {
                    lines.append("list --\(option.name) bogus")
                }
                for line in lines {
                    let outcome = await cli.rota("\(noun) \(line)")
                    #expect(outcome.code == .usage && outcome.output == "", "\(noun) \(line)")
                }
            }
            let answer = try await cli.cluster.ask("GET", "/v1/messages?state=bogus")
            #expect(answer.status == 400)
        }
    }

    @Test func `exits with 3 for a wrong name, and says which was meant`() async throws {
        try await TestCLI.populated { cli in
            func expectSuggestion(
                of name: String,
                in line: (String) async throws -> String
            ) async throws {
                let line = try await line(name + "x")
                let outcome = await cli.rota(line)
                #expect(outcome.code == .notFound && outcome.output == "", "\(line)")
                #expect(
                    outcome.errors.contains("Did you mean \(name)?"),
                    "\(line): \(outcome.errors)"
                )
            }
            for noun in nouns {
                let name = try await first(noun, cli)
                // For a noun without `add`, `set` creates a missing object, and so is not tested.
                let verbs: [CommonVerb] =
                    [.show, .edit, .remove] + (command(noun, .add) == nil ? [] : [.set])
                for command in verbs.compactMap({ command(noun, $0) }) {
                    try await expectSuggestion(of: name) { try await line(command, about: $0, cli) }
                }
            }
            // `rm` checks the name before it asks. Only a node may be unknown and still be removed.
            for noun in nouns where command(noun, .remove) != nil && noun != "node" {
                try await expectSuggestion(of: try await first(noun, cli)) { "\(noun) rm \($0)" }
            }
            for start in [
                "run list --job", "message list --job", "silence add", "run show", "incident ack",
            ] {
                try await expectSuggestion(of: "hello") { "\(start) \($0)" }
            }
            try await expectSuggestion(of: "ops") { "message list --channel \($0)" }
        }
    }

    @Test func `deletes none of several if one of them is in use`() async throws {
        try await TestCLI.with { cli in
            for pool in ["free", "used"] { await cli.done("pool add \(pool) limit=1") }
            try await cli.cluster.makeJob("etl", ["shell": "true", "pool": "used"])
            #expect(await cli.rota("pool rm free used --yes").code == .conflict)
            #expect(await cli.done("pool list -o name").output == "pool/free\npool/used\n")

            try await cli.cluster.makeJob("alone")
            try await cli.cluster.makeJob("load", ["shell": "true", "after": "etl"])
            #expect(await cli.rota("job rm alone etl --yes").errors.contains("load"))
            #expect(await cli.done("job list -o name").output.contains("job/alone"))
        }
    }

    @Test func `shows times as the reader has asked`() async throws {
        try await TestCLI.populated { cli in
            cli.state.withLock { $0.isTerminal = true }
            var timed: Set<String> = []
            for noun in nouns {
                let list = await cli.done("\(noun) list").output
                #expect(!list.contains(/\d{4}-\d\d-\d\d/), "\(list)")
                if list.contains(/\d+[smhd] ago|in \d+[smhd]/) { timed.insert(noun) }
                for verb in ["list", "show \(try await first(noun, cli))"] {
                    let text = await cli.done("\(noun) \(verb) --iso --zone Asia/Shanghai").output
                    // Every date must be part of a full time with the offset of Shanghai.
                    let all = text.matches(of: /\d{4}-\d\d-\d\d/).count
                    let asked = text.matches(of: /\d{4}-\d\d-\d\dT[\d:.]+\+08:00/).count
                    #expect(all == asked && !text.contains(" ago"), "\(text)")
                }
            }
            #expect(timed.isSuperset(of: ["job", "run", "message", "incident", "silence"]))
        }
    }

    @Test func `takes a time of day, a day and a duration wherever it takes a time`() async throws {
        try await TestCLI.populated { cli in
            var count = 0
            for command in table.commands {
                for option in command.options where option.source == TimeOption.source {
                    // Add what else each command needs in order to get to parsing the time.
                    var start = try await line(command, cli)
                    if command.path == ["job", "add"] { start += " once --shell true" }
                    if command.path == ["timer", "set"], option.name != "at" {
                        start += " --in 1m"
                    }
                    if command.path == ["job", "backfill"] {
                        start += option.name == "to" ? " --plan --from 3h" : " --plan"
                    }
                    for time in ["06:00", "tomorrow", "2h", "bogus"] {
                        let errors = await cli.rota("\(start) --\(option.name) \(time)").errors
                        let isRefused = errors.contains("--\(option.name) is")
                        #expect(isRefused == (time == "bogus"), "\(start) \(time): \(errors)")
                        #expect(isRefused == errors.contains(TimeReader.examples))
                    }
                    count += 1
                }
            }
            // This guards against a loop that finds no options.
            #expect(count >= 18)
        }
    }

    @Test func `takes the name of a job wherever it takes a run`() async throws {
        try await TestCLI.populated { cli in
            let commands = table.commands.filter { $0.arguments.contains { $0.name == "RUN" } }
            #expect(commands.count >= 9)
            let newest = try await cli.makeRuns(1, of: "hello", ending: nil)[0]
            for command in commands {
                let line = try await line(command, cli)
                // `-v` prints the requests, one of which must name the newest run of `hello`.
                let requests = await cli.rota(line + " -v").errors
                #expect(
                    requests.contains("/\(newest)") || requests.contains("run=\(newest)"),
                    "\(line)"
                )
            }
        }
    }

    /// A word with the source `.anything` is not completed, so it must not name an existing object.
    @Test func `is completed wherever a word names one`() {
        // The keys of timers are an application's, and come by the million.
        let freeTexts = ["TEXT", "URL", "DATE", "VERSION", "WORD", "KEY", "NEW"]
        // These name an account on a host or channel, a job's own secret, or a key, not an object.
        let optionsNamedLikeNouns = ["user", "secret", "key", "timer"]
        for command in table.commands {
            let makesOne = ["add", "create"].contains(command.path.last)
            for argument in command.arguments where argument.source == .anything {
                let isNew = makesOne && argument == command.arguments.first
                #expect(
                    isNew || freeTexts.contains(argument.name),
                    "\(command.path) \(argument.name)"
                )
            }
            for option in command.options + table.globalOptions where option.source == .anything {
                // Here POLICY and TEMPLATE stand for values of a job's fields, not for objects.
                let value =
                    ["POLICY", "TEMPLATE"].contains(option.valueName) ? "" : option.valueName
                let isNoun = [option.name, value.lowercased()].contains {
                    Noun(.names(of: $0)) != nil || $0 == "run"
                }
                #expect(
                    !isNoun || optionsNamedLikeNouns.contains(option.name),
                    "\(command.path) \(option.name)"
                )
            }
        }
    }
}
