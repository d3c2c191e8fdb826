import Foundation
import Glibc
import Synchronization
import Testing

/// A TCP relay to one local port, which can drop the responses to chosen requests.
final class CuttingProxy: Sendable {
    enum Cut: Sendable {
        /// The request is passed on; instead of its answer the connection ends.
        case answer
        /// The request is passed on; its answer never comes and nothing ends.
        case silence
        /// The request is passed on; its answer is replaced by etcd's error for a full database.
        case noRoom
        /// The request waits here until ``CuttingProxy/release()``.
        case hold
    }

    private struct Plan {
        var cut = Cut.answer
        var needle: [UInt8] = []
        var left = 0
        var done = 0
    }

    /// The response of etcd 3.4's gateway when the database is full.
    private static let noRoom: [UInt8] = {
        let body = #"{"error":"etcdserver: mvcc: database space exceeded","code":8}"#
        let head = """
            HTTP/1.1 500 Internal Server Error\r
            Content-Type: application/json\r
            Content-Length: \(body.utf8.count)\r
            Connection: close\r
            \r

            """
        return Array((head + body).utf8)
    }()

    let port: Int
    private let target: UInt16
    private let plan = Mutex(Plan())
    private let released = DispatchSemaphore(value: 0)

    /// A relay to the port of `endpoint`, as in `127.0.0.1:2379`.
    init(to endpoint: String) throws {
        target = try #require(endpoint.split(separator: ":").last.flatMap { UInt16($0) })
        let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        var address = Self.loopback(0)
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        // Each of the three calls returns 0 or -1, so their sum is 0 only if all succeed.
        let code = unsafe withUnsafeMutablePointer(to: &address) { pointer in
            unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { plain in
                unsafe bind(listener, plain, length) + listen(listener, 64)
                    + getsockname(listener, plain, &length)
            }
        }
        guard code == 0 else { throw Missing(what: "a port for the proxy: errno \(errno)") }
        port = Int(UInt16(bigEndian: address.sin_port))
        Thread.detachNewThread { [weak self] in
            while true {
                let client = accept(listener, nil, nil)
                guard client >= 0, let proxy = self else { break }
                proxy.relay(client)
            }
            close(listener)
        }
    }

    var endpoint: String { "127.0.0.1:\(port)" }
    /// How many requests have met the current cut.
    var cutCount: Int { plan.withLock { $0.done } }

    /// Applies `cut` to the next `count` requests that contain `needle`.
    func cut(_ needle: String, times count: Int = 1, to cut: Cut = .answer) {
        plan.withLock { $0 = Plan(cut: cut, needle: Array(needle.utf8), left: count) }
    }

    /// Lets a request go on that is held.
    func release() { released.signal() }

    private static func loopback(_ port: UInt16) -> sockaddr_in {
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = port.bigEndian
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        return address
    }

    private func relay(_ client: Int32) {
        let server = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        var address = Self.loopback(target)
        let code = unsafe withUnsafePointer(to: &address) { pointer in
            unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { plain in
                unsafe connect(server, plain, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
        guard code == 0 else {
            close(server)
            close(client)
            return
        }
        let filter = ResponseFilter()
        Thread.detachNewThread {
            var request: [UInt8] = []
            Self.pump(from: client, to: server) { bytes in
                let isNewRequest = filter.noteClientBytes()
                // A request may take several reads; it ends when the server responds.
                request = isNewRequest ? bytes : request + bytes
                guard let cut = self.match(request) else { return .forward }
                request = []
                switch cut {
                case .answer, .silence, .noRoom: filter.start(cut)
                case .hold: self.released.wait()
                }
                return .forward
            }
        }
        Thread.detachNewThread {
            Self.pump(from: server, to: client) { _ in
                switch filter.answer() {
                case nil, .hold: return .forward
                case .silence: return .drop
                case .answer: return .disconnect
                case .noRoom:
                    unsafe Self.noRoom.withUnsafeBytes { bytes in
                        _ = unsafe send(client, bytes.baseAddress, bytes.count, Int32(MSG_NOSIGNAL))
                    }
                    return .disconnect
                }
            }
            // Shutting the sockets down also ends the thread that reads from the client.
            shutdown(client, Int32(SHUT_RDWR))
            shutdown(server, Int32(SHUT_RDWR))
        }
    }

    private func match(_ request: [UInt8]) -> Cut? {
        plan.withLock { plan in
            guard plan.left > 0, !request.isEmpty,
                request.count >= plan.needle.count,
                (0...(request.count - plan.needle.count)).contains(where: {
                    request[$0...].starts(with: plan.needle)
                })
            else { return nil }
            plan.left -= 1
            plan.done += 1
            return plan.cut
        }
    }

    private enum Treatment { case forward, drop, disconnect }

    /// Copies until either side ends; `treatment` decides about the bytes of each read.
    private static func pump(
        from source: Int32,
        to target: Int32,
        treatment: ([UInt8]) -> Treatment
    ) {
        var buffer = [UInt8](repeating: 0, count: 1 << 16)
        while true {
            let count = unsafe read(source, &buffer, buffer.count)
            guard count > 0 else { return }
            switch treatment(Array(buffer[..<count])) {
            case .disconnect: return
            case .drop: continue
            case .forward: break
            }
            var sent = 0
            while sent < count {
                let more = unsafe buffer[sent..<count].withUnsafeBytes { bytes in
                    unsafe send(target, bytes.baseAddress, bytes.count, Int32(MSG_NOSIGNAL))
                }
                guard more > 0 else { return }
                sent += more
            }
        }
    }

    /// What becomes of the answers on one connection.
    private final class ResponseFilter: Sendable {
        private let state = Mutex<(cut: Cut?, isAnswered: Bool)>((nil, true))

        /// Records that the client has sent bytes, and returns whether they begin a new request.
        func noteClientBytes() -> Bool {
            state.withLock { state in
                defer { state.isAnswered = false }
                return state.isAnswered
            }
        }

        func start(_ cut: Cut) { state.withLock { $0.cut = cut } }

        /// Records that the server has answered, and returns the cut to apply, if any.
        func answer() -> Cut? {
            state.withLock { state in
                state.isAnswered = true
                return state.cut
            }
        }
    }
}
