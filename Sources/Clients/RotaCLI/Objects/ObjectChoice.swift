// Selects a command's objects by name, by patterns such as 'web1/*', or by options.

internal import CommandTable
internal import Manifests
internal import Vocabulary

/// A glob in which `*` matches any string and `?` any one character, including slashes.
struct NamePattern: Equatable, Sendable {
    private let characters: [UInt8]

    /// Returns `nil` if `text` has no wildcard, and so is a plain name.
    init?(_ text: String) {
        // Valid names never contain these characters.
        guard text.utf8.contains(where: { "*?".utf8.contains($0) }) else { return nil }
        characters = Array(text.utf8)
    }

    /// The longest literal substring of the pattern, which masters use to narrow the search.
    var literal: String {
        let parts = characters.split { "*?".utf8.contains($0) }
        let longest = parts.max { $0.count < $1.count } ?? []
        return String(decoding: longest, as: UTF8.self)
    }

    /// Whether `name` matches the pattern.
    ///
    /// - Complexity: O(name · pattern), because it backtracks only to the last star.
    func matches(_ name: String) -> Bool {
        let name = Array(name.utf8)
        var (position, nameIndex) = (0, 0)
        var star: (place: Int, letter: Int)?
        while nameIndex < name.count {
            if position < characters.count, characters[position] == UInt8(ascii: "*") {
                star = (position, nameIndex)
                position += 1
            } else if position < characters.count,
                characters[position] == name[nameIndex] || characters[position] == UInt8(ascii: "?")
            {
                position += 1
                nameIndex += 1
            } else if let last = star {
                star = (last.place, last.letter + 1)
                (position, nameIndex) = (last.place + 1, last.letter + 1)
            } else {
                return false
            }
        }
        return characters[position...].allSatisfy { $0 == UInt8(ascii: "*") }
    }
}

/// An option that chooses objects, such as the jobs with a label.
struct ObjectSelector: Sendable {
    let option: Option
    /// Returns the names that the option's values select; each value must match at least one.
    let names: @Sendable ([String], Session) async throws(Failure) -> [String]
}

extension ObjectNoun {
    /// Returns the object names that the command's arguments and options such as `--label` select.
    ///
    /// - Throws: If any of several objects does not exist, so that a command does all or nothing.
    func chosenNames(_ session: Session) async throws(Failure) -> [String] {
        let arguments = session.invocation.values(names)
        let chosen = try await chosenNames(by: arguments, session)
        guard chosen.count > 1 else { return chosen }
        for name in arguments where NamePattern(name) == nil {
            _ = try await session.object(kind, name)
        }
        return chosen
    }

    /// Fetches the objects that `arguments` and the ``selectors`` select; all must exist.
    func objects(
        calledBy arguments: [String],
        _ session: Session
    ) async throws(Failure) -> [(name: String, object: Object)] {
        var found: [(name: String, object: Object)] = []
        for name in try await chosenNames(by: arguments, session) {
            found.append((name, try await session.object(kind, name)))
        }
        return found
    }

    /// Formats `names` for a confirmation prompt, as in `job/a, job/b and 38 more`.
    func titles(_ names: [String]) -> String { names.map(title).listed(atMost: 20) }

    /// Returns the selected names without duplicates, in the order of `arguments`.
    ///
    /// - Throws: If nothing is named, or a pattern or selector matches no object.
    func chosenNames(
        by arguments: [String],
        _ session: Session
    ) async throws(Failure) -> [String] {
        let given = selectors.filter { session.invocation.has($0.option) }
        guard !arguments.isEmpty || !given.isEmpty else {
            throw .usage("\(names.name) is missing: \(names.summary)")
        }
        var chosen: [String] = []
        for word in arguments {
            guard let pattern = NamePattern(word) else {
                chosen.append(word)
                continue
            }
            let noun = Noun.object(kind)
            let alike = try await noun.names(with: pattern.literal, session)
            let found = alike.map(\.word).filter(pattern.matches)
            if found.isEmpty { throw noun.notFound("No \(noun.word) matches \(word.quoted)") }
            chosen += found
        }
        for selector in given {
            chosen += try await selector.names(session.invocation.texts(selector.option), session)
        }
        return chosen.withoutDuplicates
    }
}
