// Checks of specs that are stored as they were written.

internal import Messages
internal import Vocabulary

extension MappingReader {
    func demand(_ names: [String]) {
        for name in names where [nil, "", []].contains(self[name]) {
            fault(name, "this is missing; write \(names.joined(separator: ", "))")
        }
    }

    func word(_ name: String, of words: [String]) {
        guard let value = self[name], !words.contains(value.string ?? "") else { return }
        wrong(name, value, write: "one of \(words.joined(separator: ", "))")
    }

    /// One text, or a list of some.
    func oneOrMore(_ name: String, count: Int = Mailing.recipientLimit) -> [String] {
        self[name]?.array == nil
            ? text(name, limit: 300).map { [$0] } ?? []
            : texts(name, count: count, limit: 300) ?? []
    }

    /// A mapping of names to texts.
    func demandTexts(_ name: String) {
        _ = textMap(name, count: 20, limit: 500) { key, _ in
            self[name]?[key]?.string == nil ? "write this in quotes" : nil
        }
    }

    /// Every text at and below `name` is a template, and shows no job's secret.
    func checkTexts(_ name: String, by parse: (String) throws(TaskTemplate.Flaw) -> TaskTemplate) {
        for text in self[name]?.allTexts.sorted() ?? [] {
            do throws(TaskTemplate.Flaw) {
                if let secret = try parse(text).secrets.min() {
                    fault(name, "{{secret.\(secret)}} would be seen here; remove it")
                }
            } catch { fault(name, error.detail) }
        }
    }

    func mapping(_ name: String, known: [String]) -> Self? {
        self[name].flatMap { Self($0, at: place(name), known: known, faults: faults) }
    }
}

extension Value {
    var withoutNulls: Self { object.map { .object($0.filter { $1 != .null }) } ?? self }
}
