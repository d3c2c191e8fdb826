// Who appears in the audit log for a command that is run on a master's host.

package import LockLease
internal import Platform

extension AuditSource {
    /// The audit source for the user who ran `rota-master words` on this host.
    package static func command(_ words: String) -> Self {
        Self(
            name: ProcessVariables.value(of: "SUDO_USER") ?? HostUser.own.name,
            via: "rota-master \(words)",
            master: Machine.hostName
        )
    }
}
