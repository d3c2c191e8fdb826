// Compares a run with another, by default the last successful one.

internal import API
internal import CommandTable
internal import Vocabulary

/// The command `run diff`.
enum RunDiffCommand {
    static let other = Argument(
        "OTHER",
        "Another run of the same job (default: the previous successful run)",
        count: .optional,
        from: Noun.run.source
    )

    static func diff(_ session: Session) async throws(Failure) -> ExitCode {
        let id = session.invocation.run
        let query = RunDiffQuery {
            $0.other = session.invocation.values(other).first.map { RunID($0) }
        }
        let diff = try await session.api.get(Endpoints.runDiff(RunID(id), query: query))
        session.print(diff.value, as: "run/\(id)") { render(diff.content, session) }
        if diff.other == nil {
            session.printNote(
                "Nothing to compare with: no earlier successful run is stored, or this is a timer "
                    + "run. Name a run: rota run diff \(id.sanitized) OTHER"
            )
        } else if !diff.hasAllLines {
            session.printNote(
                "The logs were not compared in full. See: rota run logs \(id.sanitized)"
            )
        } else if diff.changes.isEmpty, diff.lines.isEmpty {
            session.printNote("Version, node and values are the same, and the log has no new line.")
        }
        return .done
    }

    private static func render(_ diff: RunDiffView, _ session: Session) -> String {
        guard let other = diff.other else { return "" }
        var facts = FactSheet([
            "run": session.invocation.run, "against": other.headline(session.times),
        ])
        for change in diff.changes {
            let none = change.kind == .version ? "(not kept)" : "(none)"
            let name = change.name.isEmpty ? "" : change.name + ": "
            facts.add(change.kind.text, "\(name)\(change.before ?? none) → \(change.after ?? none)")
        }
        for edit in diff.edits { facts.add("edit", edit) }
        let lines = diff.lines.map { "+ \($0.text.sanitized)\n" }.joined()
        return facts.text(styler: session.settings.styler) + (lines.isEmpty ? "" : "\n" + lines)
    }
}
