// Keeps a member's certificate fresh while it serves.

package import Certificates
internal import HTTPService
package import Membership
package import Platform
internal import Synchronization
package import Vocabulary

/// Holds the certificate that new connections get, and the authorities that this member trusts.
///
/// Operator-supplied files are reread every ten seconds. A certificate from the cluster's authority
/// is renewed with a new key after a third of its lifetime, and saved in the data folder. After any
/// failure, the last good certificate stays in use.
package final class CertificateManager: CertificateSource {
    /// Requests a certificate from a master and returns it in PEM.
    package typealias Issuer = @Sendable (CertificateRequest) async throws -> String

    private static let interval = Duration.seconds(10)
    private static let fileLimit = 1 << 20
    /// Failures to renew are logged when this many come in a row, and then about once an hour.
    private static let firstWarning = 10
    private static let warningPeriod = 360

    package let settings: TLSSettings
    private let name: NodeName
    private let hosts: [String]
    /// The file in which an issued certificate and its key are saved across restarts.
    private let keptPath: String
    private let log: DaemonLog
    private let credentials = Mutex<Credentials?>(nil)
    private let authorities = Mutex<[Certificate]>([])

    /// Reads the files of `settings`, and writes none.
    ///
    /// `hosts`: The names and addresses that an issued certificate must have.
    package init(
        _ settings: TLSSettings,
        name: NodeName,
        hosts: [String],
        folder: String,
        log: DaemonLog
    ) throws(MemberError) {
        self.settings = settings
        self.name = name
        self.hosts = hosts
        self.log = log
        keptPath = folder + "/certificate.pem"
        if let kept = ifSuccessful({ try Self.text(at: keptPath) }) {
            credentials.withLock {
                $0 = ifValid { try Credentials(chain: kept, key: PrivateKey(pem: kept)) }
            }
        }
        try readFiles()
        _ = try authority()  // Fails at startup if the authority's key is unusable.
    }

    /// The certificate that this member presents; `nil` until a master has issued the first.
    package var certificate: Certificate? { credentials.withLock { $0?.certificate } }
    /// The authorities that this member trusts; empty means the system's.
    package var trusted: [Certificate] { authorities.withLock(\.self) }

    /// Attaches the current certificate and key to a TLS session, and returns the object that owns
    /// them; `nil` if there is no certificate yet.
    package func certify(_ session: OpaquePointer) -> AnyObject? {
        let current = credentials.withLock(\.self)
        unsafe current?.attach(to: session)
        return current
    }

    /// Loads the cluster's authority from its files; `nil` if this member does not have its key.
    package func authority() throws(MemberError) -> CertificateAuthority? {
        guard let path = settings.authorityKeyFile else { return nil }
        return try MemberError.blaming("tls-authority-key") {
            try CertificateAuthority(among: trusted, key: PrivateKey(pem: Self.text(at: path)))
        }
    }

    /// Issues a PEM certificate for `request`; `nil` if this member lacks the authority's key.
    package func issue(_ request: CertificateRequest, at now: Instant) throws -> String? {
        try authority()?.issue(
            to: request.name,
            hosts: request.hosts,
            publicKey: request.publicKey,
            at: now,
            lifetime: settings.lifetime
        ).pem
    }

    /// Refreshes the certificate periodically until cancelled.
    package func run(under monitor: ActivityMonitor, _ issuer: Issuer) async {
        var failures = 0
        while !Task.isCancelled {
            var pause = Self.interval
            await monitor.attempt(.certificates) {
                do {
                    try await refresh(at: SystemClock.wall, issuer)
                    failures = 0
                } catch {
                    // Gossip needs a moment to find a master: retry soon, and warn only later.
                    failures += 1
                    pause = min(pause, .milliseconds(100) * failures)
                    // The doctor's check of the certificate says when this becomes a problem.
                    if failures % Self.warningPeriod == Self.firstWarning {
                        log.warning("certificate.not-renewed", ["why": "\(error)"])
                    }
                }
            }
            if let lifetime = certificate?.lifetime, lifetime > .zero {
                pause = min(pause, lifetime / 12)  // Check a short-lived certificate more often.
            }
            await Task.pause(for: pause)
        }
    }

    /// Reads the files again, and renews an issued certificate if it is due at `now`.
    package func refresh(at now: Instant, _ issuer: Issuer) async throws {
        try readFiles()
        guard settings.ownFiles == nil, isDue(at: now) else { return }
        let key = try PrivateKey.random()
        let request = CertificateRequest(name: name.text, hosts: hosts, publicKey: key.publicPEM)
        let pem =
            if let own = try issue(request, at: now) { own } else { try await issuer(request) }
        install(try Credentials(chain: pem, key: key))
        // Use one file, so that a crash cannot leave a mismatched certificate and key.
        try FileStore.replace(keptPath, with: Array((pem + key.pem).utf8))
    }

    private func isDue(at now: Instant) -> Bool {
        guard let certificate else { return true }
        return now < certificate.notBefore
            || now.duration(to: certificate.notAfter) < certificate.lifetime * 2 / 3
            || !hosts.allSatisfy(certificate.covers)
            || !trusted.contains(where: certificate.isIssued)
    }

    private func readFiles() throws(MemberError) {
        if let path = settings.authorityFile {
            let found = try MemberError.blaming("tls-authority") {
                try Certificate.all(in: Self.text(at: path))
            }
            authorities.withLock { $0 = found }
        }
        guard let files = settings.ownFiles else { return }
        let key = try MemberError.blaming("tls-key") {
            try PrivateKey(pem: Self.text(at: files.key))
        }
        install(
            try MemberError.blaming("tls-certificate") {
                try Credentials(chain: Self.text(at: files.certificate), key: key)
            }
        )
    }

    private func install(_ next: Credentials) {
        if next.certificate != certificate {
            log.info("certificate.installed", ["until": "\(next.certificate.notAfter)"])
        }
        credentials.withLock { $0 = next }
    }

    private static func text(at path: String) throws -> String {
        try TextFileDecoder.read(try FileStore.read(path, limit: fileLimit))
    }
}

extension Certificate {
    /// How long the certificate is valid, without the time by which its start was backdated.
    var lifetime: Duration { notBefore.duration(to: notAfter) - CertificateAuthority.backdating }
}

extension [Certificate] {
    /// The certificates concatenated as PEM; `nil` if there are none.
    package var pem: String? { isEmpty ? nil : map(\.pem).joined() }
}
