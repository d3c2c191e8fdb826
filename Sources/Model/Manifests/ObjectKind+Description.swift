// The owner and the quota of each kind of object in the job list.

internal import Documents
package import Vocabulary

extension ObjectKind {
    /// The owner of a kind's objects, which decides how they affect a tenant's removal.
    package enum Owner: Sendable {
        case cluster
        /// A tenant's primary objects; the tenant cannot be removed while it has any.
        case tenantPrimary
        /// A tenant's supporting objects, which are deleted with the tenant.
        case tenantSupporting
        /// Cluster-level objects whose body names a tenant; they block that tenant's removal.
        case namedInBody
    }

    /// The manifest kind, if any; only objects that have one are keyed by their tenant's name.
    package var manifestKind: ManifestKind? { ManifestKind(rawValue: rawValue) }

    package var plural: String { manifestKind?.plural ?? rawValue + "s" }

    /// The key for this kind's count in backup pages; files of every release spell it `policys`.
    package var nameInBackupCounts: String { rawValue + "s" }

    package var owner: Owner {
        switch self {
        case .job, .calendar: .tenantPrimary
        case .channel, .template, .policy, .pool, .secret: .tenantSupporting
        case .token: .namedInBody
        case .node, .member, .keyring: .cluster
        }
    }

    /// The quota that counts objects of this kind; `nil` for kinds that the cluster owns.
    package var quota: Quota? { self == .token ? .tokens : manifestKind?.descriptor.quota }

    /// Returns the tenant that owns the object with `key` and `body`, or `nil` if the cluster does.
    package static func tenant(of key: ObjectKey, body: [UInt8]) -> String? {
        switch key.kind.owner {
        case .cluster: return nil
        case .tenantPrimary, .tenantSupporting: return key.tenant
        case .namedInBody:
            let name = JSON.parseIfValid(body)?["tenant"]?.string
            return name == "*" ? nil : name
        }
    }
}
