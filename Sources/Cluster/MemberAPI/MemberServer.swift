// The HTTP or HTTPS server of a member.

internal import HTTPService
package import Membership
package import Platform

/// A member's server, which listens before the rest starts because its port must be advertised.
package struct MemberServer: Sendable {
    /// Rejects requests until it is opened with a router.
    package let router = DeferredRouter()
    /// Where others dial this member, `host:port`.
    package let address: String
    /// The server's certificates; `nil` if it serves plain HTTP.
    package let certificates: CertificateManager?
    private let server: HTTPServer

    /// Reads the certificates' files, and listens.
    package init(_ settings: MemberSettings, log: DaemonLog) async throws {
        certificates = try CertificateManager.of(settings, log: log)
        if settings.tls == nil {
            log.warning(
                "http.unencrypted",
                [
                    "listen": settings.listen,
                    "fix": "tokens and logs are sent unencrypted; see --tls-authority",
                ]
            )
        } else if settings.tls?.authorityKeyFile != nil {
            // A master with the authority's key issues its own certificate and can serve at once.
            try FileStore.makePrivateFolder(settings.dataFolder)
            try await certificates?.refresh(at: SystemClock.wall) { _ in throw CancellationError() }
        }
        server = try HTTPServer(
            settings: HTTPServerSettings(listen: settings.listen),
            certificates: certificates
        ) { [router] in
            await router.respond($0)
        } onOversized: { [router] in
            router.oversizedReader(for: $0)
        }
        address = MemberAddress.advertised(by: settings, boundPort: server.port)
    }

    package var port: Int { server.port }

    /// Keeps renewing the certificate through the masters in `gossip`, until cancelled.
    package func renewCertificates(
        by client: MemberClient,
        _ gossip: GossipDriver,
        under monitor: ActivityMonitor
    ) async {
        await certificates?.run(under: monitor) {
            try await $0.send(to: gossip.members, by: client)
        }
    }

    /// Ends every connection; blocks for two seconds at most.
    package func stop() { server.stop() }
}

extension CertificateManager {
    /// The manager of a member with these settings; `nil` if it serves plain HTTP.
    package static func of(
        _ member: MemberSettings,
        log: DaemonLog
    ) throws(MemberError) -> CertificateManager? {
        guard let tls = member.tls else { return nil }
        var hosts =
            [MemberAddress.host(of: member), Machine.hostName, "localhost", "127.0.0.1", "::1"]
            + tls.names
        if let host = member.advertisedHTTP?.host { hosts.append(host) }
        return try CertificateManager(
            tls,
            name: member.name,
            hosts: Set(hosts).filter(TLSSettings.isHost).sorted(),
            folder: member.dataFolder,
            log: log
        )
    }
}
