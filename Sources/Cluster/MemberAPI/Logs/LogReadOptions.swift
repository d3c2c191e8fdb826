// Which part of a log a request asks for, and in which form.

package import API
internal import LogSink
internal import HTTPService
internal import Vocabulary

/// The parsed options of `GET /v1/runs/{id}/log`.
struct LogReadOptions {
    let format: LogFormat
    let streams: LogStreams
    /// The start offset in bytes; a negative one counts from the end.
    let offset: Int64
    let limit: Int
    let follows: Bool
    /// The offset that an event stream had reached before it was disconnected.
    let seen: Int64?
    /// The `Range` header, if the response is raw bytes and has no offset or limit.
    let range: LogByteRange?
    /// Whether the response is exactly the printed bytes, so that byte ranges apply.
    let isBytes: Bool

    init(_ query: LogQuery, of request: HTTPRequest) {
        format = LogFormat(accept: request.header("accept"))
        // A reconnecting browser keeps its original URL, and sends its position in a header.
        let last = format == .events ? request.header("last-event-id").flatMap(Int64.init) : nil
        seen = last.flatMap { $0 >= 0 ? $0 : nil }
        offset = seen ?? Int64(query.offset ?? 0)
        limit = query.limit ?? .max
        follows = query.follows
        streams = query.streams.known ?? .both
        let isWhole = query.offset == nil && query.limit == nil
        isBytes = format == .plain && streams == .both && !follows
        range =
            isWhole && isBytes ? request.header("range").flatMap(LogByteRange.init(header:)) : nil
    }
}

extension LogSearchOptions {
    /// - Throws: ``Problem`` if the search string is empty or too long.
    package init(_ query: LogSearchQuery) throws {
        guard (1...Self.textLimit).contains(query.text.utf8.count) else {
            throw Problems.logs.logSearchInvalid(Self.textLimit)
        }
        let letters: LogNeedle.CaseMode = query.caseMode == .any ? .anyCase : .exact
        self.init(text: query.text, letters: letters, limit: query.limit)
    }
}
