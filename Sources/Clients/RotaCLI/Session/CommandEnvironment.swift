// Abstracts the machine that a command runs on, so that tests can replace it.

package import ClusterAccess
package import Platform
package import Vocabulary

/// The environment, terminal, files, clock, users and network available to a command.
package struct CommandEnvironment: Sendable {
    package private(set) var environment: [String: String]
    package let terminal: any CommandTerminal
    package let files: any CommandFiles
    package let clock: any CommandClock
    package let users: any CommandUsers
    package let transport: any APITransport
    /// Runs another Rota program and returns its output, which is empty if it is not installed.
    package var output: @Sendable (_ program: String, _ words: [String]) -> [UInt8] = { _, _ in [] }
    /// The cluster of the caller's `rota dev`, while that runs.
    package var devCluster: @Sendable () -> ClusterContext? = { nil }

    package init(
        environment: [String: String],
        terminal: any CommandTerminal,
        files: any CommandFiles,
        clock: any CommandClock,
        users: any CommandUsers,
        transport: any APITransport
    ) {
        self.environment = environment
        self.terminal = terminal
        self.files = files
        self.clock = clock
        self.users = users
        self.transport = transport
    }

    /// Where the caller's contexts and state are kept.
    package var folders: UserFolders { UserFolders(environment, home: users.home) }

    func without(_ variables: [EnvironmentVariable]) -> Self {
        let names = variables.map(\.rawValue)
        return modified(self) { $0.environment = environment.filter { !names.contains($0.key) } }
    }

    /// The variable called `name`, if it is set and not empty.
    package func variable(_ name: String) -> String? {
        environment[name].flatMap { $0.isEmpty ? nil : $0 }
    }

    func variable(_ name: EnvironmentVariable) -> String? { variable(name.rawValue) }
}

/// The three standard streams, and the editor that uses them.
package protocol CommandTerminal: Sendable {
    func isTerminal(_ stream: Terminal.Stream) -> Bool
    var width: Int? { get }
    func write(_ bytes: [UInt8], to stream: Terminal.Stream)
    /// The next bytes of standard input as soon as there are any; empty at its end.
    func read(limit: Int) throws(SystemError) -> [UInt8]
    /// Reads a line without echoing it, along with anything pasted after it.
    func readHidden() throws(SystemError) -> [UInt8]
    /// Runs a shell command on the terminal and returns its exit code.
    func run(_ line: String, arguments: [String]) throws(SystemError) -> Int32
}

/// File system access for small files.
package protocol CommandFiles: Sendable {
    func read(_ path: String) throws(SystemError) -> [UInt8]
    /// Reads a regular file; returns `nil` if it has more than `limit` bytes.
    func readRegular(_ path: String, limit: Int) throws(SystemError) -> [UInt8]?
    /// Returns the folder of `path` with symlinks resolved; `nil` if it is not a regular file.
    func realFolder(ofRegular path: String) -> String?
    /// Replaces the file, creating its parent folders as needed.
    func write(_ path: String, _ bytes: [UInt8], mode: UInt32) throws(SystemError)
    func remove(_ path: String) throws(SystemError)
    /// Returns the entries of a folder, or `nil` if `path` is not a readable folder.
    func names(in path: String) -> [String]?
    /// Whether `path` is a folder, even an unreadable one.
    func isFolder(_ path: String) -> Bool
    /// Returns the target of the symbolic link at `path`, or `nil` if it is not a link.
    func link(at path: String) -> String?
    /// The permission bits, or `nil` if there is no such file.
    func mode(of path: String) -> UInt32?
    /// The TZif bytes of a time zone.
    func zone(named name: String) -> [UInt8]?
}

/// A source of time and of unique keys.
package protocol CommandClock: Sendable {
    var now: Instant { get }
    var monotonic: MonotonicInstant { get }
    /// Returns after `duration`, or sooner when the task is cancelled.
    func wait(_ duration: Duration) async
    /// A key no other request has, for `Idempotency-Key`.
    func uniqueKey() -> String
}

package protocol CommandUsers: Sendable {
    /// The name of the user running this program.
    var caller: String { get }
    /// The caller's home folder, according to the host's user database.
    var home: String { get }
    func isUser(_ name: String) -> Bool
}

/// How requests reach a master.
package protocol APITransport: Sendable {
    func send(_ call: APICall) async throws(APITransportError) -> ClientResponse
    /// Sends `call`, and streams the body of a successful response to `receive`.
    ///
    /// The returned response has a body only if its status is outside 200 to 299. A connection lost
    /// midway throws ``APITransportError/cut(_:)``.
    func stream(
        _ call: APICall,
        receive: @escaping @Sendable ([UInt8]) -> Void
    ) async throws(APITransportError) -> ClientResponse
}

/// One request to one master.
package struct APICall: Sendable {
    package var method = "GET"
    package let url: String
    package var headers: [(name: String, value: String)] = []
    package var body: [UInt8] = []
    /// The timeout for the whole exchange, or `nil` for a stream without one.
    package let timeout: Duration?
    package var trust = Trust.system

    /// Which server certificates a TLS connection accepts.
    package enum Trust: Equatable, Sendable {
        case system
        /// Trusts only the given certificate authorities, in PEM.
        case authority(String)
        /// Skips verification; only for fetching data that is then checked against a fingerprint.
        case anybody
    }
}

package struct ClientResponse: Sendable {
    package let status: Int
    package let headers: [(name: String, value: String)]
    package var body: [UInt8]

    package init(status: Int, headers: [(name: String, value: String)] = [], body: [UInt8] = []) {
        self.status = status
        self.headers = headers
        self.body = body
    }

    package func header(_ name: String) -> String? {
        headers.first { $0.name.lowercased() == name.lowercased() }?.value
    }
}

/// The reason a request got no response.
package enum APITransportError: Error, Equatable, Sendable {
    /// The request was not sent, so it is safe to try another master.
    case unreachable(String)
    /// The exchange was interrupted, so the request may have taken effect.
    case cut(String)

    package var reason: String {
        switch self {
        case .unreachable(let reason), .cut(let reason): reason
        }
    }
}
