// Ports on loopback for the members of tests' clusters.

import Foundation
import Synchronization

enum TestPorts {
    /// Below those of a testnet, of the stores' servers, and of the kernel's own choice.
    private static let range = 2_000..<8_000
    /// A member that is down for a while must find its ports free again.
    private static let taken = Mutex<Set<Int>>([])

    /// The first of `count` ports in a row that are free for TCP and UDP, and no other test's.
    static func take(_ count: Int = 1) throws -> Int {
        try taken.withLock { taken in
            for _ in 0..<100 {
                let first = Int.random(in: range.dropLast(count))
                let ports = first..<first + count
                guard taken.isDisjoint(with: ports), ports.allSatisfy(isFree) else { continue }
                taken.formUnion(ports)
                return first
            }
            throw POSIXError(.EADDRINUSE)
        }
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
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        let size = socklen_t(MemoryLayout<sockaddr_in>.size)
        return unsafe withUnsafePointer(to: &address) { pointer in
            unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                unsafe bind(descriptor, $0, size) == 0
            }
        }
    }
}
