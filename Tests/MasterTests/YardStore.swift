// The stores that a master under test may have.

import Foundation
import TestSupport

enum YardStore {
    case sqlite, postgres, etcd

    /// All three, but for `make test-quick`, which starts no server.
    static let all: [Self] =
        ProcessInfo.processInfo.environment["ROTA_QUICK"] == nil
        ? [.sqlite, .postgres, .etcd] : [.sqlite]

    /// That of an empty one; `nil`: a file in the yard's folder.
    func freshURL() throws -> String? {
        switch self {
        case .sqlite: nil
        case .postgres: try PostgresServer.freshURL()
        case .etcd: "etcd://\(try EtcdServer.share().endpoint)/\(EtcdServer.freshPrefix())"
        }
    }
}
