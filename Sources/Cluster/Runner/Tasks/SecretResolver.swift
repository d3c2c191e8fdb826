internal import Platform
package import Vocabulary

/// Finds a job's secrets, reading files only below the folders that the node's owner configured.
///
/// Values go only to the task and the log's mask, never into errors, records or the job list.
package struct SecretResolver: Equatable, Sendable {
    package static let standardFolder = "/etc/rota/secrets"

    private var folders: [String]
    /// Other tenants' folders, which may be nested inside `folders`.
    private var reserved: [String] = []
    /// Whether `folders` are those that all tenants without their own share.
    private var isShared = false

    /// - Parameter folders: Absolute paths; empty if this node has no secret files for jobs.
    package init(folders: [String] = [standardFolder]) {
        self.folders = folders
    }

    /// A tenant's resolver: its `own` folders, or else the shared ones, excluding `reserved`.
    func narrowed(to own: [String], besides reserved: [String]) -> Self {
        var narrowed = Self(folders: own.isEmpty ? folders : own)
        narrowed.reserved = reserved.filter { !own.contains($0) }
        narrowed.isShared = own.isEmpty
        return narrowed
    }

    /// The folders without shared ones that were assigned to a tenant; it may block on a mount.
    private var usableFolders: [String] {
        guard isShared, !reserved.isEmpty else { return folders }
        let assigned = Set(reserved.map { FileStore.realPath($0) ?? $0 })
        return folders.filter { !assigned.contains(FileStore.realPath($0) ?? $0) }
    }

    /// Why a run cannot have its secrets, with what to do about it.
    package struct Failure: Error, Equatable, Sendable, CustomStringConvertible {
        package let description: String
    }

    /// Returns the values by name, rereading each file so that a change applies to the next run.
    ///
    /// `opened` holds the tenant's stored secrets, which only the node can decrypt.
    ///
    /// - Throws: A failure for the first unavailable secret by name, labelled with `title`.
    package func values(
        of secrets: [String: SecretReference],
        opened: DecryptedSecrets = DecryptedSecrets(),
        title: (String) -> String = { "secret \($0)" }
    ) throws(Failure) -> [String: String] {
        var values: [String: String] = [:]
        for (name, reference) in secrets.sorted(by: { $0.key < $1.key }) {
            switch reference {
            case .file(let path): values[name] = try value(of: path, called: title(name))
            case .stored(let stored):
                guard let value = opened.values[stored] else {
                    let why = DecryptedSecrets.missingValueMessage(of: stored)
                    throw Failure(description: "\(title(name)): \(why)")
                }
                values[name] = value
            }
        }
        return values
    }

    /// Reads the secret file at `path`; an error message starts with `name`.
    func value(of path: String, called name: String) throws(Failure) -> String {
        do throws(SecretFile.ReadError) {
            return try SecretFile.read(path, below: usableFolders, reserved: reserved)
        } catch {
            throw Failure(description: "\(name): \(message(for: error, path))")
        }
    }

    private func message(for refusal: SecretFile.ReadError, _ path: String) -> String {
        let folders = usableFolders
        let allowed = folders.joined(separator: ", ")
        switch refusal {
        case .unreadable(let error): return "\(error)"
        case .elsewhere(let target):
            let subject = target == path ? path : "\(path), which leads to \(target),"
            return folders.isEmpty
                ? "this node has no folder of secrets for jobs"
                : """
                \(subject) is not below \(allowed), where this node's owner keeps secrets for \
                jobs
                """
        case .reserved: return "\(path) is in a folder that this host keeps for another tenant"
        case .notAFile: return "\(path) is not a file; give the path of a file"
        case .openToAll(let mode):
            return "\(path) has the mode 0\(String(mode, radix: 8)), so anybody may use it; "
                + "chmod o-rw it"
        case .tooLong:
            return
                "\(path) has more than \(SecretFile.byteLimit) bytes, the limit for a secret file"
        case .utf16: return "\(path) is UTF-16; save it as UTF-8"
        case .notText: return "\(path) is not UTF-8 text, or contains a NUL byte"
        }
    }
}
