internal import HTTPService

/// Forwards a stream, and releases its reader's connection slot however it ends.
final class CountedStream: HTTPBodyStream {
    private let stream: any HTTPBodyStream
    private let slot: ConnectionShares.Slot

    init(_ stream: any HTTPBodyStream, in slot: ConnectionShares.Slot) {
        self.stream = stream
        self.slot = slot
    }

    var isEndless: Bool { stream.isEndless }

    func next() async throws -> [UInt8]? {
        var chunk: [UInt8]?
        defer { if chunk == nil { slot.release() } }  // The stream has ended or thrown.
        chunk = try await stream.next()
        return chunk
    }

    func cancel() {
        stream.cancel()
        slot.release()
    }
}
