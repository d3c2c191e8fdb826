internal import Glibc
internal import Synchronization
internal import Vocabulary

/// Writes a daemon's log on another thread, and drops lines that a slow reader leaves no room for.
package final class LogQueue: Sendable {
    private struct State {
        var lines: [[UInt8]] = []
        /// The size of the lines that are queued or being written.
        var bytes = 0
        /// Since when the current write has lasted; `nil` while no thread is writing.
        var writingSince: MonotonicInstant?
        var dropped = 0
        /// The lines dropped since the last one that was accepted.
        var gap = 0
    }

    package static let standardError = LogQueue(descriptor: STDERR_FILENO)
    private static let byteLimit = 1 << 20

    private let descriptor: Int32
    private let state = Mutex(State())

    package init(descriptor: Int32) { self.descriptor = descriptor }

    /// How many lines have been dropped in all.
    package var dropped: Int { state.withLock(\.dropped) }

    /// For how long the reader has taken no line, although there is one.
    package var delay: Duration {
        state.withLock(\.writingSince)?.duration(to: SystemClock.monotonic) ?? .zero
    }

    /// Queues `line` or drops it, without waiting.
    ///
    /// - Returns: The number of lines that were dropped just before it, once one is accepted again.
    package func add(_ line: [UInt8]) -> Int {
        let (gap, needsThread): (Int, Bool) = state.withLock { state in
            // After a gap, wait for ample room, so that gaps are few.
            let limit = state.gap > 0 ? Self.byteLimit / 2 : Self.byteLimit
            let isIdle = state.writingSince == nil
            if isIdle { state.writingSince = SystemClock.monotonic }
            guard state.bytes <= limit else {
                (state.dropped, state.gap) = (state.dropped + 1, state.gap + 1)
                return (0, isIdle)
            }
            state.lines.append(line)
            state.bytes += line.count
            return (exchange(&state.gap, with: 0), isIdle)
        }
        // Without a thread, the lines stay queued until the next one tries again.
        if needsThread, ifSuccessful({ try BlockingCalls.start { self.writeAll() } }) == nil {
            state.withLock { $0.writingSince = nil }
        }
        return gap
    }

    /// Waits for at most a second until all lines are written; call it before the process exits.
    package func flush() {
        for _ in 0..<1_000 where state.withLock(\.writingSince) != nil { usleep(1_000) }
    }

    private func writeAll() {
        while true {
            let lines = state.withLock { state in
                if state.lines.isEmpty { state.writingSince = nil }
                return exchange(&state.lines, with: [])
            }
            guard !lines.isEmpty else { return }
            for line in lines {
                // One write per line: lines of several processes do not interleave.
                let isWritten = Descriptor.write(line, to: descriptor)
                state.withLock { state in
                    state.bytes -= line.count
                    state.writingSince = SystemClock.monotonic
                    if !isWritten { state.dropped += 1 }
                }
            }
        }
    }
}
