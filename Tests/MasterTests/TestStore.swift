// The stores that a master under test may have.

import TestSupport

enum TestStore {
    case sqlite, postgres, etcd

    static let all: [Self] = [.sqlite, .postgres, .etcd]

    /// The URL of an empty store, or `nil` for a file in the cluster's folder.
    func freshURL() throws -> String? {
        switch self {
        case .sqlite: nil
        case .postgres: try PostgresServer.freshURL()
        case .etcd: "etcd://\(try EtcdServer.share().endpoint)/\(EtcdServer.freshPrefix())"
        }
    }
}
