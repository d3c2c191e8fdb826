internal import Platform
internal import Vocabulary

/// Reads the host rule's file, which is trusted only if nobody else can write it.
package enum HostRuleFile {
    /// The rule in the file at `path`, or `nil` if there is no file.
    ///
    /// - Throws: ``HostRuleError`` if the file is unreadable, owned by another user, writable by
    ///   others, or invalid. Start nothing in that case: the owner intended some restriction.
    package static func read(_ path: String) throws(HostRuleError) -> HostRule? {
        func error(_ problem: String) -> HostRuleError {
            HostRuleError(path: path, line: nil, problem: problem)
        }
        func reading<Result>(_ body: () throws -> Result) throws(HostRuleError) -> Result {
            do { return try body() } catch let failure { throw error("\(failure)") }
        }
        let file = try reading { try TrustedFile.read(path, limit: HostRuleReader.limit) }
        guard let file else { return nil }
        guard [0, HostUser.ownID].contains(file.owner) else {
            throw error(
                "the file is owned by user \(file.owner); chown it to root or to the node's user"
            )
        }
        guard file.mode & 0o022 == 0 else {
            let mode = String(file.mode, radix: 8)
            throw error("the file is writable by others (mode \(mode)); run chmod 644 on it")
        }
        let text = try reading { try TextFileDecoder.read(file.bytes) }
        return try HostRuleReader.read(text, path: path)
    }
}
