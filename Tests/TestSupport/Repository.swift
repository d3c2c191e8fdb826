// Where tests find the project's scripts and examples.

internal import Foundation

/// The checkout that the tests were built from.
package enum Repository {
    /// Its absolute path.
    package static let root = URL(filePath: #filePath).deletingLastPathComponent()
        .deletingLastPathComponent().deletingLastPathComponent().path

    /// The absolute path of one of its files, such as `testnet/etcd`.
    package static func path(_ name: String) -> String { root + "/" + name }
}
