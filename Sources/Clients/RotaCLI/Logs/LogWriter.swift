// Prints lines of logs, as text for people or as objects for programs.

internal import API
internal import CommandTable
internal import Platform
internal import Synchronization
internal import Vocabulary

/// How and where lines of a log are printed.
enum LogForm: Sendable {
    /// As text on standard output or standard error.
    case output, errors
    /// As API objects: under `items` of one JSON object, as JSON lines, or as YAML documents.
    case items, lines, documents

    init(_ format: OutputFormat) {
        switch format {
        case .table, .wide, .name: self = .output
        case .json: self = .items
        case .jsonl: self = .lines
        case .yaml: self = .documents
        }
    }
}

/// Prints each line of a log once, even if it is resent after a reconnect.
final class LogWriter: Sendable {
    private struct State {
        /// The offset of the last line, and how many lines had it: empty lines may share one.
        var lastOffset: Int64 = -1
        var seenAtLast = 0
        /// How many lines at `lastOffset` were received since resuming; used to skip duplicates.
        var receivedSinceResume = 0
        var count = 0
        /// The number of accepted lines that belong to a selected stream.
        var shown = 0
        var hasEnded = false
        var trailer: LogTrailer?
        var hasReportedMissing = false
        var hasPrinted = false
        var hasRawOutput = false
        /// The last line that was printed has no newline yet.
        var isLineOpen = false
        var buffered: [[UInt8]] = []
        var tailLimit: Int?
    }

    private let session: Session
    private let form: LogForm
    /// Whether output goes to a terminal, where binary data is shown as text and every line ends.
    private let isTerminal: Bool
    /// The streams to print; empty means all.
    private let streams: [LogLineView.Stream]
    private let state: Mutex<State>

    /// Creates a writer that keeps only the last `tailLimit` lines, if given, until ``release()``.
    init(_ session: Session, tailLimit: Int? = nil, _ form: LogForm) {
        self.session = session
        self.form = form
        isTerminal = session.system.terminal.isTerminal(form == .errors ? .errors : .output)
        let given = session.invocation
        streams = (given.flag("stdout") ? [.out] : []) + (given.flag("stderr") ? [.err] : [])
        state = Mutex(State(tailLimit: tailLimit))
    }

    /// The selected stream, or `nil` if both are printed.
    var selectedStream: LogStreams? {
        guard streams.count == 1 else { return nil }
        return streams[0] == .out ? LogStreams.out : LogStreams.err
    }

    /// Returns a query for the log from `offset`, in which the master filters by stream.
    func query(from offset: Int64) -> LogQuery {
        LogQuery { query in
            query.offset = Int(offset)
            query.streams = OpenEnum(selectedStream ?? .both)
        }
    }

    /// Returns a note if a search found nothing or was cut short; otherwise `nil`.
    ///
    /// `count` lines matched and the master returned `hits` of them. Both numbers cover all
    /// streams, including those that are not printed.
    func summary(ofHits hits: Int, of count: Int) -> String? {
        if count == 0 { return "No log line contains this text." }
        guard let selectedStream else {
            return count > hits ? "(the first \(hits) of \(count.counted("line")))" : nil
        }
        let shown = state.withLock { $0.shown }
        if count > hits {
            return "(\(count) lines match across all streams; of the first \(hits), \(shown) "
                + "\(shown == 1 ? "is" : "are") on the selected stream)"
        }
        let name = selectedStream == .err ? "standard error" : "standard output"
        let others =
            count == 1 ? "1 line on another stream does" : "\(count) lines on other streams do"
        return shown > 0 ? nil : "No line of \(name) contains this text; \(others)."
    }

    /// The number of distinct lines received, including those that were not printed.
    var count: Int { state.withLock { $0.count } }
    /// Whether the whole log was read as text, and had nothing in it.
    var isEmpty: Bool {
        form == .output && streams.isEmpty
            && state.withLock { $0.count == 0 && !$0.hasRawOutput && !$0.hasReportedMissing }
    }
    /// Whether the master has reported that the followed log is complete.
    var hasEnded: Bool { state.withLock { $0.hasEnded } }
    var trailer: LogTrailer? { state.withLock { $0.trailer } }

    /// Returns the offset at which to reconnect, and prepares to skip the lines already seen there.
    func prepareToResume() -> Int64 {
        state.withLock { state in
            state.receivedSinceResume = 0
            return max(0, state.lastOffset)
        }
    }

    /// Whether task output is printed verbatim, so that it need not be processed line by line.
    var acceptsRawChunks: Bool {
        form == .output && !isTerminal && !session.invocation.flag("timestamps")
            && !session.invocation.flag("lines")
    }

    /// Prints a page in order; an entry with `bytes` is raw task output, which is printed as it is.
    func write(_ page: LogResponse) {
        var entries: [LogEntry] = []
        for (entry, bytes) in page.entries {
            guard !bytes.isEmpty else {
                entries.append(entry)
                continue
            }
            write(entries: entries)
            entries = []
            session.system.terminal.write(Array(bytes), to: .output)
            state.withLock { ($0.isLineOpen, $0.hasRawOutput) = (bytes.last != 0x0A, true) }
        }
        write(entries: entries)
    }

    /// Parses lines of `application/x-ndjson` and prints them as a batch, skipping invalid ones.
    func write(_ lines: [[UInt8]]) {
        write(entries: lines.compactMap(Wire.value).compactMap(LogEntry.init))
    }

    func write(_ found: LogHitsView) {
        write(entries: found.hits.map(LogEntry.line))
        state.withLock { report(missing: found.missing, in: &$0) }
    }

    private func write(entries: [LogEntry]) {
        var texts: [[UInt8]] = []
        for entry in entries {
            switch entry {
            case .line(let line): if let text = output(line) { texts.append(text) }
            case .segment: break
            case .end(let closing):
                // Flush the preceding lines before printing any note about the log.
                print(texts)
                texts = []
                state.withLock { state in
                    if closing.end == .reached(true) { state.hasEnded = true }
                    if let trailer = LogTrailer(closing) { state.trailer = trailer }
                    report(missing: closing.missing, in: &state)
                }
            }
        }
        print(texts)
    }

    private func print(_ texts: [[UInt8]]) {
        guard !texts.isEmpty else { return }
        let terminal = session.system.terminal
        switch form {
        case .output, .lines, .documents: terminal.write(Array(texts.joined()), to: .output)
        case .errors: terminal.write(Array(texts.joined()), to: .errors)
        case .items:
            let hadPrinted = state.withLock { exchange(&$0.hasPrinted, with: true) }
            session.print(hadPrinted ? ",\n" : "{\"items\":[\n")
            terminal.write(Array(texts.joined(separator: Array(",\n".utf8))), to: .output)
        }
    }

    /// Closes the JSON document; after a failure it stays open, so the log is visibly incomplete.
    func finish() {
        guard form == .items else { return }
        session.print(state.withLock { $0.hasPrinted } ? "\n]}\n" : "{\"items\":[]}\n")
    }

    /// Returns the bytes to print for `line`; `nil` if it is a duplicate, filtered out or buffered.
    private func output(_ line: Encoded<LogLineView>) -> [UInt8]? {
        state.withLock { state -> [UInt8]? in
            guard accepts(line.offset, in: &state) else { return nil }
            guard streams.isEmpty || streams.contains(where: { line.stream == $0 }) else {
                return nil
            }
            state.shown += 1
            let text = text(of: line, &state)
            guard let limit = state.tailLimit else { return text }
            state.buffered.append(text)
            // Trim only now and then, since each trim moves all lines that stay.
            if state.buffered.count > 2 * limit + 64 {
                state.buffered.removeFirst(state.buffered.count - limit)
            }
            return nil
        }
    }

    var bufferedCount: Int { state.withLock { $0.buffered.count } }

    /// Discards the buffered lines, so that reading can restart from an earlier offset.
    func restart() {
        state.withLock { $0 = State(tailLimit: $0.tailLimit) }
    }

    /// Prints the buffered lines and stops buffering.
    func release() {
        let texts = state.withLock { state in
            exchange(&state.buffered, with: []).suffix(state.tailLimit.take() ?? 0)
        }
        print(Array(texts))
    }

    private func report(missing: Range<Int64>?, in state: inout State) {
        guard !state.hasReportedMissing, let missing, !missing.isEmpty else { return }
        state.hasReportedMissing = true
        let size = missing.count.counted("byte")
        session.printNote("(log size limit reached: \(size) omitted from the middle)")
    }

    /// Records a line at `offset`, and returns `false` if it was already received.
    private func accepts(_ offset: Int64, in state: inout State) -> Bool {
        if offset < state.lastOffset { return false }
        if offset == state.lastOffset {
            if state.receivedSinceResume < state.seenAtLast {
                state.receivedSinceResume += 1
                return false  // This line was already received before the reconnect.
            }
            state.seenAtLast += 1
        } else {
            state.lastOffset = offset
            state.seenAtLast = 1
        }
        state.receivedSinceResume = state.seenAtLast
        state.count += 1
        return true
    }

    private func text(of line: Encoded<LogLineView>, _ state: inout State) -> [UInt8] {
        switch form {
        case .items: return Array(Wire.json(line.value).utf8)
        case .lines: return Array((Wire.json(line.value) + "\n").utf8)
        case .documents: return Array(("---\n" + Wire.yaml(line.value)).utf8)
        case .output, .errors: return printed(line.content, &state)
        }
    }

    /// Returns the task's original bytes for a file or pipe, or a line of text for a terminal.
    private func printed(_ line: LogLineView, _ state: inout State) -> [UInt8] {
        let settings = session.settings
        let styler = form == .errors ? settings.stderrStyler : settings.styler
        var bytes = Array(line.text.utf8)
        if !isTerminal, let printed = line.base64.map({ Array($0.utf8) }) {
            bytes = Base64Codec.bytes(printed[...]) ?? bytes
        }
        if line.stream == .note {
            // An empty note only terminates the previous line.
            if bytes.isEmpty { return exchange(&state.isLineOpen, with: false) ? [0x0A] : [] }
            bytes = Array(styler.apply(.dim, "-- \(line.text)").utf8)
        }
        let hasTime = session.invocation.flag("timestamps")
        if hasTime, let at = line.time {
            bytes = Array((styler.apply(.dim, session.times.iso(at)) + " ").utf8) + bytes
        }
        state.isLineOpen = line.isOpen && !isTerminal && !hasTime
        return state.isLineOpen ? bytes : bytes + [0x0A]
    }
}
