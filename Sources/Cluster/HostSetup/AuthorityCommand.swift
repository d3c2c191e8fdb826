internal import Certificates
package import CommandTable
internal import Membership
internal import Platform
internal import Sealing

/// `rota-master authority generate`: creates a certificate authority for an existing cluster.
package enum AuthorityCommand {
    package static let command = Command(
        "authority generate",
        "Creates a certificate authority: authority.pem and authority.key",
        details: """
            Copy authority.pem to every member, as its tls-authority, and to every client. Copy \
            authority.key only to masters, as their tls-authority-key. Members that already serve \
            HTTPS load the new files automatically; restart the others.
            """,
        arguments: [Argument("FOLDER", "The folder to write the two files to", from: .files)],
        examples: [
            Example(
                "rota-master authority generate new",
                "Create the files in the folder new, to enable HTTPS or replace a compromised key"
            )
        ]
    )

    package static func run(_ invocation: Invocation) throws -> Int32 {
        let folder = invocation.argument("FOLDER") ?? "."
        let layout = HostLayout(settingsFolder: folder, dataFolder: "")
        let (certificateFile, keyFile) = (layout.authorityFile, layout.authorityKeyFile)
        if let path = [certificateFile, keyFile].first(where: FileStore.exists) {
            throw MemberError("\(path) already exists. Choose another folder")
        }
        let authority = try makeAuthority()
        let certificate = Array(authority.certificate.pem.utf8)
        try FileStore.makeFolder(folder)
        try FileStore.replace(keyFile, with: Array(authority.key.pem.utf8))
        try FileStore.replace(certificateFile, with: certificate, mode: 0o644)
        print("✓ created \(certificateFile) and \(keyFile)")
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
