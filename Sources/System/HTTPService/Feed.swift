internal import Synchronization

/// A streamed response body for one client, pulled chunk by chunk; it uses no thread while idle.
///
/// While the stream has no data, the connection is suspended. The daemon (libmicrohttpd) does not
/// poll it, so a `DisconnectWatcher` reports when the client disconnects.
final class Feed: Sendable {
    /// libmicrohttpd's results for a complete and a broken body; Swift cannot import its macros.
    static let endOfStream = -1
    static let endWithError = -2

    enum Reason {
        /// The server is stopping: endless streams end cleanly, and all others are cut off.
        case stopping
        case readerGone
    }

    private enum Phase {
        /// No data is buffered; the next read requests a chunk from the stream.
        case idle
        /// The stream was asked and the connection is suspended.
        case waiting
        case holding([UInt8], sent: Int)
        case ended
        case broken
    }

    private let stream: any HTTPBodyStream
    private let connection: ConnectionHandle
    private let phase = Mutex(Phase.idle)

    init(_ stream: any HTTPBodyStream, on connection: ConnectionHandle) {
        self.stream = stream
        self.connection = connection
    }

    /// Copies buffered data into `space`, or suspends the connection until there is some.
    ///
    /// Runs on the daemon's thread. Returns a byte count, ``endOfStream`` or ``endWithError``.
    func read(into space: UnsafeMutableRawBufferPointer) -> Int {
        let (reading, needsChunk): (Int, Bool) = phase.withLock { phase in
            switch phase {
            case .idle:
                // Suspend under the lock, so that `.waiting` always implies a suspended connection.
                connection.suspend()
                phase = .waiting
                return (0, true)
            case .waiting: return (0, false)
            case .holding(let chunk, let sent):
                let rest = chunk[sent...].prefix(space.count)
                unsafe space.copyBytes(from: rest)
                phase = rest.endIndex == chunk.count ? .idle : .holding(chunk, sent: rest.endIndex)
                return (rest.count, false)
            case .ended: return (Self.endOfStream, false)
            case .broken: return (Self.endWithError, false)
            }
        }
        if needsChunk {
            Task { move(to: await nextPhase()) }
        }
        return reading
    }

    private func nextPhase() async -> Phase {
        do {
            guard let chunk = try await stream.next() else { return .ended }
            return chunk.isEmpty ? .idle : .holding(chunk, sent: 0)
        } catch {
            return .broken
        }
    }

    private func move(to next: Phase) {
        phase.withLock { phase in
            guard case .waiting = phase else { return }
            phase = next
            connection.resume()
        }
    }

    /// Ends the feed from the server's side, and cancels the stream unless it has already ended.
    func close(_ reason: Reason) {
        let isOpen = phase.withLock { phase in
            let end: Phase = reason == .stopping && stream.isEndless ? .ended : .broken
            switch phase {
            case .idle, .holding: phase = end
            case .waiting:
                phase = end
                connection.resume()
            case .ended, .broken: return false
            }
            return true
        }
        if isOpen { stream.cancel() }
    }
}
