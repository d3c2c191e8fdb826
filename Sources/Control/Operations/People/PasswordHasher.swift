internal import Platform
internal import Sealing
internal import Vocabulary

/// Hashes one password at a time on a thread of its own: a flood of attempts takes one core and
/// 64 MiB, and holds up no other request.
actor PasswordHasher {
    static let shared = PasswordHasher()
    private static let allowedLengths = 10...256

    private let loop = EventLoop(name: "passwords")

    nonisolated var unownedExecutor: UnownedSerialExecutor { unsafe loop.asUnownedSerialExecutor() }

    /// Validates and hashes a password; length is the only rule (NIST SP 800-63B, 5.1.1.2).
    func hash(_ password: String) throws -> String {
        guard Self.allowedLengths.contains(password.unicodeScalars.count) else {
            throw Problem.field("password", Problems.people.passwordLengthWrong())
        }
        guard let hash = Password.hash(password) else {
            throw Problems.people.outOfMemory()
        }
        return hash
    }

    func matches(_ password: String, _ hash: String?) -> Bool { Password.matches(password, hash) }
}
