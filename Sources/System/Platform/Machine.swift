internal import CLinux
internal import Glibc

/// Facts about the machine.
package enum Machine {
    /// The kernel's maximum error, in microseconds, for a clock that is not synchronized.
    private static let unsynchronizedError = 16_000_000

    package static var processID: Int32 { getpid() }

    /// The host's name without its domain, that is, up to the first dot (0x2E).
    package static var hostName: String {
        var buffer = [UInt8](repeating: 0, count: 256)
        guard unsafe gethostname(&buffer, buffer.count - 1) == 0 else { return "localhost" }
        return String(decoding: buffer.prefix { $0 != 0 && $0 != 0x2E }, as: UTF8.self)
    }

    /// Whether a time service keeps the clock synchronized; `nil` if the query is not permitted.
    ///
    /// - SeeAlso: adjtimex(2); timedatectl(1) uses the same threshold of 16 seconds.
    package static var isClockSynchronized: Bool? {
        var state = timex()
        return unsafe adjtimex(&state) < 0 ? nil : state.maxerror < Self.unsynchronizedError
    }
}
