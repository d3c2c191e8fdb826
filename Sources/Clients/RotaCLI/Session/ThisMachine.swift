// Gives commands the real terminal, files, users and clock, which tests replace with fakes.

internal import FoundationEssentials
internal import Platform
internal import Vocabulary

extension CommandEnvironment {
    /// Returns this process's I/O and environment; masters are reached through `transport`.
    package static func thisMachine(transport: any APITransport) -> Self {
        var system = Self(
            environment: ProcessVariables.all,
            terminal: ProcessTerminal(),
            files: DiskFiles(),
            clock: MachineClock(),
            users: MachineUsers(),
            transport: transport
        )
        system.output = { program, arguments in
            // Prefer the program next to this one, because it is from the same release.
            let path = OwnProgram.sibling(program) ?? program
            let line = ([path] + arguments).map(\.shellQuoted).joined(separator: " ")
            return ifAvailable { try Terminal.output(of: line + " 2>/dev/null") } ?? []
        }
        system.devCluster = { [system] in DevContextFile.context(in: system) }
        return system
    }
}

private struct ProcessTerminal: CommandTerminal {
    func isTerminal(_ stream: Terminal.Stream) -> Bool { Terminal.isTerminal(stream) }
    var width: Int? { Terminal.width }

    func write(_ bytes: [UInt8], to stream: Terminal.Stream) {
        Terminal.write(bytes, to: stream)
    }

    func read(limit: Int) throws(SystemError) -> [UInt8] {
        try Terminal.read(limit: limit)
    }

    func readHidden() throws(SystemError) -> [UInt8] { try Terminal.readHidden() }

    func run(_ line: String, arguments: [String]) throws(SystemError) -> Int32 {
        try Terminal.run(line, arguments: arguments)
    }
}

private struct DiskFiles: CommandFiles {
    func read(_ path: String) throws(SystemError) -> [UInt8] { try FileStore.read(path) }

    func readRegular(_ path: String, limit: Int) throws(SystemError) -> [UInt8]? {
        try TrustedFile.bytes(of: path, ifAtMost: limit)
    }

    func realFolder(ofRegular path: String) -> String? {
        guard let real = FileStore.realPath(path) else { return nil }
        let attributes = ifSuccessful { try FileManager.default.attributesOfItem(atPath: real) }
        guard attributes?[.type] as? FileAttributeType == .typeRegular else { return nil }
        return FileStore.realPath(
            (TaskFile.segments(of: path).dropLast() + ["."]).joined(separator: "/")
        )
    }

    func write(_ path: String, _ bytes: [UInt8], mode: UInt32) throws(SystemError) {
        if let slash = path.lastIndex(of: "/") {
            try FileStore.makeFolder(String(path[..<slash]), mode: 0o700)
        }
        try FileStore.replace(path, with: bytes, mode: mode)
    }

    func remove(_ path: String) throws(SystemError) { try FileStore.remove(path) }
    func names(in path: String) -> [String]? { FileStore.names(in: path) }
    func mode(of path: String) -> UInt32? { FileStore.mode(of: path) }

    func isFolder(_ path: String) -> Bool {
        var isFolder = false
        return FileManager.default.fileExists(atPath: path, isDirectory: &isFolder) && isFolder
    }

    func link(at path: String) -> String? {
        ifSuccessful { try FileManager.default.destinationOfSymbolicLink(atPath: path) }
    }

    func zone(named name: String) -> [UInt8]? { ZoneInfoFiles.bytes(named: name) }
}

private struct MachineUsers: CommandUsers {
    var caller: String { HostUser.own.name }
    var home: String { HostUser.own.home }

    func isUser(_ name: String) -> Bool {
        // Treat a failed name service lookup as an unknown user.
        ifSuccessful { try HostUser.named(name) } != nil
    }
}

private struct MachineClock: CommandClock {
    var now: Instant { SystemClock.wall }
    var monotonic: MonotonicInstant { SystemClock.monotonic }

    func wait(_ duration: Duration) async {
        await Task.pause(for: duration)
    }

    func uniqueKey() -> String {
        var random = SystemRandomNumberGenerator()
        return RunID.make(at: now, using: &random).text
    }
}
