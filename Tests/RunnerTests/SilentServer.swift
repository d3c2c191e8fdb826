// A server that accepts connections and never responds.

import Foundation
import Glibc

final class SilentServer: Sendable {
    let port: Int
    private let descriptor: Int32

    init() throws {
        let made = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        descriptor = made
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian  // 127.0.0.1
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        unsafe withUnsafeMutablePointer(to: &address) { pointer in
            unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                // Port 0 lets the kernel choose a port, which `getsockname` then reads back.
                _ = unsafe bind(made, $0, length)
                _ = listen(made, 64)
                _ = unsafe getsockname(made, $0, &length)
            }
        }
        port = Int(UInt16(bigEndian: address.sin_port))
    }

    /// Answers one request, reads the next on the same connection, and stops without responding.
    func answerOnceAndDie() {
        Thread.detachNewThread { [self] in
            let connection = accept(descriptor, nil, nil)
            var request = [UInt8](repeating: 0, count: 4_096)
            let answer = "HTTP/1.1 204 No Content\r\n\r\n"
            _ = unsafe read(connection, &request, request.count)
            _ = unsafe write(connection, answer, answer.utf8.count)
            _ = unsafe read(connection, &request, request.count)
            stop()
            close(connection)
        }
    }

    /// Answers `count` requests once all have connected, and hangs up on every later request.
    ///
    /// It blocks until it has accepted one more connection.
    func answerTogetherThenHangUp(_ count: Int, onHangUp: @escaping @Sendable () -> Void) {
        @Sendable func hasRequest(_ connection: Int32) -> Bool {
            var request = [UInt8](repeating: 0, count: 4_096)
            return unsafe read(connection, &request, request.count) > 0
        }
        func hangUpAtNextRequest(_ connection: Int32) {
            Thread.detachNewThread {
                if hasRequest(connection) { onHangUp() }
                close(connection)
            }
        }
        let answer = "HTTP/1.1 204 No Content\r\n\r\n"
        let connections = (0..<count).map { _ in accept(descriptor, nil, nil) }
        for connection in connections where hasRequest(connection) {
            _ = unsafe write(connection, answer, answer.utf8.count)
            hangUpAtNextRequest(connection)
        }
        hangUpAtNextRequest(accept(descriptor, nil, nil))
    }

    /// Resets all open and waiting connections.
    func stop() { close(descriptor) }
}
