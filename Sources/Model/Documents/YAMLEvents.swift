// A thin, owning wrapper over libyaml's parser. The only file that touches libyaml.

internal import CYAML

/// One event from libyaml's parser, with its start position.
struct YAMLEvent {
    enum Kind {
        case streamEnd
        /// A scalar, which is plain if it is unquoted.
        case scalar(String, isPlain: Bool)
        case sequenceStart
        case sequenceEnd
        case mappingStart
        case mappingEnd
        case alias(String)
    }

    let kind: Kind
    let anchor: String?
    let tag: String?
    /// The line and column of the event, both counted from 1.
    let line: Int
    let column: Int

    func error(_ kind: DocumentError.Kind) -> DocumentError {
        DocumentError(kind, line: line, column: column)
    }
}

/// An error as libyaml reports it.
struct YAMLParseFailure {
    let message: String
    /// The line, counted from 1; for an unterminated construct, the line where it starts.
    let line: Int
    let column: Int
    let isEncoding: Bool
}

/// libyaml's parser with the bytes it reads, both freed when the value is destroyed.
@safe
struct YAMLEvents: ~Copyable {
    private let parser: UnsafeMutablePointer<yaml_parser_t>
    private let input: UnsafeMutableBufferPointer<UInt8>

    init(_ bytes: [UInt8]) {
        unsafe parser = .allocate(capacity: 1)
        unsafe input = .allocate(capacity: max(1, bytes.count))
        _ = unsafe input.initialize(from: bytes)
        precondition(unsafe yaml_parser_initialize(parser) == 1, "out of memory")
        unsafe yaml_parser_set_encoding(parser, YAML_UTF8_ENCODING)
        unsafe yaml_parser_set_input_string(parser, input.baseAddress, bytes.count)
    }

    deinit {
        unsafe yaml_parser_delete(parser)
        unsafe parser.deallocate()
        unsafe input.deallocate()
    }

    /// The next event; `nil` if libyaml cannot go on, and ``failure`` says why.
    mutating func next() -> YAMLEvent? {
        while true {
            var event = unsafe yaml_event_t()
            guard unsafe yaml_parser_parse(parser, &event) == 1 else { return nil }
            defer { unsafe yaml_event_delete(&event) }
            if let converted = unsafe Self.converted(event) { return converted }
        }
    }

    var failure: YAMLParseFailure {
        let state = unsafe parser.pointee
        let isEncodingError = unsafe state.error == YAML_READER_ERROR
        let context = unsafe Self.text(state.context) ?? ""
        let message = unsafe Self.text(state.problem) ?? "libyaml cannot continue"
        let mark =
            unsafe Self.blamesContext(message, context) ? state.context_mark : state.problem_mark
        return unsafe YAMLParseFailure(
            message: message,
            line: isEncodingError ? line(at: state.problem_offset) : Int(mark.line) + 1,
            column: isEncodingError ? 1 : Int(mark.column) + 1,
            isEncoding: isEncodingError
        )
    }

    /// Whether to report the error where an unterminated construct starts, not where parsing ended.
    private static func blamesContext(_ message: String, _ context: String) -> Bool {
        message == "found unexpected end of stream" || context == "while scanning a simple key"
            || context == "while scanning an alias" || context == "while scanning an anchor"
    }

    /// Returns the number, counted from 1, of the line that contains the byte at `offset`.
    private func line(at offset: Int) -> Int {
        unsafe input.prefix(offset).count { $0 == UInt8(ascii: "\n") } + 1
    }

    /// Copies `event`; `nil` for the start of the stream and the bounds of a document.
    private static func converted(_ event: yaml_event_t) -> YAMLEvent? {
        let kind: YAMLEvent.Kind
        var anchor: String?
        var tag: String?
        switch unsafe event.type {
        case YAML_STREAM_END_EVENT: kind = .streamEnd
        case YAML_SEQUENCE_END_EVENT: kind = .sequenceEnd
        case YAML_MAPPING_END_EVENT: kind = .mappingEnd
        case YAML_ALIAS_EVENT: kind = unsafe .alias(text(event.data.alias.anchor) ?? "")
        case YAML_SEQUENCE_START_EVENT:
            kind = .sequenceStart
            anchor = unsafe text(event.data.sequence_start.anchor)
            tag = unsafe text(event.data.sequence_start.tag)
        case YAML_MAPPING_START_EVENT:
            kind = .mappingStart
            anchor = unsafe text(event.data.mapping_start.anchor)
            tag = unsafe text(event.data.mapping_start.tag)
        case YAML_SCALAR_EVENT:
            let scalar = unsafe event.data.scalar
            let bytes = unsafe UnsafeBufferPointer<UInt8>(start: scalar.value, count: scalar.length)
            let isPlain = unsafe scalar.style == YAML_PLAIN_SCALAR_STYLE
            kind = unsafe .scalar(String(decoding: bytes, as: UTF8.self), isPlain: isPlain)
            anchor = unsafe text(scalar.anchor)
            tag = unsafe text(scalar.tag)
        default: return nil
        }
        let line = unsafe Int(event.start_mark.line) + 1
        let column = unsafe Int(event.start_mark.column) + 1
        return YAMLEvent(kind: kind, anchor: anchor, tag: tag, line: line, column: column)
    }

    private static func text(_ start: UnsafePointer<UInt8>?) -> String? {
        unsafe start.map { unsafe String(cString: $0) }
    }

    private static func text(_ start: UnsafePointer<CChar>?) -> String? {
        unsafe start.map { unsafe String(cString: $0) }
    }
}
