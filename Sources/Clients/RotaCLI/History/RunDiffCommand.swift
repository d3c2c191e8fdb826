// Compares a run with another, by default the last successful one.

internal import API
internal import CommandTable
internal import Vocabulary

/// The command `run diff`.
struct RunDiffCommand: CommandHandler {
    static let other = Argument(
        "OTHER",
        "Another run of the same job (default: the previous successful run)",
        count: .optional,
        from: Noun.run.source
    )

    let session: Session

    func diff() async throws(Failure) {
        let id = given.run
        let query = RunDiffQuery { $0.other = given.values(Self.other).first.map { RunID($0) } }
        let diff = try await api.get(Endpoints.runDiff(RunID(id), query: query))
        session.print(diff.value, as: "run/\(id)") { render(diff.content) }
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
            session.printNote(
                "Both runs have the same version, node, parameters and results; no log line is new."
            )
        }
    }

    private func render(_ diff: RunDiffView) -> String {
        guard let other = diff.other else { return "" }
        var facts = FactSheet(["run": given.run, "against": other.headline(times)])
        for change in diff.changes {
            let none = change.kind == .version ? "(not kept)" : "(none)"
            let name = change.name.isEmpty ? "" : change.name + ": "
            facts.add(change.kind.text, "\(name)\(change.before ?? none) → \(change.after ?? none)")
        }
        for edit in diff.edits { facts.add("edit", edit) }
        let lines = diff.lines.map { "+ \($0.text.sanitized)\n" }.joined()
        return facts.text(styler: styler) + (lines.isEmpty ? "" : "\n" + lines)
    }
}
