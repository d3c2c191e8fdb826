// Ports on loopback for the members of tests' clusters.

import Foundation

enum TestPorts {
    /// These ports are below those that the trials, a testnet and the stores' servers use, and
    /// below those that the kernel assigns.
    private static let range = 2_000..<6_000

    /// The first of `count` ports in a row that are free for TCP and UDP, and no other test's.
    static func take(_ count: Int = 1) throws -> Int {
        for _ in 0..<100 {
            let first = Int.random(in: range.dropLast(count))
            if (first..<first + count).allSatisfy({ reserve($0) && isFree($0) }) { return first }
        }
        throw POSIXError(.EADDRINUSE)
    }

    /// Keeps a port from the tests of all processes, also while its member is down.
    ///
    /// The kernel gives the name of an abstract socket to one socket at a time, and takes it back
    /// when this process ends.
    private static func reserve(_ port: Int) -> Bool {
        let descriptor = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        unsafe withUnsafeMutableBytes(of: &address.sun_path) {
            unsafe $0.copyBytes(from: "\0rota-test-port-\(port)".utf8)
        }
        guard isBound(descriptor, to: address) else {
            close(descriptor)
            return false
        }
        return true  // The socket stays open on purpose, since it holds the reservation.
    }

    private static func isFree(_ port: Int) -> Bool {
        canBind(port, SOCK_STREAM) && canBind(port, SOCK_DGRAM)
    }

    private static func canBind(_ port: Int, _ type: __socket_type) -> Bool {
        let descriptor = socket(AF_INET, Int32(type.rawValue), 0)
        defer { close(descriptor) }
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = in_port_t(UInt16(port).bigEndian)
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian  // 127.0.0.1
        return isBound(descriptor, to: address)
    }

    private static func isBound<Address>(_ descriptor: Int32, to address: Address) -> Bool {
        let size = socklen_t(MemoryLayout<Address>.size)
        return unsafe withUnsafePointer(to: address) { pointer in
            unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                unsafe bind(descriptor, $0, size) == 0
            }
        }
    }
}
