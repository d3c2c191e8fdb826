package import CommandTable
internal import Platform
internal import Vocabulary

/// The settings of a member that uses HTTPS, both as a server and as a client.
package struct TLSSettings: Sendable {
    package static let options: [Option] = [
        .filePath(
            "tls-authority",
            "Enable HTTPS, trusting the certificate authorities in this file"
        ),
        .filePath(
            "tls-certificate",
            "Enable HTTPS with your own certificate, instead of one from a master"
        ),
        .filePath("tls-key", "The private key for --tls-certificate"),
        .repeated(
            "tls-name",
            "HOST",
            "An additional host name or address for this member's certificate"
        ),
    ]

    /// The additional options of a master that issues certificates.
    package static let issuerOptions: [Option] = [
        .filePath(
            "tls-authority-key",
            "The certificate authority's key, used to issue certificates"
        ),
        .duration(
            "tls-lifetime",
            "DURATION",
            "How long a certificate is valid (90d); it is renewed after a third of that"
        ),
    ]

    /// The most names and addresses in one certificate.
    package static let hostLimit = 32

    /// The file of trusted authorities; `nil` means the system's.
    package var authorityFile: String?
    package var authorityKeyFile: String?
    /// The operator's certificate and key files; `nil` if the cluster's authority issues them.
    package var ownFiles: (certificate: String, key: String)?
    /// Additional host names and addresses for this member's certificate.
    package var names: [String] = []
    package var lifetime = Duration.seconds(90 * 86_400)

    package init() {}

    /// Reads and checks the options; `nil` if none is given, and plain HTTP is served.
    init?(_ invocation: Invocation) throws(MemberError) {
        let all = Self.options + Self.issuerOptions
        guard let given = all.first(where: { invocation.flag($0.name) }) else { return nil }
        authorityFile = invocation.text("tls-authority")
        authorityKeyFile = invocation.text("tls-authority-key")
        names = invocation.texts("tls-name")
        lifetime = invocation.duration("tls-lifetime") ?? lifetime
        switch (invocation.text("tls-certificate"), invocation.text("tls-key")) {
        case (let certificate?, let key): ownFiles = (certificate, key ?? certificate)
        case (nil, _?):
            throw MemberError("--tls-key needs --tls-certificate. Give both, or neither")
        case (nil, nil): break
        }
        let needsAuthority = ownFiles == nil || authorityKeyFile != nil
        if needsAuthority, authorityFile == nil {
            throw MemberError(
                "--\(given.name) needs --tls-authority. Give the certificate authority's file"
            )
        }
        if let invalid = names.first(where: { !Self.isHost($0) }) {
            throw .invalid("tls-name", invalid, "Write a name or address without a port")
        }
        // The other half is left for the names and addresses that the member adds by itself.
        guard names.count <= Self.hostLimit / 2 else {
            throw MemberError(
                "--tls-name is given \(names.count) times. Give at most \(Self.hostLimit / 2)"
            )
        }
        guard (.seconds(5)...Duration.seconds(825 * 86_400)).contains(lifetime) else {
            throw MemberError(
                "--tls-lifetime is \(DurationText.format(lifetime)). Write 5s to 825d"
            )
        }
    }

    /// Whether `text` is an address, or the name of one host.
    package static func isHost(_ text: String) -> Bool {
        let isName = text.allSatisfy {
            $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0))
        }
        return (isName && (1...253).contains(text.count))
            || SocketAddress(SocketAddress.join(text, 0)) != nil
    }
}
