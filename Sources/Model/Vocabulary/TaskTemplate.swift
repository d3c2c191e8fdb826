// Templates: a job's strings with placeholders for values that vary between runs.

/// A string with names in double braces, such as `{{instant}}`.
///
/// A template is parsed when its job is edited, so that an unknown name is reported then and not at
/// run time. Substituted values are never parsed as templates.
package struct TaskTemplate: Hashable, Sendable {
    enum Piece: Hashable {
        case text(String)
        /// A variable name as written, including any `json.` prefix.
        case name(String)
        case secret(String)
    }

    /// The name that expands to a literal `{{`.
    private static let openBracesName = "open"
    package static let secretPrefix = "secret."

    private(set) var pieces: [Piece] = []
    /// The unrecognized names in double braces in application data, which are kept as literal text.
    package private(set) var unknownNames: [String] = []

    /// Parses `text`, also allowing `extraNames`, of which those that end in a dot are prefixes.
    package init(_ text: String, allowing extraNames: [String] = []) throws(ValidationError) {
        let (placeholders, rest) = Self.split(text)
        for placeholder in placeholders {
            append(text: placeholder.before)
            try append(placeholder.written.filter { $0 != " " }, extraNames)
        }
        guard rest.firstPair(of: "{") == nil else {
            throw ValidationError(
                detail: "{{ has no closing }}; write {{open}} for two literal braces"
            )
        }
        append(text: rest)
    }

    /// Parses application data, which may use braces for other purposes.
    ///
    /// `isKnown` receives each name without its `json.`. Returns `nil` if `text` has no names.
    package init?(data text: String, isKnown: (String) -> Bool) {
        let (placeholders, rest) = Self.split(text)
        guard !placeholders.isEmpty else { return nil }
        for placeholder in placeholders {
            append(text: placeholder.before)
            let name = placeholder.written.filter { $0 != " " }
            if name == Self.openBracesName {
                append(text: "{{")
            } else if isKnown(Self.bare(name)) {
                pieces.append(.name(name))
            } else {
                pieces.append(.text("{{\(placeholder.written)}}"))
                unknownNames.append(placeholder.written)
            }
        }
        append(text: rest)
    }

    private typealias Placeholder = (before: Substring, written: String)

    private static func split(_ text: String) -> (placeholders: [Placeholder], rest: Substring) {
        var placeholders: [Placeholder] = []
        var rest = text[...]
        while let start = rest.firstPair(of: "{"),
            let end = rest[start.upperBound...].firstPair(of: "}")
        {
            let written = String(rest[start.upperBound..<end.lowerBound])
            placeholders.append((rest[..<start.lowerBound], written))
            rest = rest[end.upperBound...]
        }
        return (placeholders, rest)
    }

    mutating func prepend(_ text: String) { pieces.insert(.text(text), at: 0) }

    private mutating func append(text: Substring) {
        if !text.isEmpty { pieces.append(.text(String(text))) }
    }

    /// Appends the placeholder `name`, or throws if it is neither built in nor among `extraNames`.
    private mutating func append(_ name: String, _ extraNames: [String]) throws(ValidationError) {
        // A channel's templates belong to no run, so they lack the timer and local time variables.
        let belongsToRun = extraNames.isEmpty || extraNames.contains(MessageTask.rowPrefix)
        let runVariables = RunVariable.allCases.lazy.filter { belongsToRun || !$0.isNewInMessages }
            .map(\.rawValue)
        if name == Self.openBracesName {
            pieces.append(.text("{{"))
        } else if extraNames.isEmpty, Self.isJSONName(name) {
            // `json.NAME` is JSON-escaped. Messages (with `extraNames`) leave that to channels.
            pieces.append(.name(name))
        } else if runVariables.contains(name) || InputName.matches(name)
            || extraNames.contains(where: { $0.hasSuffix(".") ? name.hasPrefix($0) : name == $0 })
        {
            pieces.append(.name(name))
        } else if name.hasPrefix(Self.secretPrefix), name.count > Self.secretPrefix.count {
            pieces.append(.secret(String(name.dropFirst(Self.secretPrefix.count))))
        } else {
            let known = (Array(runVariables) + extraNames)
                .map { $0.hasSuffix(".") ? "{{\($0)NAME}}" : "{{\($0)}}" }
                .joined(separator: ", ")
            let shown = String(name.unicodeScalars.prefix(String.quotedLength))
            throw ValidationError(
                detail: "{{\(shown)}} is not a known placeholder; write one of \(known), "
                    + "{{secret.NAME}}, or {{open}} for two braces"
            )
        }
    }

    package var secrets: Set<String> {
        Set(pieces.compactMap { if case .secret(let name) = $0.bare { name } else { nil } })
    }

    /// The secret with which the template begins, and the template of all that follows it.
    package var leadingSecret: (name: String, rest: Self)? {
        guard case .secret(let name)? = pieces.first else { return nil }
        return (name, modified(self) { $0.pieces.removeFirst() })
    }

    /// The parameters and results that the template uses.
    package var inputs: [String] { names.filter(InputName.matches) }

    package var runVariables: [RunVariable] { names.compactMap(RunVariable.init) }

    /// Whether the template uses a parameter, a result, or a timer's key or payload.
    package var namesInputOrTimer: Bool {
        !inputs.isEmpty || runVariables.contains(where: \.isTimerVariable)
    }

    /// All names that the template uses, except secrets.
    package var names: [String] {
        pieces.compactMap { if case .name(let name) = $0.bare { name } else { nil } }
    }

    package var isPlain: Bool {
        pieces.allSatisfy { if case .text = $0 { true } else { false } }
    }

    /// Returns the template filled with `values`, in which secrets are keyed as `secret.NAME`.
    ///
    /// `escape` is applied to each value, not to the surrounding text. Throws if a name has no
    /// value, or at the first value that takes the result beyond `limit` bytes.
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
                    ? "for this scheduled time: the upstream job must print it with ::set"
                    : "on this node"
                throw ValidationError(detail: "{{\(name)}} has no value \(why)")
            }
            text += escape(value)
            guard text.utf8.count <= limit else { throw .exceeding(limit) }
        }
        return text
    }

    /// Returns `values` keyed as ``filled(with:limit:escape:)`` expects for secrets.
    package static func secretValues(_ values: [String: String]) -> [String: String] {
        Dictionary(uniqueKeysWithValues: values.map { (secretPrefix + $0.key, $0.value) })
    }

    /// Percent-encodes everything in `value` except unreserved characters.
    ///
    /// - SeeAlso: RFC 3986, section 2.3.
    package static func escapedForURL(_ value: String) -> String { PercentCoding.encode(value) }
}

extension Substring {
    /// Returns the first place at which the ASCII `character` occurs twice in a row.
    fileprivate func firstPair(of character: Unicode.Scalar) -> Range<Index>? {
        let wanted = UInt8(ascii: character)
        var text = self
        let offset = text.withUTF8 { bytes in
            (0..<Swift.max(0, bytes.count - 1)).first {
                unsafe bytes[$0] == wanted && bytes[$0 + 1] == wanted
            }
        }
        guard let offset else { return nil }
        let start = utf8.index(startIndex, offsetBy: offset)
        return start..<utf8.index(start, offsetBy: 2)
    }
}
