/// The reason that a server cannot listen.
package enum HTTPServiceError: Error, Equatable, Sendable {
    case portTaken(address: String, port: Int)
    case portNotAllowed(address: String, port: Int)
    case unknownAddress(String)
    /// The address does not belong to this machine.
    case foreignAddress(String)
    case cannotListen(address: String, port: Int, reason: String)
    case settings([String])
}

extension HTTPServiceError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .portTaken(let address, let port):
            "\(Self.join(address, port)) is taken; choose another with --listen"
        case .portNotAllowed(let address, let port):
            "\(Self.join(address, port)) is not allowed for this user; choose a port of 1024 or "
                + "higher with --listen"
        case .unknownAddress(let address):
            "cannot resolve \(address); set --listen to an address that `ip address` shows"
        case .foreignAddress(let address):
            "\(address) is not an address of this machine; set --listen to one that `ip address` "
                + "shows"
        case .cannotListen(let address, let port, let reason):
            "cannot listen on \(Self.join(address, port)): \(reason); change --listen"
        case .settings(let errors): errors.joined(separator: "\n")
        }
    }

    private static func join(_ address: String, _ port: Int) -> String {
        address.contains(":") ? "[\(address)]:\(port)" : "\(address):\(port)"
    }
}
