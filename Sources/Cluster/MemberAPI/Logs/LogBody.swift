// The log of one run as a response body: whole, in part, or followed while it grows.

package import API
internal import Documents
internal import HTTPService
package import LogSink
internal import Synchronization
package import Vocabulary

/// How a log is written into a response.
package enum LogFormat: Sendable {
    /// The bytes as printed.
    case plain
    /// One JSON object per line: `{"o":offset,"t":time,"s":"out","l":"text"}`.
    ///
    /// Text that is not valid UTF-8 is repeated as `"b"`, in base64. `"open":true` means that no
    /// newline followed.
    case lines
    /// The objects of `lines` as server-sent events, with the offset as `id`.
    case events
    /// Like `lines`, but lines that the task printed together share one object.
    ///
    /// It has `"n":size` instead of `"l"`, and that many bytes follow. `limit` counts both streams.
    case segments

    /// Picks the format from an `Accept` header, defaulting to plain text.
    package init(accept: String?) {
        let accept = accept ?? ""
        self =
            if accept.contains("text/event-stream") {
                .events
            } else if accept.contains(LogEntry.segmentsType) {
                .segments
            } else {
                accept.contains("json") ? .lines : .plain
            }
    }

    package var contentType: String {
        switch self {
        case .plain: "text/plain; charset=utf-8"
        case .lines: "application/x-ndjson"
        case .events: "text/event-stream"
        case .segments: LogEntry.segmentsType
        }
    }
}

extension LogStreams {
    func includes(_ stream: LogStream) -> Bool {
        switch self {
        case .out: stream == .out
        case .err: stream == .err
        case .both: true
        }
    }
}

/// Reads a log page by page, and optionally follows it as it grows.
///
/// If the size limit has dropped the next bytes, an event stream sends `event: truncated` with
/// `{"missing":[from,until]}`, the range that this reader missed. A progress line is followed by
/// `event: progress` with `{"percent":40,"text":"dumping"}`. A read error aborts the connection,
/// since the log would otherwise look complete.
package actor LogBody: HTTPBodyStream {
    private static let timeout = Duration.seconds(15)

    private let reader: any LogReader
    private let run: RunID
    private let format: LogFormat
    private let streams: LogStreams
    private let follows: Bool
    private var offset: Int64
    private var bytesLeft: Int
    /// Whether a line has been sent; the first is sent even if it exceeds the limit.
    private var hasBegun = false
    private var hasEnded = false
    /// The page that was read most recently.
    private var last: LogPage?
    private var lastTime: (at: Instant, text: String)?
    private let isCancelled = Mutex(false)

    /// Reads the log of one run.
    ///
    /// `offset` is the start, in bytes of text. A negative one counts back from the current end, to
    /// the start of the line there. `limit` caps the bytes of the requested lines, but at least one
    /// line is sent. `follows` waits for more until the log is complete.
    package init(
        reader: any LogReader,
        run: RunID,
        format: LogFormat,
        streams: LogStreams = .both,
        offset: Int64,
        limit: Int,
        follows: Bool
    ) {
        self.reader = reader
        self.run = run
        self.format = format
        self.streams = streams
        self.offset = offset
        self.follows = follows
        bytesLeft = limit
    }

    package func next() async throws -> [UInt8]? {
        if offset < 0 {
            let end = try await reader.read(run, from: 0, limit: 1).end  // Only the end is needed.
            offset = max(0, end + max(offset, -end))
        }
        while !hasEnded, !isCancelled.withLock({ $0 }) {
            guard bytesLeft > 0 else { return end() }
            // The note on an empty log does not advance the offset, and must be sent only once.
            if let last, last.isComplete, last.end == 0 { return end() }
            let page = try await reader.read(run, from: offset, limit: pageBytes)
            let start = offset
            let bytes = format == .segments ? copy(page) : encode(page, from: start)
            last = page
            if !bytes.isEmpty { return bytes }
            if bytesLeft == 0 { return end() }
            // Every line of a page may have been filtered out.
            if offset > start, offset < page.end { continue }
            // No progress: stop, or the unreadable part would be requested forever.
            if offset < page.end { return end() }
            if page.isComplete || !follows { return end() }
            await reader.wait(for: run, beyond: offset, timeout: Self.timeout)
            if format == .events, await hasNoNewOutput() { return Array(": waiting\n\n".utf8) }
        }
        return nil
    }

    package nonisolated func cancel() {
        isCancelled.withLock { $0 = true }
    }

    private var pageBytes: Int {
        if format == .segments { return min(bytesLeft, LogPage.copyingBytes) }
        // When filtering by stream, the other lines do not count toward the limit.
        return streams == .both ? min(bytesLeft, LogPage.readingBytes) : LogPage.readingBytes
    }

    private func hasNoNewOutput() async -> Bool {
        guard let page = await ifSuccessful({ try await reader.read(run, from: offset, limit: 1) })
        else { return false }
        return page.end == offset && !page.isComplete
    }

    /// Encodes the requested segments of `page` and advances past them.
    private func copy(_ page: LogPage) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(page.segments.reduce(0) { $0 + $1.text.count + 100 })
        for segment in page.segments {
            bytesLeft = max(0, bytesLeft - segment.text.count)
            guard streams.includes(segment.stream) else { continue }
            if segment.stream == .note {
                for (offset, line) in segment.lines {
                    bytes += JSON.bytes(value(offset, line)) + [0x0A]
                }
            } else {
                bytes += JSON.bytes([
                    "o": .integer(segment.offset), "t": .of(segment.at),
                    "s": .string(segment.stream.rawValue),
                    LogEntry.sizeField: .of(segment.text.count),
                ])
                bytes.append(LogLine.newline)
                bytes += segment.text
            }
        }
        offset = page.next
        return bytes
    }

    /// Encodes the requested lines of `page` that fit the limit, and advances past them.
    private func encode(_ page: LogPage, from start: Int64) -> [UInt8] {
        var bytes: [UInt8] = []
        var reached = start
        for (offset, line) in page.lines {
            let isWanted = streams.includes(line.stream)
            if isWanted, hasBegun, line.size > bytesLeft {
                bytesLeft = 0
                self.offset = reached
                return bytes
            }
            if offset > reached { appendGap(reached..<offset, &bytes) }
            reached = offset + Int64(line.size)
            guard isWanted else { continue }
            hasBegun = true
            bytesLeft = max(0, bytesLeft - line.size)
            switch format {
            case .plain:
                bytes += line.text
                if !line.isOpen { bytes.append(LogLine.newline) }
            case .lines, .segments:
                bytes += JSON.bytes(value(offset, line))
                bytes.append(LogLine.newline)
            case .events:
                bytes += Self.event("log", id: reached, value(offset, line))
                appendProgress(line, &bytes)
            }
        }
        if page.next > reached { appendGap(reached..<page.next, &bytes) }
        offset = page.next
        return bytes
    }

    private func appendProgress(_ line: LogLine, _ bytes: inout [UInt8]) {
        guard line.stream != .note, case .progress(let percent, let text) = ProgressLine(line.text)
        else { return }
        let progress = RunFacts.Progress(percent: percent, text: text)
        bytes += Self.event("progress", progress.value)
    }

    private func appendGap(_ missing: Range<Int64>, _ bytes: inout [UInt8]) {
        guard format == .events else { return }
        let range: Value = [.integer(missing.lowerBound), .integer(missing.upperBound)]
        bytes += Self.event("truncated", id: missing.upperBound, ["missing": range])
    }

    /// Encodes one server-sent event; `id` is the offset at which a browser resumes after it.
    private static func event(_ name: String, id: Int64? = nil, _ data: Value) -> [UInt8] {
        let idLine = id.map { "id: \($0)\n" } ?? ""
        return Array("event: \(name)\n\(idLine)data: ".utf8) + JSON.bytes(data) + [0x0A, 0x0A]
    }

    private func value(_ offset: Int64, _ line: LogLine) -> Value {
        // Consecutive lines often share a timestamp, which is expensive to format.
        if lastTime?.at != line.at { lastTime = (line.at, line.at.description) }
        return line.value(at: offset, time: lastTime?.text ?? "")
    }

    /// Ends the body; returns the closing line with the next offset, state and any missing range.
    private func end() -> [UInt8]? {
        hasEnded = true
        var closing = LogEndView()
        closing.next = offset
        closing.isComplete = last?.isComplete ?? false
        closing.end = follows ? .reached(closing.isComplete) : .offset(last?.end ?? offset)
        closing.missing = last.flatMap { $0.missing.isEmpty ? nil : $0.missing }
        switch format {
        case .plain: return nil
        case .lines, .segments: return JSON.bytes(closing.value) + [0x0A]
        case .events: return Self.event("end", id: offset, closing.value)
        }
    }
}
