// Sets up `Operations`, the services behind user requests, and identifies their callers.

package import CronEval
internal import LockLease
internal import Manifests
package import Membership
package import Operations
package import Vocabulary

extension Operations {
    /// The operations of a master, or of a node that serves workers and other schedulers' APIs.
    package init(_ services: MemberServices, zones: ZoneCatalog, clock: EditClock) {
        self.init(
            store: services.store,
            replica: services.replica,
            tailer: services.tailer,
            zones: zones,
            clock: clock,
            fleet: GossipFleet(
                gossip: services.gossip,
                keys: services.keys.keys,
                replica: services.replica
            )
        )
    }
}

extension Principal {
    /// Whether the caller may see the secret URLs at which programs report runs of `tenant`.
    ///
    /// Calling such a URL amounts to starting a job, so seeing it requires the same role.
    package func seesPingUUIDs(in tenant: String) -> Bool {
        role(in: tenant).map { $0 >= Permission.startJob.role } ?? false
    }

    /// The identity for operations and the audit log, for a call to `member` from `address`.
    package func caller(in tenant: String, from address: String, at member: NodeName) -> Caller {
        var caller = Caller(
            name: name,
            tenant: tenant,
            role: role(in: tenant) ?? .reader,
            clusterRole: clusterRole
        )
        // `session` identifies either a browser's session or a personal token.
        let credentials = [
            session.map { personalTokenEnd == nil ? "browser" : "token \(TokenScope.id(of: $0))" },
            token.map { "token \(TokenScope.id(of: $0))" },
        ]
        caller.source = AuditSource(
            name: name,
            address: address,
            via: credentials.compactMap(\.self).joined(separator: ", "),
            master: member.text
        )
        caller.app = filter(in: tenant).app
        caller.isUser = session != nil && token == nil
        caller.expires = scope?.expires
        caller.creator = isMember ? "" : scope?.creator ?? name
        return caller
    }
}
