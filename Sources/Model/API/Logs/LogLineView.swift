// The documents in a line-by-line log response.

package import Fields
package import Vocabulary

/// One line of a log.
///
/// For speed, members encode lines without this table; a test checks that the two agree.
package struct LogLineView: PayloadStruct {
    package enum Stream: String, WireEnum { case out, err, note }

    package var offset: Int64 = 0
    private var writtenTime = ""
    package var stream = OpenEnum<Stream>(text: "")
    package var text = ""
    package var base64: String?
    package var isOpen = false

    /// The timestamp, parsed on demand since parsing is slow and a log may have millions of lines.
    package var time: Instant? { Instant(rfc3339: writtenTime) }

    package static let table = FieldTable<Self>([
        .always("o", \.offset, "The line's byte offset in the log.", as: 120),
        Field.defaulted(
            "t",
            \.writtenTime,
            "When the line was printed.",
            format: String.wireFormat.described(as: .instant)
        )
        .markedRequired,
        .always("s", \.stream, "The source: standard output, standard error, or a note from Rota."),
        .always("l", \.text, "The line's text, without the newline.", as: "1200 rows"),
        .optional("b", \.base64, "The line in base64, if it is not valid UTF-8.", as: "/w=="),
        .defaulted("open", \.isOpen, "True if the line did not end with a newline."),
    ])
}

/// The last document of a line-by-line log response.
package struct LogEndView: PayloadStruct {
    /// The log's end offset or, when following, whether the log has ended.
    package enum End: WireValue {
        case offset(Int64)
        case reached(Bool)

        package static var wireFormat: Format<Self> {
            Format(.oneOf([Int64.wireFormat.shape, .flag])) { value, location in
                value.bool.map(reached) ?? Int64.wireFormat.read(value, location).map(offset)
            } write: { end in
                switch end {
                case .offset(let offset): .integer(offset)
                case .reached(let isReached): .bool(isReached)
                }
            }
        }
    }

    package var next: Int64 = 0
    package var isComplete = false
    package var end = End.reached(false)
    package var missing: Range<Int64>?

    package static let table = FieldTable<Self>([
        .always("next", \.next, "The `offset` at which to continue reading.", as: 4_096),
        .always("complete", \.isComplete, "Whether the log is complete."),
        .always(
            "end",
            \.end,
            "The log's current length; with `follow`, whether the log has ended.",
            as: 4_096
        ),
        .missingBytes(\.missing),
    ])
}

/// Any document in a line-by-line log response.
package enum LogEntry: Sendable {
    case line(Encoded<LogLineView>)
    /// A header followed by `size` raw bytes of the task's output.
    case segment(size: Int)
    case end(LogEndView)

    /// The media type of a response that may contain `segment` entries.
    package static let segmentsType = "application/vnd.rota.log"
    /// The name of the size field, which a `segment` entry has instead of a line's text.
    package static let sizeField = "n"
    private static let offsetField = LogLineView.name(of: \.offset)

    /// Parses an entry from any release; returns `nil` if `value` is not a mapping.
    package init?(_ value: Value) {
        guard value.object != nil else { return nil }
        if let size = value.count(Self.sizeField) {
            self = .segment(size: size)
        } else if value[Self.offsetField]?.integer != nil {
            self = .line(Encoded(reading: value))
        } else {
            self = .end(LogEndView(lenient: value))
        }
    }
}

extension Field where Owner: Payload {
    static func missingBytes(_ path: Path<Range<Int64>?>) -> Self {
        let pair = Format<[Int64]>.list(of: Int64.wireFormat, count: 2)
        let range: Format<Range<Int64>> = pair.converted { bounds, location in
            guard bounds.count == 2, 0 <= bounds[0], bounds[0] <= bounds[1] else {
                location.report(Reasons.requests.rangeInvalid())
                return nil
            }
            return bounds[0]..<bounds[1]
        } back: {
            [$0.lowerBound, $0.upperBound]
        }
        return Self(
            "missing",
            path,
            range,
            help: "The byte range that was dropped because of the log's size limit.",
            example: [1_024, 2_048]
        )
    }
}
