package import Vocabulary

/// A program and the settings to start it with as a child process.
///
/// Only identity, limits, niceness, umask and directory are inherited, each when it is `nil`.
package struct ChildCommand: Equatable, Sendable {
    /// An absolute path; `PATH` is not searched.
    package var program: String
    /// The arguments, without the program name.
    package var arguments: [String]
    /// The whole environment.
    package var environment: [String: String]
    package var directory: String?
    /// The bytes for standard input, or `nil` for `/dev/null`.
    package var input: [UInt8]?
    /// A descriptor that is its standard input in place of ``input``; the caller closes it.
    package var inputDescriptor: Int32?
    /// The user to run as, or `nil` for this process's user.
    package var identity: HostUser?
    /// The permission bits that are cleared on new files.
    package var umask: Int?
    /// The nice value, from -20 to 19.
    package var niceness: Int?
    package var limits = TaskLimits()
    /// The cgroup for the child and its descendants, which its creator must remove.
    package var cgroup: CgroupFolder?
    /// The mark that identifies the child and its descendants, even those that leave its session.
    package var marker: ProcessMarker?
    /// Whether the child and its descendants are kept from gaining privileges by setuid programs.
    package var isWithoutNewPrivileges = false
    /// Whether the child gets KILL when the thread that started it ends for any reason.
    package var diesWithParentThread = false

    package init(
        program: String,
        arguments: [String] = [],
        environment: [String: String] = [:],
        directory: String? = nil,
        input: [UInt8]? = nil
    ) {
        self.program = program
        self.arguments = arguments
        self.environment = environment
        self.directory = directory
        self.input = input
    }
}

extension ChildCommand {
    /// The size of the arguments and environment as C strings, which the kernel limits.
    var sizeInBytes: Int {
        arguments.reduce(program.utf8.count + 1) { $0 + $1.utf8.count + 1 }
            + environment.reduce(0) { $0 + $1.key.utf8.count + $1.value.utf8.count + 2 }
    }

    /// Rejects NUL bytes, which C strings cannot hold, and invalid environment variable names.
    func checkText() throws(SpawnError) {
        for text in [program, directory ?? ""] + arguments where text.utf8.contains(0) {
            throw .invalidString("the command, `\(text.prefix(40))`, has a zero byte in it")
        }
        for (name, value) in environment {
            guard !name.isEmpty, !name.utf8.contains(UInt8(ascii: "=")), !name.utf8.contains(0)
            else {
                throw .invalidString(
                    "`\(name.prefix(40))` is not a valid environment variable name"
                )
            }
            guard !value.utf8.contains(0) else {
                throw .invalidString("the environment variable `\(name)` has a zero byte in it")
            }
        }
    }
}
