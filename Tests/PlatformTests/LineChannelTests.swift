import Platform
import Synchronization
import TestSupport
import Testing

@Suite struct `Buffered lines` {
    @Test(arguments: [true, false])
    func `keep their order, and are flushed before the connection closes`(
        isClosed: Bool
    ) async throws {
        let loop = EventLoop(name: "test")
        defer { loop.stop() }
        let (near, far) = try Socket.pair()
        let sender = LineChannel(far, on: loop)
        let receiver = LineChannel(near, on: loop)
        let receivedLines = Mutex<[[UInt8]]>([])
        await loop.run {
            receiver.start {
                if case .line(let line) = $0 { receivedLines.withLock { $0.append(line) } }
            }
            sender.sendBatched([1])
            sender.send([2])
            sender.sendBatched([3])
            if isClosed { sender.close() }
        }
        try await requireEventually { receivedLines.withLock { $0.count == 3 } }
        #expect(receivedLines.withLock { $0 } == [[1], [2], [3]])
        loop.call { receiver.close() }
    }
}
