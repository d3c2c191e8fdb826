// Which jobs a command is about: by their names, by patterns such as 'web1/*', by labels.

internal import API
internal import CommandTable
internal import Vocabulary

/// A name in which `*` stands for any text and `?` for one character; slashes are like others.
struct NamePattern: Equatable, Sendable {
    private let characters: [UInt8]

    /// `nil` if the text has neither, and so is a name.
    init?(_ text: String) {
        // No name has one of them.
        guard text.utf8.contains(where: { "*?".utf8.contains($0) }) else { return nil }
        characters = Array(text.utf8)
    }

    /// The longest text that every match has in it; masters look for it.
    var literal: String {
        let parts = characters.split { "*?".utf8.contains($0) }
        let longest = parts.max { $0.count < $1.count } ?? []
        return String(decoding: longest, as: UTF8.self)
    }

    /// Whether `name` fits.
    ///
    /// - Complexity: O(name · pattern): of several stars only the last is ever tried again.
    func matches(_ name: String) -> Bool {
        let name = Array(name.utf8)
        var (place, letter) = (0, 0)
        var star: (place: Int, letter: Int)?
        while letter < name.count {
            if place < characters.count, characters[place] == UInt8(ascii: "*") {
                star = (place, letter)
                place += 1
            } else if place < characters.count,
                characters[place] == name[letter] || characters[place] == UInt8(ascii: "?")
            {
                place += 1
                letter += 1
            } else if let last = star {
                star = (last.place, last.letter + 1)
                (place, letter) = (last.place + 1, last.letter + 1)
            } else {
                return false
            }
        }
        return characters[place...].allSatisfy { $0 == UInt8(ascii: "*") }
    }
}

/// The jobs that a command's words and `--label` name.
enum JobChoice {
    /// Their names, each once, in the order of the words.
    ///
    /// - Throws: If nothing is named, or a pattern or label fits no job.
    static func names(_ session: Session) async throws(Failure) -> [String] {
        let words = session.invocation.arguments("JOB")
        let labels = session.invocation.texts("label")
        guard !words.isEmpty || !labels.isEmpty else {
            throw .usage("JOB is missing: \(RotaTable.someJobs.summary)")
        }
        var names: [String] = []
        for word in words {
            guard let pattern = NamePattern(word) else {
                names.append(word)
                continue
            }
            let alike = Endpoints.jobs(query: JobsQuery(containing: pattern.literal))
            let found = try await session.api.list(alike).map(\.head.name).filter(pattern.matches)
            guard !found.isEmpty else { throw nothing("No job is called \(word.quoted)") }
            names += found
        }
        if !labels.isEmpty {
            let jobs = try await session.api.list(Endpoints.jobs())
                .map { (name: $0.head.name, labels: $0.spec.read().labels) }
            for label in labels {
                let found = jobs.filter { $0.labels.contains(label) }.map(\.name)
                guard !found.isEmpty else { throw nothing("No job has the label \(label.quoted)") }
                names += found
            }
        }
        var seen: Set<String> = []
        return names.filter { seen.insert($0).inserted }
    }

    /// `job/a, job/b and 38 more`, for questions.
    static func titles(of names: [String]) -> String {
        names.map { "job/\($0)" }.listed(atMost: 20)
    }

    private static func nothing(_ what: String) -> Failure {
        Failure(.notFound, what, next: "rota job list")
    }
}
