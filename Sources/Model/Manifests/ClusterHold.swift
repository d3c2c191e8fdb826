internal import Documents
package import Vocabulary

/// An administrator's order that no run starts and no message is sent, for any tenant.
package struct ClusterHold: Equatable, Sendable {
    /// The key of the object that exists during a hold.
    ///
    /// It borrows the kind `keyring`, because every release can read that and backups leave it out.
    package static let key = ObjectKey(tenant: "system", kind: .keyring, name: "hold")
    package static let reasonBytes = 200

    package let reason: String
    package let author: String
    package let since: Instant

    /// The hold that `record` stores; `nil` if there is none, or it has been released.
    package init?(_ record: ObjectRecord?) {
        guard let record, !record.isDeleted else { return nil }
        reason = JSON.parseIfValid(record.body)?["reason"]?.string ?? ""
        (author, since) = (record.author, record.updatedAt)
    }

    package static func body(reason: String) -> [UInt8] {
        JSON.bytes(["reason": .string(reason)])
    }
}
