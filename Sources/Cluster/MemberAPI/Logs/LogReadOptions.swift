// Which part of a log a request asks for, and in which form.

package import API
internal import LogSink
internal import HTTPService
package import Vocabulary

/// What `GET /v1/runs/{id}/log` was asked for.
struct LogReadOptions {
    let format: LogFormat
    let streams: LogStreams
    /// Negative: so many bytes before the end.
    let offset: Int64
    let limit: Int
    let follows: Bool
    /// Up to where a stream of events was read before it was cut off.
    let seen: Int64?
    /// Of `Range`, where bytes can be counted and nothing else says which.
    let range: LogByteRange?

    /// Whether the answer is the very bytes that were printed, so that ranges of it make sense.
    var isBytes: Bool { format == .plain && streams == .both && !follows }

    init(_ query: LogQuery, of request: HTTPRequest) {
        format = LogFormat(accept: request.header("accept"))
        // A browser that was cut off says where it stopped; the address is still that of the start.
        let last = format == .events ? request.header("last-event-id").flatMap(Int64.init) : nil
        seen = last.flatMap { $0 >= 0 ? $0 : nil }
        offset = seen ?? Int64(query.offset ?? 0)
        limit = query.limit ?? .max
        follows = query.follows
        streams = query.streams.known ?? .both
        let isWhole = query.offset == nil && query.limit == nil
        let isPlain = format == .plain && streams == .both && !follows
        range =
            isWhole && isPlain ? request.header("range").flatMap(LogByteRange.init(header:)) : nil
    }
}

extension LogQuestion {
    /// - Throws: That there is no text to look for, or too much of it.
    package init(_ query: LogSearchQuery) throws(Problem) {
        guard (1...Self.textLimit).contains(query.text.utf8.count) else {
            throw Refusals.logs.logSearchInvalid(Self.textLimit)
        }
        let letters: LogNeedle.Letters = query.letters == .any ? .anyCase : .exact
        self.init(text: query.text, letters: letters, limit: query.limit)
    }
}
