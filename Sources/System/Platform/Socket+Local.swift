// Stream sockets between processes of one user on one host.

internal import CLinux
internal import Glibc

extension Socket {
    /// Listens at `name` in `folder`, replacing any existing socket.
    ///
    /// Only the same user, or root, can connect. The folder's path may be of any length.
    ///
    /// - SeeAlso: unix(7).
    package static func listener(
        in folder: String,
        called name: String
    ) throws(SystemError) -> Socket {
        let descriptor = unsafe clinux_local_listener(folder, name)
        return Socket(try checked(descriptor, to: "listen at \(folder)/\(name)"))
    }

    /// Connects to ``listener(in:called:)``, at once or not at all.
    package static func connected(
        to name: String,
        in folder: String
    ) throws(SystemError) -> Socket {
        let descriptor = unsafe clinux_local_connection(folder, name)
        return Socket(try checked(descriptor, to: "connect to \(folder)/\(name)"))
    }

    /// Creates a connected pair: a non-blocking end for this process, a blocking one for a child.
    package static func pair() throws(SystemError) -> (own: Socket, childs: Socket) {
        var ends: [Int32] = [-1, -1]
        let type = Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue)
        try checked(unsafe socketpair(AF_UNIX, type, 0, &ends), to: "create a socket pair")
        _ = clinux_set_nonblocking(ends[0])
        return (Socket(ends[0]), Socket(ends[1]))
    }

    /// The child's end of a ``pair()`` that this process has got as its standard input.
    package static let standardInput = Socket(STDIN_FILENO)

    /// Whether the other end of a local socket is this user or root.
    package var isOwnUser: Bool {
        let user = clinux_local_user(descriptor)
        return user == 0 || user == Int(geteuid())
    }
}
