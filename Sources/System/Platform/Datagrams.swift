// Sending and receiving many datagrams per system call.

internal import CLinux
internal import Glibc

/// A reusable buffer for receiving datagrams on one thread.
package final class DatagramBuffer {
    /// The maximum number of datagrams per call; receiving fewer means that no more are queued.
    package static let count = 32

    private let maxLength: Int
    private var bytes: [UInt8]
    private var found = Array(repeating: clinux_datagram(), count: DatagramBuffer.count)

    /// - Parameter maxLength: Longer datagrams are cut off.
    package init(maxLength: Int) {
        self.maxLength = maxLength
        bytes = [UInt8](repeating: 0, count: maxLength * Self.count)
    }

    package enum Receipt: Equatable, Sendable {
        /// The number of datagrams received, at least one; more may be queued.
        case datagrams(Int)
        case nothing
        /// An `errno`, such as from a refused earlier datagram; the socket remains usable.
        case failed(Int32)
    }

    /// Receives up to 32 queued datagrams without blocking.
    package func receive(from socket: Socket) -> Receipt {
        let count = unsafe clinux_receive_many(
            socket.descriptor,
            &bytes,
            maxLength,
            &found,
            UInt32(Self.count)
        )
        if count > 0 { return .datagrams(Int(count)) }
        return count == 0 || errno == EAGAIN || errno == EINTR ? .nothing : .failed(errno)
    }

    /// The datagram at `index` of the last batch, or `nil` if its sender is not an IP address.
    package func datagram(_ index: Int) -> (bytes: [UInt8], from: SocketAddress)? {
        let start = index * maxLength
        let end = start + min(maxLength, Int(found[index].length))
        let sender = unsafe withUnsafeBytes(of: found[index].from) { raw in
            unsafe raw.baseAddress.flatMap { unsafe SocketAddress(reading: $0) }
        }
        return sender.map { (Array(bytes[start..<end]), $0) }
    }
}

extension Socket {
    /// Sends one datagram to each of `addresses`, and returns how many sends the kernel rejected.
    package func send(_ bytes: [UInt8], to addresses: [SocketAddress]) -> Int {
        var forms = addresses.map(\.sockaddrStorage)
        var done = 0
        var failures = 0
        while done < forms.count {
            let sent = unsafe forms.withUnsafeMutableBufferPointer { forms in
                unsafe clinux_send_many(
                    descriptor,
                    bytes,
                    bytes.count,
                    forms.baseAddress.map { unsafe $0 + done },
                    UInt32(forms.count - done)
                )
            }
            if sent < 0, errno == EINTR { continue }
            // The kernel rejected the first remaining address, so skip it.
            if sent <= 0 { failures += 1 }
            done += max(1, Int(sent))
        }
        return failures
    }
}

extension SocketAddress {
    fileprivate var sockaddrStorage: sockaddr_storage {
        var storage = sockaddr_storage()
        unsafe withSockaddr { form, length in _ = unsafe memcpy(&storage, form, Int(length)) }
        return storage
    }
}
