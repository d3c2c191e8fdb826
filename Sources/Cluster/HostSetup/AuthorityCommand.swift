// `rota-master authority generate`: creates a certificate authority for an existing cluster.

internal import Certificates
package import CommandTable
internal import Membership
internal import Platform
internal import Sealing

/// Makes a certificate authority.
package enum AuthorityCommand {
    package static let command = Command(
        "authority generate",
        "Makes a new certificate authority: authority.pem and authority.key",
        details: """
            Copy the first file to every member, as its tls-authority, and to every client. \
            Only masters get the second, as their tls-authority-key. Members that serve HTTPS \
            already notice the new files by themselves; restart the others.
            """,
        arguments: [Argument("FOLDER", "Where the two files go", from: .files)],
        examples: [
            Example(
                "rota-master authority generate new",
                "To turn HTTPS on, or after a master was stolen"
            )
        ]
    )

    /// Runs the command.
    package static func run(_ invocation: Invocation) throws -> Int32 {
        let layout = HostLayout(
            settingsFolder: invocation.argument("FOLDER") ?? ".",
            dataFolder: ""
        )
        if let path = [layout.authorityFile, layout.authorityKeyFile].first(where: FileStore.exists)
        {
            throw MemberError("\(path) is there already. Name another folder")
        }
        let authority = try makeAuthority()
        try FileStore.makeFolder(layout.settingsFolder)
        try FileStore.replace(layout.authorityKeyFile, with: Array(authority.key.pem.utf8))
        try FileStore.replace(
            layout.authorityFile,
            with: Array(authority.certificate.pem.utf8),
            mode: 0o644
        )
        print("✓ made \(layout.authorityFile) and \(layout.authorityKeyFile)")
        return 0
    }

    /// Creates an authority with a unique name, since clients look up authorities by name.
    static func makeAuthority() throws -> CertificateAuthority {
        try CertificateAuthority(
            named: "Rota authority \(String(SecureRandom.seed(), radix: 16))",
            at: SystemClock.wall
        )
    }
}
