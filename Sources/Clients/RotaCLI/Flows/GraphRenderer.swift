internal import API
internal import CommandTable
internal import Vocabulary

/// Draws a ``GraphView`` as text, Graphviz DOT or SVG; pure.
struct GraphRenderer {
    struct Job {
        let name: String
        /// The jobs that this one depends on, each with the outcome that it requires.
        let after: [(name: String, outcome: String)]
        let state: String
        let notes: [String]
        let column: Int
        let row: Int
    }

    /// The default outcome that a dependent job waits for, which is not labelled in the graph.
    private static let defaultOutcome = RequiredOutcome.succeeded.word

    let jobs: [Job]
    private let scheduledTime: String

    init(_ graph: GraphView) {
        // Valid names contain no markup characters, but do not rely on the server for that.
        func safe(_ text: String) -> String { text.sanitized.filter { !"<>&\"\\".contains($0) } }
        scheduledTime = graph.scheduledTime?.description ?? ""
        jobs = graph.items.map { item in
            let run = item.run ?? nil  // Flattens a double optional.
            let approval = run?.approval
            let notes = [
                run?.id.text, item.note, approval?.question,
                run?.reason, item.schedule,
            ]
            return Job(
                name: safe(item.name),
                after: item.after.map { (safe($0), safe($1.text)) }.sorted { $0 < $1 },
                state: approval == nil ? safe(item.state?.text ?? "") : RunView.approvalWord,
                notes: notes.compactMap { $0?.sanitized }.filter { !$0.isEmpty },
                column: item.column,
                row: item.row
            )
        }
    }

    /// The graph as a text tree, with each job under the last of its dependencies.
    var text: String {
        let rows = branches(under: nil, indent: "")
        let width = rows.map(\.title.count).max() ?? 0
        let lines = rows.map { title, job in
            let cells = [
                title + String(repeating: " ", count: width - title.count),
                job.state + String(repeating: " ", count: max(0, 9 - job.state.count)),
            ]
            return (cells + job.notes).joined(separator: "  ").withoutTrailingSpaces
        }
        return ([scheduledTime].filter { !$0.isEmpty } + lines).joined(separator: "\n") + "\n"
    }

    private func branches(under name: String?, indent: String) -> [(title: String, job: Job)] {
        let children = jobs.filter { parent(of: $0) == name }
        return children.flatMap { job in
            let branch = job.name == children.last?.name ? ("└ ", "  ") : ("├ ", "│ ")
            let (connector, childIndent) = name == nil ? ("", "") : branch
            let terms = job.after.map { $1 == Self.defaultOutcome ? $0 : "\($0) \($1)" }
            let isShownByTree = terms.isEmpty || terms == [name]
            let note = isShownByTree ? "" : " (after \(terms.joined(separator: ", ")))"
            return [(indent + connector + job.name + note, job)]
                + branches(under: job.name, indent: indent + childIndent)
        }
    }

    private func parent(of job: Job) -> String? {
        let names = Set(job.after.map(\.name))
        return jobs.last { names.contains($0.name) }?.name
    }

    /// The graph in Graphviz's DOT language.
    ///
    /// - SeeAlso: <https://graphviz.org/doc/info/lang.html>
    var dot: String {
        let lines = jobs.flatMap { job in
            ["\"\(job.name)\" [fillcolor=\"\(job.colour)\"]"]
                + job.after.map { name, outcome in
                    "\"\(name)\" -> \"\(job.name)\""
                        + (outcome == Self.defaultOutcome
                            ? "" : " [label=\"\(outcome)\" style=dashed]")
                }
        }
        let all = ["rankdir=LR", "node [shape=box style=\"rounded,filled\"]"] + lines
        return "digraph {\n\(all.map { "  \($0);\n" }.joined())}\n"
    }

    var svg: String {
        // In pixels: a character takes 8, a box is 44 high, and an edge meets it halfway up.
        // Columns are 70 apart, rows are 20 apart, and the picture has a margin of 10.
        let width = 24 + 8 * max(9, jobs.map(\.name.count).max() ?? 0)
        let corner = { (job: Job) in (x: 10 + job.column * (width + 70), y: 10 + job.row * 64) }
        var (edges, boxes) = ("", "")
        for job in jobs {
            let (x, y) = corner(job)
            for (name, outcome) in job.after {
                guard let from = jobs.first(where: { $0.name == name }).map(corner) else {
                    continue
                }
                let start = from.x + width
                let dashes = outcome == Self.defaultOutcome ? "none" : "4"
                edges += """
                    <path d="M\(start) \(from.y + 22) C\(x - 35) \(from.y + 22) \
                    \(x - 35) \(y + 22) \(x) \(y + 22)" \
                    stroke-dasharray="\(dashes)"><title>\(outcome)</title></path>\n
                    """
            }
            boxes += """
                <g transform="translate(\(x) \(y))">\
                <rect width="\(width)" height="44" rx="8" fill="\(job.colour)" stroke="#89929a"/>\
                <text x="12" y="19">\(job.name)</text>\
                <text x="12" y="35" font-size="11">\(job.state)</text></g>\n
                """
        }
        let right = jobs.map(corner).reduce(0) { edge, box in max(edge, box.x + width) }
        let bottom = jobs.map(corner).reduce(0) { edge, box in max(edge, box.y + 44) }
        return """
            <svg xmlns="http://www.w3.org/2000/svg" width="\(right + 10)" height="\(bottom + 10)" \
            font-family="monospace" font-size="13">
            <g fill="none" stroke="#89929a">\n\(edges)</g>\n\(boxes)</svg>\n
            """
    }
}

extension GraphRenderer.Job {
    fileprivate var colour: String {
        guard let ended = RunState(rawValue: state) else {
            return [RunState.runningName, RunView.approvalWord].contains(state)
                ? "#cfe1f8" : "#f5f6f7"
        }
        return ended.isSuccessful ? "#d5efe3" : "#fbd9d6"
    }
}
