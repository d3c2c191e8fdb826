// A log that is complete before any of it is stored.

package import Vocabulary

/// All of a short run's log, to be stored in one commit with others.
package struct WholeLog: Equatable, Sendable {
    /// The maximum size, in bytes of text, of a log that is stored this way.
    package static let byteLimit = 16_384

    package let run: RunID
    package let job: UID
    package var keep: Retention
    package let lines: LogBatch
    package var facts = RunFacts()
    /// Whether retention counts the log among those of failed runs.
    package var hasFailed = false

    package init(_ lines: LogBatch, of run: RunID, job: UID, keep: Retention) {
        self.run = run
        self.job = job
        self.keep = keep
        self.lines = lines
    }

    /// Converts `page`; returns `nil` unless it holds a complete log with nothing dropped.
    package init?(_ page: LogPage, of run: RunID, job: UID, keep: Retention) {
        guard page.isComplete, let lines = page.pieces?.first?.batch, lines.size == page.end
        else { return nil }
        self.init(lines, of: run, job: job, keep: keep)
        hasFailed = page.hasFailed
    }

    /// The log's layout after its size limit is applied.
    var layout: LogLayout {
        var layout = LogLayout(limit: keep.logBytes)
        layout.add(lines)
        return layout
    }
}

extension WholeLog {
    /// The form sent to the node that keeps a copy: run, job, size limit, age limit and segments.
    package var value: Value {
        // The segments are consecutive, so their offsets are left out.
        let segments = lines.segments(from: 0).map { Value.array(Array($0.base64Fields[1...])) }
        return [
            .string(run.text), .string(job.text), .of(keep.logBytes),
            .integer(keep.age.components.seconds), .array(segments),
        ]
    }

    /// Parses the output of ``value``; returns `nil` for anything else.
    package init?(_ value: Value) {
        guard let parts = value.array, parts.count == 5, let run = parts[0].string,
            let job = parts[1].string, let bytes = parts[2].integer, let age = parts[3].integer,
            let segments = parts[4].array
        else { return nil }
        var lines = LogBatch()
        for item in segments {
            // A segment's fields begin with an offset, which a batch does not use.
            let fields = Value.array([0] + (item.array ?? []))
            guard let segment = LogPage.Segment(base64Fields: fields) else { return nil }
            lines.append(segment)
        }
        var keep = Retention()
        keep.logBytes = Int(bytes)
        keep.age = .seconds(age)
        self.init(lines, of: RunID(run), job: UID(job), keep: keep)
    }
}

extension LogSink {
    /// Stores the logs one at a time; the default for sinks whose commits cost nothing.
    package func add(_ logs: [WholeLog]) async throws(LogError) {
        for log in logs { try await addInSteps(log) }
    }

    /// Opens, writes and closes `log` in separate calls, resuming it if it is partly stored.
    func addInSteps(_ log: WholeLog) async throws(LogError) {
        try await open(log.run, job: log.job, keep: log.keep)
        do throws(LogError) {
            if !log.lines.isEmpty { _ = try await append(log.lines, to: log.run, at: 0) }
        } catch .closed {
            return
        }
        if !log.facts.isEmpty { try await record(log.facts, of: log.run) }
        try await close(log.run, hasFailed: log.hasFailed)
    }
}
