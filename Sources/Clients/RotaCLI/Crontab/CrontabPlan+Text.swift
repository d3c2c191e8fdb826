// Formats a crontab import plan for the user to review.

internal import Crontab
internal import Fields
internal import Vocabulary

extension CrontabPlan {
    /// Returns each crontab line in full, for review, with its outcome below it.
    func text(styler: Styler) -> String {
        let width = lines.map { "\($0.number)".count }.max() ?? 1
        return lines.map { line in
            let number = "\(line.number)"
            let lead = String(repeating: " ", count: width - number.count)
            let margin = String(repeating: " ", count: width + 7)
            // Tabs are valid field separators, but `sanitized` would not show them as whitespace.
            let source = line.text.replacing("\t", with: " ").sanitized
            let start = "line \(lead)\(number)  \(source)\n\(margin)"
            switch line.outcome {
            case .noted(let note):
                return start + styler.apply(.dim, "→ \(note.sanitized)") + "\n"
            case .refused(let reason):
                return start + styler.apply(.bad, "✕") + " \(reason.sanitized)\n"
            case .job(let name, let summary, let notes):
                let more = notes.map { "\(margin)  note: \($0.sanitized)\n" }.joined()
                return start + styler.apply(.good, "→") + " job \(name)  \(summary.sanitized)\n"
                    + more
            }
        }.joined()
    }

    /// Only the rejected lines with their reasons, for when the full plan is not printed.
    var refusals: String {
        lines.map { line in
            guard case .refused(let reason) = line.outcome else { return "" }
            return "✕ line \(line.number): \(reason.sanitized)\n"
        }.joined()
    }

    /// Notes on differences from cron and on required host rules; empty if there are no jobs.
    var remarks: String {
        guard !jobs.isEmpty else { return "" }
        var text = ""
        let users = Set(jobs.compactMap { $0.spec["shell"]?["user"]?.string })
        if !users.isEmpty {
            let list = users.sorted().joined(separator: " ")
            text += """
                These jobs run only on hosts whose host rule has the line: user \(list.sanitized)\n
                """
        }
        text += "Differences from cron:\n"
        if users.isEmpty {
            text += """
                  Jobs run as each node's task-user, which might not be root (for root: --user \
                root).\n
                """
        }
        if options.members["overlap"] == nil {
            text += """
                  No run starts while the previous one is running (to match cron: --overlap \
                allow).\n
                """
        }
        if options.members["misfire"] == nil {
            text += "  The latest missed run is caught up (to match cron: --misfire skip).\n"
        }
        if jobs.contains(where: { $0.spec[JobSpec.name(of: \.mailTo)] != nil }) {
            return text + "  Output is kept in the run logs, and mailed only where MAILTO is set.\n"
        }
        return text + "  Output is kept in the run logs, and is not mailed.\n"
    }

    var undoCommand: String { "rota job rm --label \(options.label.shellQuoted)" }

    var refusedSummary: String { "\(refusedCount.counted("line")) not imported" }
}

extension String {
    func rightPadded(to width: Int) -> String {
        self + String(repeating: " ", count: max(0, width - displayWidth))
    }
}
