internal import Membership
internal import Platform
internal import Vocabulary

/// This program, started again with the user and the environment of the members' service.
///
/// Changing only the user of root's own process would keep its home folder, groups and variables,
/// in which libraries look for passwords and certificates.
struct ServiceProcess {
    /// The link that `packaging/folder/install` makes.
    static let installedFolder = "/opt/rota/current"

    let program: MemberProgram
    let user: HostUser

    /// Runs the program with `arguments`, and passes on what it prints.
    ///
    /// - Returns: What it has written to standard output after a zero byte.
    /// - Throws: If it cannot be started, or does not exit with 0.
    func run(_ arguments: [String], input: [UInt8]? = nil) async throws -> [UInt8] {
        let (path, leading) = executable
        var command = ChildCommand(
            program: path,
            arguments: leading + arguments,
            environment: try environment(),
            input: input
        )
        command.identity = user
        command.umask = 0o077
        command.diesWithParentThread = true
        let loop = EventLoop(name: "service-process")
        defer { loop.stop() }
        let (events, queue) = AsyncThrowingStream.makeStream(of: ChildEvent.self)
        Terminal.flush()
        loop.call { [command] in
            do {
                _ = try ChildProcess.spawn(command, on: loop) { queue.yield($0) }
            } catch { queue.finish(throwing: error) }
        }
        var (open, exit) = (Set(ChildStream.allCases), ChildExit?.none)
        var result: [UInt8]?  // `nil` until the zero byte has arrived.
        for try await event in events {
            switch event {
            case .output(.err, let bytes): Terminal.write(bytes, to: .errors)
            case .output(.out, let bytes) where result != nil: result? += bytes
            case .output(.out, let bytes):
                Terminal.write(Array(bytes.prefix { $0 != 0 }), to: .output)
                result = bytes.firstIndex(of: 0).map { Array(bytes[($0 + 1)...]) }
            case .closed(let stream): open.remove(stream)
            case .exited(let status): exit = status
            }
            if open.isEmpty, exit != nil { break }
        }
        guard exit == .code(0) else {
            throw MemberError("\(program.name) failed when it was run as the user \(user.name)")
        }
        return result ?? []
    }

    /// This very program, or the installed one if the user cannot read where this was unpacked.
    private var executable: (path: String, leadingArguments: [String]) {
        guard let folder = OwnProgram.folder, !user.canRead("\(folder)/libexec/\(program.name)")
        else { return (OwnProgram.path, OwnProgram.leadingArguments) }
        return ("\(Self.installedFolder)/bin/\(program.name)", [])
    }

    /// The variables of the unit; without systemd, whatever starts the members passes on its own.
    private func environment() throws -> [String: String] {
        var variables = ServiceManager.isPresent ? try unitVariables() : ProcessVariables.all
        variables["HOME"] = user.home
        variables["USER"] = user.name
        variables["LOGNAME"] = user.name
        // The audit log names the person who typed the command.
        variables["SUDO_USER"] = ProcessVariables.value(of: "SUDO_USER") ?? HostUser.own.name
        return variables
    }

    private func unitVariables() throws -> [String: String] {
        let show = "systemctl show \(program.name) 2>/dev/null --value --property"
        // Prints the unit's own variables and then its environment files, as `NAME=value` lines.
        let script = """
            \(show) Environment | xargs -r -n 1 printf '%s\\n'
            \(show) EnvironmentFiles | sed 's/ (ignore_errors=.*//' |
            while read -r file; do [ ! -r "$file" ] || { cat "$file"; echo; }; done
            """
        var variables = ["PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"]
        let output = String(decoding: try Terminal.output(of: script), as: UTF8.self)
        for line in TextFileDecoder.lines(in: output) {
            guard let match = line.wholeMatch(of: /\s*(\w+)=(["']?)(.*)\2\s*/) else { continue }
            variables[String(match.1)] = String(match.3)
        }
        return variables
    }
}
