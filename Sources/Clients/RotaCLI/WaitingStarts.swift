// Starts that nobody has begun yet, among the runs.

internal import CommandTable
internal import Vocabulary

/// What `rota run list --state waiting` shows.
enum WaitingStarts {
    /// The state that they have; no run has it.
    static let word = "waiting"

    static func list(_ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation
        guard Set(given.texts("state")) == [word], given.texts("node").isEmpty else {
            throw .usage(
                "--state waiting lists starts, which have neither another state nor a node. "
                    + "Ask for it alone or with --job"
            )
        }
        let limit = given.number("limit") ?? 50
        let jobs = given.texts("job")
        var found: [Value] = []
        for query in jobs.isEmpty ? [[]] : jobs.map({ [("job", $0)] }) {
            found += try await session.api.list("/v1/triggers", query, limit: limit)
        }
        let starts = Array(found.prefix(limit))
        if let text = session.settings.format.text(
            ofAll: starts,
            as: OutputFormat.titles("start", by: "id")
        ) {
            session.print(text)
            return .done
        }
        guard !starts.isEmpty else {
            session.note("Nothing waits to be started.")
            return .done
        }
        var table = TextTable([
            .fixed("START"), .elastic("JOB"), .fixed("DUE"), .elastic("CAUSE"), .elastic("WAITS"),
        ])
        for start in starts {
            table.rows.append([
                Cell(id(of: start)), Cell(start.text("job"), .bold),
                Cell(session.times.near(start["instant"]?.instant)),
                Cell(RunReading.cause(of: start)), Cell(start.text("waits")),
            ])
        }
        session.print(table)
        return .done
    }

    /// Whether `text` is a start's id; those of runs have 26 characters.
    static func isID(_ text: String) -> Bool {
        (1...18).contains(text.utf8.count) && text.utf8.allSatisfy { (0x30...0x39).contains($0) }
    }

    static func id(of start: Value) -> String {
        start["id"]?.integer.map { "\($0)" } ?? "?"
    }
}
