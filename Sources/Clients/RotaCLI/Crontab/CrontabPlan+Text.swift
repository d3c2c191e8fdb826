// The plan of an import as people read it before anything happens.

internal import Crontab
internal import Fields
internal import Manifests
internal import Vocabulary

extension CrontabPlan {
    /// Each line whole, as it has to be checked, and below it what becomes of it.
    func text(styler: Styler) -> String {
        let width = lines.map { "\($0.number)".count }.max() ?? 1
        return lines.map { line in
            let number = "\(line.number)"
            let lead = String(repeating: " ", count: width - number.count)
            let margin = String(repeating: " ", count: width + 7)
            // Tabs divide fields as well, and would be shown as something strange.
            let source = line.text.replacing("\t", with: " ").plain
            let start = "line \(lead)\(number)  \(source)\n\(margin)"
            switch line.outcome {
            case .noted(let note):
                return start + styler.apply(.dim, "→ \(note.plain)") + "\n"
            case .refused(let reason):
                return start + styler.apply(.bad, "✕") + " \(reason.plain)\n"
            case .job(let name, let words, let notes):
                let more = notes.map { "\(margin)  note: \($0.plain)\n" }.joined()
                return start + styler.apply(.good, "→") + " job \(name)  \(words.plain)\n" + more
            }
        }.joined()
    }

    /// The lines that are not imported, for whoever wants to read nothing else.
    var refusals: String {
        lines.map { line in
            guard case .refused(let reason) = line.outcome else { return "" }
            return "✕ line \(line.number): \(reason.plain)\n"
        }.joined()
    }

    /// What is not as under cron, and what a host must allow; empty without jobs.
    var remarks: String {
        guard !jobs.isEmpty else { return "" }
        var text = ""
        let users = Set(jobs.compactMap { $0.spec["shell"]?["user"]?.string })
        if !users.isEmpty {
            let list = users.sorted().joined(separator: " ")
            text += "Hosts run them only if their rule has the line: user \(list.plain)\n"
        }
        text += "Not as under cron:\n"
        if users.isEmpty {
            text += "  They run as each node's task-user, who may not be root (--user root).\n"
        }
        if options.members["overlap"] == nil {
            text += "  While the last run goes on, none is started (cron's way: --overlap allow).\n"
        }
        if options.members["misfire"] == nil {
            text += "  The latest missed start is made up for (cron's way: --misfire skip).\n"
        }
        if jobs.contains(where: { $0.spec[JobSpec.name(of: \.mailTo)] != nil }) {
            return text + "  What jobs print is kept in their logs, and mailed only by MAILTO.\n"
        }
        return text + "  What jobs print is kept in their logs, and mailed to nobody.\n"
    }

    /// How to take the import back.
    var undoing: String { "rota job rm --label \(options.label.shellQuoted)" }

    var refusedInWords: String { "\(refusedCount.counted("line")) not imported" }
}

extension String {
    /// The text with blanks after it up to `width` columns.
    func filled(to width: Int) -> String {
        self + String(repeating: " ", count: max(0, width - displayWidth))
    }
}
