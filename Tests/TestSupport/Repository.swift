// Where tests find the project's scripts and examples.

package import Foundation

/// The checkout that the tests were built from.
package enum Repository {
    /// Its absolute path.
    package static let root = URL(filePath: #filePath).deletingLastPathComponent()
        .deletingLastPathComponent().deletingLastPathComponent().path

    /// The absolute path of one of its files, such as `testnet/etcd`.
    package static func path(_ name: String) -> String { root + "/" + name }

    /// The folder of the programs that were built with the tests.
    package static func programs() throws -> URL {
        let own = URL(
            filePath: try FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")
        )
        for folder in [own.deletingLastPathComponent(), URL(filePath: path(".build/debug"))] {
            let node = folder.appending(path: "rota-node").path
            if FileManager.default.isExecutableFile(atPath: node) { return folder }
        }
        throw CocoaError(.fileNoSuchFile)
    }
}
