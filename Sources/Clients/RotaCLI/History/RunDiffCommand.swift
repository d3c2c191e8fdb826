internal import API
internal import CommandTable
internal import Vocabulary

/// The command `run diff`, which compares a run with another, by default the last successful one.
struct RunDiffCommand: CommandHandler {
    static let other = Argument(
        "OTHER",
        "Another run of the same job (default: the previous successful run)",
        count: .optional,
        from: Noun.run.source
    )

    /// How long `why` waits, which exceeds the 5 s that a master waits for an unreachable log.
    private static let summaryTimeout = Duration.seconds(8)
    /// The most changed fields, and the most log lines, that `why` prints.
    private static let summaryLines = 5

    let session: Session

    func diff() async throws(Failure) {
        let id = given.run
        let query = RunDiffQuery { $0.other = given.values(Self.other).first.map { RunID($0) } }
        let diff = try await api.get(Endpoints.runDiff(RunID(id), query: query))
        session.print(diff.value, as: "run/\(id)") { render(diff.content) }
        if diff.other == nil {
            session.printNote(
                "Nothing to compare with: no earlier successful run was found. "
                    + "Name a run: rota run diff \(id.sanitized) OTHER"
            )
        } else if !diff.hasAllLines {
            session.printNote(
                "The logs were not compared in full. See: rota run logs \(id.sanitized)"
            )
        } else if diff.changes.isEmpty, diff.secrets.isEmpty, diff.lines.isEmpty {
            session.printNote(
                "Both runs have the same version, node, parameters and results; no log line is new."
            )
        }
    }

    private func render(_ diff: RunDiffView) -> String {
        guard let other = diff.other else { return "" }
        var facts = FactSheet(["run": given.run, "against": other.headline(times)])
        addChanges(of: diff, to: &facts)
        for edit in diff.edits { facts.add("edit", edit) }
        // `lines` are the last new lines of the log, and may overlap with `firstLines`.
        let start = diff.lines.first?.offset ?? .max
        let earlier = added(diff.firstLines.filter { $0.offset < start })
        let lines = (earlier.isEmpty ? "" : earlier + "…\n") + added(diff.lines)
        return facts.text(styler: styler) + (lines.isEmpty ? "" : "\n" + lines)
    }

    /// Compares the last failure in `attempts` that no successful attempt follows.
    ///
    /// Returns `nil` if there is nothing to compare, or after a note if the request fails.
    func comparison(ofFailureIn attempts: [RunView]) async -> Encoded<RunDiffView>? {
        guard let failed = attempts.unresolvedFailure else { return nil }
        do throws(Failure) {
            let diff = try await api.get(
                Endpoints.runDiff(failed.id, query: RunDiffQuery()),
                until: Deadline(Self.summaryTimeout, session.system.clock)
            )
            // A master before 0.4.0 does not name the run.
            return diff.other == nil ? nil : diff.changed { $0.run = failed.id }
        } catch {
            session.printNote(
                "The run could not be compared with the last successful one. "
                    + "See: rota run diff \(failed.id.text.sanitized)"
            )
            return nil
        }
    }

    /// The short form that `why` prints; empty if no difference was found.
    func summary(of diff: RunDiffView) -> String {
        var facts = FactSheet()
        addChanges(of: diff, to: &facts)
        for edit in diff.edits.prefix(Self.summaryLines) { facts.add("edit", edit) }
        for line in diff.firstLines.prefix(Self.summaryLines) {
            facts.add("new line", line.text.withoutColours)
        }
        let text = facts.text(styler: styler, fitting: session.outputWidth)
        guard let other = diff.other, !text.isEmpty else { return "" }
        let title = "Changes since the last successful run (\(times.relative(other.claimed)))"
        return "\n\(styler.apply(.bold, title))\n\(text)"
            + "For the whole comparison: rota run diff \(diff.run.text.sanitized)\n"
    }

    private func addChanges(of diff: RunDiffView, to facts: inout FactSheet) {
        for change in diff.changes {
            let none = change.kind == .version ? "(not kept)" : "(none)"
            let name = change.name.isEmpty ? "" : change.name + ": "
            facts.add(change.kind.text, "\(name)\(change.before ?? none) → \(change.after ?? none)")
        }
        for secret in diff.secrets {
            // Only the time of a secret's last change is stored.
            let doubt = "; it may also have changed between the two runs"
            let time = times.relative(secret.at) + (secret.isAfterBoth ? doubt : "")
            facts.add("secret", "\(secret.name): version \(secret.version), changed \(time)")
        }
        for edit in diff.editHistory {
            facts.add(
                "edited",
                "version \(edit.version) by \(edit.author), \(times.relative(edit.at))"
            )
        }
    }

    private func added(_ lines: [Encoded<LogLineView>]) -> String {
        lines.map { "+ \($0.text.withoutColours.sanitized)\n" }.joined()
    }
}
