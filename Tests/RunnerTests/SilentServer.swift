// A server that takes connections and says nothing.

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
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        unsafe withUnsafeMutablePointer(to: &address) { pointer in
            unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                _ = unsafe bind(made, $0, length)
                _ = listen(made, 64)
                _ = unsafe getsockname(made, $0, &length)
            }
        }
        port = Int(UInt16(bigEndian: address.sin_port))
    }

    /// Answers one request, reads the next on the same connection, and stops without a word.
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

    /// Resets whoever is still connected or waiting.
    func stop() { close(descriptor) }
}
