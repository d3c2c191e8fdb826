internal import Glibc
internal import Synchronization
internal import Vocabulary

/// A stream socket that carries newline-delimited messages, on the thread of a loop.
///
/// Nothing is lost while it is open: data that the peer is not ready for is buffered in memory.
package final class LineChannel: Sendable {
    package enum Event: Sendable {
        /// A line, without its newline.
        case line([UInt8])
        /// The last event: the other side has gone, or a line was too long.
        case ended
    }

    private struct State {
        var unread = LineSplitter()
        var unsent: [UInt8] = []
        var sent = 0
        var isBatching = false
        var isPaused = false
        var isClosed = false
        var receive: (@Sendable (Event) -> Void)?
        /// Set while the socket's buffer is full.
        var writeWatch: WriteWatch?

        var isBlocked: Bool { writeWatch != nil }
    }

    /// The maximum length of a received line.
    package static let lineLimit = 8 << 20
    private static let readSize = 262_144

    private let socket: Socket
    private let loop: EventLoop
    private let state = Mutex(State())

    /// Takes over `socket`; events come on the loop's thread, in order, after ``start(_:)``.
    package init(_ socket: Socket, on loop: EventLoop) {
        self.socket = socket
        self.loop = loop
    }

    /// Begins to read; call it on the loop's thread.
    package func start(_ receive: @escaping @Sendable (Event) -> Void) {
        state.withLock { $0.receive = receive }
        loop.watch(socket.descriptor) { self.read() }
    }

    /// Sends `line` and a newline, in the order of the calls; on the loop's thread.
    package func send(_ line: [UInt8]) {
        let mayWrite = state.withLock { state in
            guard !state.isClosed else { return false }
            state.unsent += line
            state.unsent.append(0x0A)
            return !state.isBlocked
        }
        if mayWrite { write() }
    }

    /// Like ``send(_:)``, but batches the lines of one loop iteration into a single write.
    package func sendBatched(_ line: [UInt8]) {
        let startsBatch = state.withLock { state in
            guard !state.isClosed else { return false }
            state.unsent += line
            state.unsent.append(0x0A)
            return !exchange(&state.isBatching, with: true)
        }
        if startsBatch { loop.call { self.flushBatch() } }
    }

    private func flushBatch() {
        let mayWrite = state.withLock { state in
            let wasBatching = exchange(&state.isBatching, with: false)
            return wasBatching && !state.isBlocked && !state.isClosed
        }
        if mayWrite { write() }
    }

    /// Pauses or resumes reading; while paused, the peer blocks once the socket buffer is full.
    package func setPaused(_ isPaused: Bool) {
        let hasChanged = state.withLock { state in
            guard !state.isClosed, state.isPaused != isPaused else { return false }
            state.isPaused = isPaused
            return true
        }
        guard hasChanged else { return }
        guard !isPaused else { return loop.unwatch(socket.descriptor) }
        loop.watch(socket.descriptor) { self.read() }
    }

    /// Hands over the lines that have arrived, paused or not, and ends the connection.
    package func drain() {
        // These reads are enough to empty the socket buffer, unless the peer keeps writing.
        for _ in 0..<64 where !state.withLock(\.isClosed) {
            guard case .bytes(let bytes) = socket.read(atMost: Self.readSize) else { break }
            receive(bytes)
        }
        close()
    }

    /// Ends the connection; no event follows.
    package func close() {
        flushBatch()
        let (wasOpen, watch) = state.withLock { state in
            state.receive = nil
            return (!exchange(&state.isClosed, with: true), state.writeWatch.take())
        }
        guard wasOpen else { return }
        loop.unwatch(socket.descriptor)
        if let watch { loop.unwatch(watch.descriptor) }
    }

    private func read() {
        switch socket.read(atMost: Self.readSize) {
        case .nothing: break
        case .bytes(let bytes): receive(bytes)
        case .end, .failed: end()
        }
    }

    private func receive(_ bytes: [UInt8]) {
        let (lines, isTooLong) = state.withLock { state in
            let lines = state.unread.lines(endedBy: bytes)
            return (lines, state.unread.rest.count > Self.lineLimit)
        }
        for line in lines { state.withLock { $0.receive }?(.line(line)) }
        if isTooLong { end() }
    }

    /// Closes the connection, and reports `.ended` to the receiver.
    private func end() {
        let receive = state.withLock { $0.receive }
        close()
        receive?(.ended)
    }

    private func write() {
        while true {
            let rest = state.withLock { $0.unsent[$0.sent...] }
            guard !rest.isEmpty else { break }
            // A broken connection is reported by the read side.
            guard let count = socket.write(rest) else { break }
            if count == 0 { return writeWhenReady() }
            state.withLock { $0.sent += count }
        }
        state.withLock { state in
            state.unsent = []
            state.sent = 0
        }
    }

    /// Arranges to continue writing once the full socket has room, without blocking the thread.
    private func writeWhenReady() {
        guard let watch = ifSuccessful({ try WriteWatch(of: socket) }) else { return end() }
        state.withLock { state in
            // Compact only once half is sent, or the rest would move each time the socket fills.
            if state.sent >= state.unsent.count / 2 {
                state.unsent.removeFirst(state.sent)
                state.sent = 0
            }
            state.writeWatch = watch
        }
        loop.watch(watch.descriptor) {
            self.loop.unwatch(watch.descriptor)
            self.state.withLock { $0.writeWatch = nil }
            self.write()
        }
    }
}
