// A folder of one test's own.

internal import Foundation

/// Is removed with the object; other users may look into it.
package final class TestFolder: Sendable {
    private let root = NSTemporaryDirectory() + "rota-folder-" + UUID().uuidString

    package init() throws { try make("") }

    deinit { try? FileManager.default.removeItem(atPath: root) }

    package func path(_ name: String) -> String { root + "/" + name }

    /// Makes a folder in it, and answers its path.
    @discardableResult
    package func make(_ name: String, mode: Int = 0o755) throws -> String {
        try FileManager.default.createDirectory(
            atPath: path(name),
            withIntermediateDirectories: true
        )
        try FileManager.default.setAttributes([.posixPermissions: mode], ofItemAtPath: path(name))
        return path(name)
    }

    /// Puts a file in place at once, with the folders above it, and answers its path.
    @discardableResult
    package func write(_ text: String, to name: String, mode: Int = 0o600) throws -> String {
        let file = URL(filePath: path(name))
        try FileManager.default.createDirectory(
            at: file.deletingLastPathComponent(),
            withIntermediateDirectories: true
        )
        try Data(text.utf8).write(to: file, options: .atomic)
        try FileManager.default.setAttributes([.posixPermissions: mode], ofItemAtPath: file.path)
        return file.path
    }

    /// `nil` if there is no such file.
    package func read(_ name: String) -> String? {
        try? String(contentsOfFile: path(name), encoding: .utf8)
    }
}
