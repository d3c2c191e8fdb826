// Texts of a job with places for what differs from run to run.

/// A text with names in double braces, such as `{{instant}}`.
///
/// A template is read when a job is edited, so that a name that nobody knows is found then and not
/// by night. What is filled in is never read as a template again.
package struct TaskTemplate: Hashable, Sendable {
    enum Piece: Hashable {
        case text(String)
        /// As it is written, also with `json.` in front.
        case name(String)
        case secret(String)
    }

    /// What stands for two braces themselves.
    private static let braces = "open"
    package static let secretPrefix = "secret."

    private(set) var pieces: [Piece] = []
    /// What stands in double braces in an application's data, and stays there as text.
    package private(set) var unknownNames: [String] = []

    /// Why a text is no template, with what to write instead.
    package struct ValidationError: Error, Equatable, Sendable {
        package let detail: String

        package init(detail: String) {
            self.detail = detail
        }
    }

    /// `more`: Further names that it may have; one that ends in a dot stands for all that begin so.
    package init(_ text: String, knowing more: [String] = []) throws(ValidationError) {
        let (places, rest) = Self.split(text)
        for place in places {
            append(text: place.before)
            try append(place.written.filter { $0 != " " }, more)
        }
        guard rest.firstRange(of: "{{") == nil else {
            throw ValidationError(
                detail: "{{ has no }} behind it; write {{open}} where two braces are meant"
            )
        }
        append(text: rest)
    }

    /// Reads an application's own data, which may have braces for other purposes.
    ///
    /// `isKnown` gets each name without its `json.`. `nil` if the text has no names at all.
    package init?(data text: String, isKnown: (String) -> Bool) {
        let (places, rest) = Self.split(text)
        guard !places.isEmpty else { return nil }
        for place in places {
            append(text: place.before)
            let name = place.written.filter { $0 != " " }
            if name == Self.braces {
                append(text: "{{")
            } else if isKnown(Self.bare(name)) {
                pieces.append(.name(name))
            } else {
                pieces.append(.text("{{\(place.written)}}"))
                unknownNames.append(place.written)
            }
        }
        append(text: rest)
    }

    private static func split(
        _ text: String
    ) -> (places: [(before: Substring, written: String)], rest: Substring) {
        var places: [(before: Substring, written: String)] = []
        var rest = text[...]
        while let start = rest.firstRange(of: "{{"),
            let end = rest[start.upperBound...].firstRange(of: "}}")
        {
            let written = String(rest[start.upperBound..<end.lowerBound])
            places.append((rest[..<start.lowerBound], written))
            rest = rest[end.upperBound...]
        }
        return (places, rest)
    }

    private mutating func append(text: Substring) {
        if !text.isEmpty { pieces.append(.text(String(text))) }
    }

    private mutating func append(_ name: String, _ more: [String]) throws(ValidationError) {
        // The forms of a channel belong to no run, and take only the names that they always took.
        let isOfTask = more.isEmpty || more.contains(MessageTask.rowPrefix)
        let facts = RunVariable.allCases.lazy.filter { isOfTask || !$0.isNewInMessages }.map(
            \.rawValue
        )
        if name == Self.braces {
            pieces.append(.text("{{"))
        } else if more.isEmpty, Self.isJSONName(name) {
            // Only messages know more names, and there each channel escapes by itself.
            pieces.append(.name(name))
        } else if facts.contains(name) || InputName.isOne(name)
            || more.contains(where: { $0.hasSuffix(".") ? name.hasPrefix($0) : name == $0 })
        {
            pieces.append(.name(name))
        } else if name.hasPrefix(Self.secretPrefix), name.count > Self.secretPrefix.count {
            pieces.append(.secret(String(name.dropFirst(Self.secretPrefix.count))))
        } else {
            let known = (Array(facts) + more).map { "{{\($0)\($0.hasSuffix(".") ? "NAME" : "")}}" }
                .joined(separator: ", ")
            let shown = String(name.unicodeScalars.prefix(40))
            throw ValidationError(
                detail: "{{\(shown)}} stands for nothing; write one of \(known), "
                    + "{{secret.NAME}}, or {{open}} for two braces"
            )
        }
    }

    /// The secrets it asks for.
    package var secrets: Set<String> {
        Set(
            pieces.compactMap {
                if case .secret(let name) = $0.bare { name } else { nil }
            }
        )
    }

    /// The parameters and results it asks for.
    package var inputs: [String] { names.filter(InputName.isOne) }

    /// What it asks about the run itself.
    package var facts: [RunVariable] { names.compactMap(RunVariable.init) }

    /// Whether it asks for a parameter, a result, or a timer's key or payload.
    package var namesInputOrTimer: Bool { !inputs.isEmpty || facts.contains(where: \.isOfTimer) }

    /// All that it asks for but secrets.
    package var names: [String] {
        pieces.compactMap { if case .name(let name) = $0.bare { name } else { nil } }
    }

    /// Whether it is the same text for every run.
    package var isPlain: Bool {
        pieces.allSatisfy { if case .text = $0 { true } else { false } }
    }

    /// The text with `values` in its places; those of secrets are named `secret.NAME`.
    ///
    /// `escape` is done to each value, not to the text around it. Throws what has no value, and
    /// stops at the first value that takes the text beyond `limit` bytes.
    package func filled(
        with values: [String: String],
        limit: Int = TaskTemplate.byteLimit,
        escape: (String) -> String = { $0 }
    ) throws(ValidationError) -> String {
        var text = ""
        for piece in pieces {
            let name: String
            switch piece {
            case .text(let plain):
                text += plain
                continue
            case .name(let own): name = own
            case .secret(let own): name = Self.secretPrefix + own
            }
            guard let value = Self.value(of: name, in: values) else {
                let why =
                    Self.bare(name).hasPrefix(InputName.resultPrefix)
                    ? "for this instant: that job has to print it with ::set" : "on this node"
                throw ValidationError(detail: "{{\(name)}} has no value \(why)")
            }
            text += escape(value)
            guard text.utf8.count <= limit else { throw .exceeding(limit) }
        }
        return text
    }

    /// `values` as ``filled(with:escape:)`` wants secrets to be called.
    package static func secretValues(_ values: [String: String]) -> [String: String] {
        Dictionary(uniqueKeysWithValues: values.map { (secretPrefix + $0.key, $0.value) })
    }

    /// `value` with nothing in it that means something in a URL.
    ///
    /// - SeeAlso: RFC 3986, section 2.3.
    package static func escapedForURL(_ value: String) -> String {
        let digits = Array("0123456789ABCDEF".utf8)
        var bytes: [UInt8] = []
        for byte in value.utf8 {
            let isPlain =
                (0x30...0x39).contains(byte) || (0x41...0x5A).contains(byte)
                || (0x61...0x7A).contains(byte) || "-._~".utf8.contains(byte)
            bytes += isPlain ? [byte] : [0x25, digits[Int(byte >> 4)], digits[Int(byte & 15)]]
        }
        return String(decoding: bytes, as: UTF8.self)
    }
}

extension Substring {
    /// Where `text`, of two ASCII characters, comes first.
    fileprivate func firstRange(of text: String) -> Range<Index>? {
        let wanted = Array(text.utf8)
        var index = startIndex
        while index < endIndex {
            let next = utf8.index(after: index)
            if next < endIndex, utf8[index] == wanted[0], utf8[next] == wanted[1] {
                return index..<utf8.index(after: next)
            }
            index = next
        }
        return nil
    }
}
