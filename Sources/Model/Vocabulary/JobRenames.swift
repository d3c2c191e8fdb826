/// The jobs that one commit renames, and the rewriting of templates that refer to them.
package struct JobRenames: Sendable {
    /// Maps each old name to the new one.
    package let newNames: [String: String]

    package init(_ newNames: [String: String]) { self.newNames = newNames }

    package subscript(job: String) -> String { newNames[job] ?? job }

    /// Returns `values` keyed by their jobs' new names.
    package func rekeyed<Element>(_ values: [String: Element]) -> [String: Element] {
        var result = values.filter { newNames[$0.key] == nil }
        for (old, value) in values where newNames[old] != nil { result[self[old]] = value }
        return result
    }

    /// Renames JOB in the input name `after.JOB.RESULT`; the longest match among `jobs` is JOB.
    package func input(_ name: String, among jobs: Set<String>) -> String {
        let owners = jobs.filter { name.hasPrefix(InputName.result("", of: $0)) }
        // Each of them is a prefix of the same name, so the greatest is the longest.
        guard let job = owners.max() else { return name }
        let result = name.dropFirst(InputName.result("", of: job).count)
        return InputName.result(String(result), of: self[job])
    }

    /// Rewrites `{{after.JOB.NAME}}` in those texts of `document` that are templates of `spec`.
    package func rewritingTemplates(in document: Value, of spec: JobSpec) -> Value {
        let templates = Set(spec.inputTemplates.map(\.template))
        let jobs = Set(spec.flow.after.keys)
        func isTemplate(_ text: String) -> Bool {
            if let data = spec.possibleTemplate(in: text), templates.contains(data) { return true }
            return [[], MessageTask.names].contains { names in
                ifValid { try TaskTemplate(text, allowing: names) }.map(templates.contains) == true
            }
        }
        return document.mappingTexts { text in
            text == spec.flow.shards?.text || isTemplate(text) ? template(text, among: jobs) : text
        }
    }

    /// Returns `text` with the new job names in its `{{after.JOB.NAME}}` placeholders.
    private func template(_ text: String, among jobs: Set<String>) -> String {
        var result = ""
        var rest = text[...]
        while let start = rest.firstRange(of: "{{")?.upperBound,
            let end = rest[start...].firstRange(of: "}}")?.lowerBound
        {
            let written = String(rest[start..<end])
            let name = written.filter { $0 != " " }
            let old = TaskTemplate.bare(name)
            let new = input(old, among: jobs)
            result += rest[..<start]
            result += new == old ? written : String(name.dropLast(old.count)) + new
            rest = rest[end...]
        }
        return result + rest
    }
}
