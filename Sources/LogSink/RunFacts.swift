internal import Documents
package import Vocabulary

/// A run's progress and results so far, as its task printed them.
package struct RunFacts: Equatable, Sendable {
    package struct Progress: Equatable, Sendable {
        /// From 0 to 100, which means done.
        package var percent: Int
        package var text: String

        package init(percent: Int, text: String) {
            self.percent = percent
            self.text = text
        }

        package var value: Value {
            ["percent": .integer(Int64(percent)), "text": .string(text)]
        }
    }

    /// The latest progress report, or `nil` if there was none.
    package var progress: Progress?
    /// Values by name, at most ``ProgressLine/resultLimit``.
    package var results: [String: String] = [:]
    /// The build of the worker that started the run, which releases before 0.4.0 ignore.
    package var build: Int?

    package init() {}

    package var isEmpty: Bool { progress == nil && results.isEmpty && build == nil }

    /// Applies the lines that a ``ProgressReader`` has parsed.
    package mutating func update(with lines: [ProgressLine]) {
        for line in lines {
            switch line {
            case .progress(let percent, let text):
                progress = Progress(percent: percent, text: text)
            case .result(let name, let value): results[name] = value
            }
        }
    }

    /// A document with `progress`, `results` and `build`, each omitted if empty.
    package var value: Value {
        var members: [String: Value] = [:]
        if let progress { members["progress"] = progress.value }
        if !results.isEmpty { members["results"] = .object(results.mapValues { .string($0) }) }
        if let build { members["build"] = .integer(Int64(build)) }
        return .object(members)
    }

    /// Parses the output of ``value``; returns `nil` for anything else.
    package init?(_ value: Value) {
        guard value.object != nil else { return nil }
        build = value["build"]?.integer.map { Int($0) }
        if let member = value["progress"] {
            guard let percent = member["percent"]?.integer, (0...100).contains(percent),
                let text = member["text"]?.string, text.utf8.count <= ProgressLine.textLimit
            else { return nil }
            progress = Progress(percent: Int(percent), text: text)
        }
        if let member = value["results"] {
            results = member.object?.compactMapValues(\.string) ?? [:]
            guard results.count == member.object?.count, results.count <= ProgressLine.resultLimit,
                results.values.allSatisfy({ $0.utf8.count <= ProgressLine.textLimit })
            else { return nil }
        }
    }
}

extension RunFacts {
    /// The JSON string that a back end stores.
    var text: String { String(decoding: JSON.bytes(value), as: UTF8.self) }

    /// Parses the string that a back end stored; a missing or invalid one gives empty facts.
    init(stored text: String?) {
        let value = text.flatMap { JSON.parseIfValid(Array($0.utf8)) }
        self = value.flatMap { Self($0) } ?? Self()
    }
}
