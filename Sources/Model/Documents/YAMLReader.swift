internal import Vocabulary

/// Builds values from libyaml's events, enforcing the limits and rejecting unsupported syntax.
struct YAMLReader: ~Copyable {
    private let bytes: [UInt8]
    /// The fields whose numbers and Booleans are read as strings, as written.
    private let textFields: TextFields
    private var events: YAMLEvents
    private var depth = 0
    /// The number of values read so far, with aliases expanded.
    private var count = 0
    /// The limit in bytes after expanding aliases; `nil` in Rota's own YAML, which forbids them.
    ///
    /// Setting it also allows `<<` merges, `!!str` tags and duplicate keys.
    var aliasLimit: Int?
    private var isForeign: Bool { aliasLimit != nil }
    /// The total size of the scalars read so far, with aliases expanded.
    private var textBytes = 0
    /// The greatest nesting depth reached, which restarts at an anchor to measure its value.
    private var deepest = 0
    /// Each anchor's value, with the size and depth that every alias of it adds to the document.
    private var anchors: [String: (value: Value, count: Int, textBytes: Int, height: Int)] = [:]

    init(_ bytes: [UInt8], textFields: TextFields = .none) {
        self.bytes = bytes
        self.textFields = textFields
        events = YAMLEvents(bytes)
    }

    mutating func documents() throws(DocumentError) -> [Value] {
        var documents: [Value] = []
        while true {
            let root = try next()
            if case .streamEnd = root.kind { return documents }
            // An empty document is skipped.
            if case .scalar("", isPlain: true) = root.kind, root.anchor == nil { continue }
            anchors = [:]  // Anchors do not carry over to the next document.
            documents.append(try value(root, .other))
        }
    }

    private mutating func next() throws(DocumentError) -> YAMLEvent {
        guard let event = events.next() else {
            throw YAMLAdvice(bytes: bytes).error(for: events.failure)
        }
        if case .scalar(let text, _) = event.kind { textBytes += text.utf8.count }
        if let anchor = event.anchor, !isForeign { throw event.error(.alias("&" + anchor)) }
        guard let tag = event.tag else { return event }
        guard isForeign, short(tag) == "!!str" else { throw event.error(.tag(short(tag))) }
        return event
    }

    /// Reads the value that starts at `event`, and records it if it has an anchor.
    private mutating func value(
        _ event: YAMLEvent,
        _ context: TextFields.Place
    ) throws(DocumentError) -> Value {
        guard let anchor = event.anchor else { return try unanchored(event, context) }
        let before = (count: count, textBytes: textBytes, deepest: deepest)
        deepest = depth
        let value = try unanchored(event, context)
        let size = value.string?.utf8.count ?? textBytes - before.textBytes
        anchors[anchor] = (value, count - before.count, size, deepest - depth)
        deepest = max(deepest, before.deepest)
        return value
    }

    /// Returns the value of the anchor `name`, counting it against the limits once more.
    private mutating func alias(_ name: String, at event: YAMLEvent) throws(DocumentError) -> Value
    {
        guard let aliasLimit else { throw event.error(.alias("*" + name)) }
        guard let anchor = anchors[name] else {
            let advice = "write the anchor first, or put the value in quotes"
            throw event.error(.syntax("this alias has no anchor before it", advice: advice))
        }
        try countValues(anchor.count, at: event)
        textBytes += anchor.textBytes
        deepest = max(deepest, depth + anchor.height)
        guard textBytes <= aliasLimit else {
            throw event.error(.tooLarge(bytes: textBytes, limit: aliasLimit))
        }
        try checkDepth(at: event)
        return anchor.value
    }

    /// Reads the value that starts at `event`, without recording any anchor on it.
    private mutating func unanchored(
        _ event: YAMLEvent,
        _ context: TextFields.Place
    ) throws(DocumentError) -> Value {
        try countValues(1, at: event)
        switch event.kind {
        case .scalar(let text, isPlain: false): return .string(text)
        case .scalar(let text, isPlain: true):
            if event.tag != nil { return .string(text) }  // `next` admits only `!!str`.
            if context.isText, !PlainScalar.isNull(text) { return .string(text) }
            switch PlainScalar(text) {
            case .value(let value): return value
            case .tooBig: throw event.error(.numberOutOfRange(text))
            case .notFinite: throw event.error(.notFinite(text))
            }
        case .sequenceStart, .mappingStart:
            depth += 1
            defer { depth -= 1 }
            deepest = max(deepest, depth)
            try checkDepth(at: event)
            if case .sequenceStart = event.kind { return try sequence(context) }
            return try mapping(context)
        case .alias(let name): return try alias(name, at: event)
        case .streamEnd, .sequenceEnd, .mappingEnd:
            preconditionFailure("libyaml sent \(event.kind) for a value")
        }
    }

    private mutating func countValues(_ added: Int, at event: YAMLEvent) throws(DocumentError) {
        count += added
        guard count > DocumentLimits.values else { return }
        throw event.error(.tooManyValues(limit: DocumentLimits.values))
    }

    private func checkDepth(at event: YAMLEvent) throws(DocumentError) {
        guard deepest > DocumentLimits.depth else { return }
        throw event.error(.tooDeep(limit: DocumentLimits.depth))
    }

    private mutating func sequence(_ context: TextFields.Place) throws(DocumentError) -> Value {
        var items: [Value] = []
        while true {
            let event = try next()
            if case .sequenceEnd = event.kind { return .array(items) }
            items.append(try value(event, textFields.context(ofElementsIn: context)))
        }
    }

    private mutating func mapping(_ context: TextFields.Place) throws(DocumentError) -> Value {
        var fields: [String: Value] = [:]
        var lines: [String: Int] = [:]
        while true {
            let event = try next()
            if case .mappingEnd = event.kind { return .object(fields) }
            guard case .scalar(let key, let isPlain) = event.kind else {
                if case .alias(let name) = event.kind { throw event.error(.alias("*" + name)) }
                throw event.error(.nonStringKey)
            }
            if let first = lines.updateValue(event.line, forKey: key), !isForeign {
                throw event.error(.duplicateKey(key, firstLine: first))
            }
            let member = try value(try next(), textFields.context(of: key, in: context))
            if key == "<<", isPlain, isForeign {
                for merged in member.array ?? [member] {
                    fields.merge(merged.object ?? [:]) { own, _ in own }  // Existing keys win.
                }
            } else {
                fields[key] = member
            }
        }
    }

    /// Restores the short form of a tag; libyaml expands `!!str` to `tag:yaml.org,2002:str`.
    private func short(_ tag: String) -> String {
        let prefix = "tag:yaml.org,2002:"
        return tag.hasPrefix(prefix) ? "!!" + tag.dropFirst(prefix.count) : tag
    }
}
