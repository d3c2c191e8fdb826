// The formats of lists, and of mappings with arbitrary keys.

package import Vocabulary

extension Format {
    /// A list of at most `count` entries; entries that cannot be decoded are omitted.
    ///
    /// `advice` says what to write instead of a value that is not such a list.
    package static func list<Entry>(
        of entry: Format<Entry>,
        count: Int,
        advice: String? = nil
    ) -> Self where Content == [Entry] {
        Self(.list(of: entry.shape, count: count)) { value, location in
            location.items(of: value, count: count, advice: advice)?.enumerated()
                .compactMap { entry.read($1, location[$0]) }
        } write: {
            .array($0.map(entry.write))
        }
    }

    /// A map of at most `count` entries; entries that cannot be decoded are omitted.
    ///
    /// `validationError` returns the reason that a name or its entry is invalid.
    package static func map<Entry>(
        of entry: Format<Entry>,
        count: Int,
        validationError: @escaping @Sendable (String, Entry) -> String? = { _, _ in nil }
    ) -> Self where Content == [String: Entry] {
        Self(.map(of: entry.shape, count: count)) { value, location in
            guard let members = value.object else {
                location.reportInvalid(value, write: "a mapping of names to strings")
                return nil
            }
            guard location.requireCount(members.count, atMost: count) else { return nil }
            var entries: [String: Entry] = [:]
            for (name, member) in members.sorted(by: { $0.key < $1.key }) {
                guard let content = entry.read(member, location[name]) else { continue }
                let why = validationError(name, content)
                if location[name].require(why == nil, .relaying(why ?? "")) {
                    entries[name] = content
                }
            }
            return entries
        } write: {
            .object($0.mapValues(entry.write))
        }
    }
}

extension Format<[String]> {
    /// A list of distinct, non-empty strings.
    package static func strings(count: Int, bytes: Int) -> Self {
        let text = Format<String>.text(bytes: bytes)
        return Self(.list(of: text.shape, count: count)) { value, location in
            var seen: Set<String> = []
            return location.items(of: value, count: count)?.enumerated().compactMap { index, item in
                let location = location[index]
                guard let text = text.read(item, location),
                    location.require(!text.isEmpty, Reasons.fields.entryEmpty()),
                    location.require(seen.insert(text).inserted, Reasons.fields.entryRepeated())
                else { return nil }
                return text
            }
        } write: {
            .of($0)
        }
    }

    /// One string or a list of strings; it is always encoded as a list.
    package static func oneOrMore(count: Int, bytes: Int) -> Self {
        strings(count: count, bytes: bytes)
            .or(.text(bytes: bytes), where: { $0.array == nil }, expand: { [$0] })
    }
}

extension DocumentLocation {
    /// The entries of `value`, which has to be a list of at most `count`.
    package func items(of value: Value, count: Int, advice: String? = nil) -> [Value]? {
        guard let items = value.array else {
            reportInvalid(value, write: advice ?? "a list")
            return nil
        }
        let fits =
            advice.map { require(items.count <= count, of: value, write: $0) }
            ?? requireCount(items.count, atMost: count)
        return fits ? items : nil
    }

    fileprivate func requireCount(_ count: Int, atMost limit: Int) -> Bool {
        require(count <= limit, Reasons.fields.tooManyEntries(count, limit))
    }
}
