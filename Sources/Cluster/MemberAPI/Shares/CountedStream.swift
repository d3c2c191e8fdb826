// A streamed response that occupies a slot in its reader's connection share.

internal import HTTPService

/// Forwards a stream, and releases its slot however it ends.
final class CountedStream: HTTPBodyStream {
    private let stream: any HTTPBodyStream
    private let place: ConnectionShares.Place

    init(_ stream: any HTTPBodyStream, in place: ConnectionShares.Place) {
        self.stream = stream
        self.place = place
    }

    var isEndless: Bool { stream.isEndless }

    func next() async throws -> [UInt8]? {
        var chunk: [UInt8]?
        defer { if chunk == nil { place.release() } }
        chunk = try await stream.next()
        return chunk
    }

    func cancel() {
        stream.cancel()
        place.release()
    }
}
