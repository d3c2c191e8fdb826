internal import Manifests
internal import Vocabulary

/// Reads the scripts and files that one manifest attaches to its job by `{file: PATH}`.
///
/// The manifest's author may not be the user who applies it, and anyone who can read the job sees
/// its files. Paths therefore must not leave the manifest's folder, follow a symlink, or name a
/// hidden file.
struct AttachedFiles {
    /// Top-level folders from which no file is attached, though a manifest may be read from them.
    private static let systemFolders = ["dev", "proc"]

    /// The manifest's path, or `-` for standard input.
    let manifest: String
    let files: any CommandFiles
    /// The paths of the files read, with the same folder prefix as the manifest's path.
    private(set) var paths: Set<String> = []

    /// Returns `spec` with each `{file: PATH}` replaced by that file's text, along with all errors.
    ///
    /// If there are errors, the spec is incomplete: it can be validated but must not be applied.
    mutating func resolve(_ spec: Value) -> (spec: Value, failures: [Failure]) {
        var remainingBytes = TaskFile.Limits.bytes
        var failures: [Failure] = []
        let filled = FileReference.resolving(in: spec) { reference in
            do throws(Failure) {
                let path = try path(of: reference)
                let bytes = try read(path, limit: remainingBytes)
                remainingBytes -= bytes.count
                paths.insert(path)
                return try Self.text(bytes, of: path)
            } catch {
                if !failures.contains(error) { failures.append(error) }
                return nil
            }
        }
        return (filled, failures)
    }

    /// Decodes a file's `bytes` as UTF-8, preserving line endings and any byte order mark.
    static func text(_ bytes: [UInt8], of path: String) throws(Failure) -> String {
        guard let text = String(validating: bytes, as: UTF8.self), !bytes.contains(0) else {
            throw Failure(
                "\(path.sanitized) is not UTF-8 text",
                why: """
                    Only UTF-8 text can be attached to a job. Convert the file, or install it on \
                    the nodes.
                    """
            )
        }
        return text
    }

    private func path(of reference: FileReference) throws(Failure) -> String {
        func refusal(_ why: String) -> Failure {
            let source = manifest == "-" ? "standard input" : manifest.sanitized
            return Failure("\(source) cannot attach \(reference.path.quoted)", why: why)
        }
        guard manifest != "-", let folder = files.realFolder(ofRegular: manifest) else {
            throw refusal(
                """
                The manifest is not a regular file, so relative paths cannot be resolved. Pass its \
                path: -f FILE.
                """
            )
        }
        let steps = TaskFile.segments(of: reference.path).filter { $0 != "." }
        guard !steps.isEmpty, !steps.contains(""), !steps.contains("..") else {
            throw refusal("Write the path of a file in the manifest's folder or below it.")
        }
        guard !steps.contains(where: { $0.utf8.first == UInt8(ascii: ".") }) else {
            throw refusal(
                "Hidden files are refused, as they often hold secrets. Rename the file "
                    + "without the leading dot."
            )
        }
        let top = (TaskFile.segments(of: folder) + steps).first { !$0.isEmpty }
        if let top, Self.systemFolders.contains(top) {
            throw refusal(
                "Files under /\(top) cannot be attached. Save the manifest in another folder."
            )
        }
        var walked = Array(TaskFile.segments(of: manifest).dropLast())
        for step in steps {
            walked.append(step)
            guard files.link(at: walked.joined(separator: "/")) == nil else {
                throw refusal(
                    """
                    \(step.sanitized) is a symbolic link, which could point anywhere. Replace it \
                    with a copy.
                    """
                )
            }
        }
        return walked.joined(separator: "/")
    }

    private func read(_ path: String, limit: Int) throws(Failure) -> [UInt8] {
        let bytes = try Failure.wrapping { try files.readRegular(path, limit: limit) }
        guard let bytes else {
            throw Failure(
                "\(path.sanitized) is too large",
                why: "A job's script and files may total at most \(TaskFile.Limits.bytes) bytes. "
                    + "Install larger files on the nodes."
            )
        }
        return bytes
    }
}
