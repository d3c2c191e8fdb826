internal import CLinux
internal import Glibc

/// Makes descriptors that become readable when a child exits, and leave it unreaped.
///
/// Since Linux 5.3 that is a pidfd. Before, it is a socket whose other end a thread closes after it
/// has waited for the child.
enum ExitDescriptor {
    /// Whether `pidfd_open(2)` works; an old kernel or a sandbox refuses it.
    static let hasPidfd: Bool = {
        let pidfd = clinux_pidfd_open(getpid(), 0)
        guard pidfd >= 0 else { return errno != ENOSYS && errno != EPERM }
        close(pidfd)
        return true
    }()

    /// Returns a descriptor for the running child `processID`.
    static func open(for processID: Int32) throws(SystemError) -> Int32 {
        if hasPidfd {
            return try checked(clinux_pidfd_open(processID, 0), to: "watch process \(processID)")
        }
        let socket = try prepareSocket()
        assign(processID, to: socket)
        return socket
    }

    /// Makes the socket and its thread, which ends if the socket is closed without a child.
    ///
    /// This can fail, so call it before starting a child whose work must not begin twice.
    static func prepareSocket() throws(SystemError) -> Int32 {
        var ends: [Int32] = [-1, -1]
        let type = Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue)
        try checked(unsafe socketpair(AF_UNIX, type, 0, &ends), to: "create a socket pair")
        do throws(SystemError) {
            try DetachedThread.start("child-exit") { [socket = ends[1]] in
                defer { close(socket) }
                var processID: Int32 = 0
                guard unsafe recv(socket, &processID, 4, Int32(MSG_WAITALL)) == 4 else { return }
                clinux_await_exit(processID)
            }
        } catch {
            for end in ends { close(end) }
            throw error
        }
        return ends[0]
    }

    /// Tells the thread behind `socket` which child to wait for.
    static func assign(_ processID: Int32, to socket: Int32) {
        var processID = processID
        let count = unsafe write(socket, &processID, 4)
        precondition(count == 4, "an empty socket refused four bytes: errno \(errno)")
    }
}
