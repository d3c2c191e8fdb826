// Whose each kind of object in the list is, and what counts it.

internal import Documents
package import Vocabulary

extension ObjectKind {
    /// Whose the objects of a kind are, and what the removal of a tenant makes of them.
    package enum Owner: Sendable {
        case cluster
        /// What a team has made for its own sake: the tenant is not removed while it has one.
        case tenantsWork
        /// What only serves that work, and is deleted with the tenant.
        case tenantsSetup
        /// Kept by the cluster for the tenant that its body names, which is not removed meanwhile.
        case namedInBody
    }

    /// Where the objects of a kind come from.
    enum Origin {
        case manifests(ManifestKind)
        case tokens
        case members
    }

    var origin: Origin {
        switch self {
        case .job: .manifests(.job)
        case .calendar: .manifests(.calendar)
        case .channel: .manifests(.channel)
        case .template: .manifests(.template)
        case .policy: .manifests(.policy)
        case .pool: .manifests(.pool)
        case .secret: .manifests(.secret)
        case .token: .tokens
        case .node, .member, .keyring: .members
        }
    }

    /// `nil` unless people write manifests of it; just those stand under their tenant's name.
    package var manifestKind: ManifestKind? {
        guard case .manifests(let kind) = origin else { return nil }
        return kind
    }

    /// As routes and sentences have it.
    package var plural: String { manifestKind?.plural ?? rawValue + "s" }

    /// What the pages of a backup count it under; files of every release have `policys`.
    package var nameInBackupCounts: String { rawValue + "s" }

    package var owner: Owner {
        switch origin {
        case .manifests(let kind): kind.described.owner
        case .tokens: .namedInBody
        case .members: .cluster
        }
    }

    /// The quota that counts objects of this kind; `nil` for those that are the cluster's.
    package var quota: Quota? {
        switch origin {
        case .manifests(let kind): kind.described.quota
        case .tokens: .tokens
        case .members: nil
        }
    }

    /// The tenant whose object has `key` and `body`; `nil` if it is the cluster's.
    package static func tenant(of key: ObjectKey, body: [UInt8]) -> String? {
        switch key.kind.owner {
        case .cluster: return nil
        case .tenantsWork, .tenantsSetup: return key.tenant
        case .namedInBody:
            let name = JSON.parseIfValid(body)?["tenant"]?.string
            return name == "*" ? nil : name
        }
    }
}
