internal import Glibc

/// Finds the CA bundle that calls trust by default, if it is not where Debian's libcurl expects it.
package enum SystemAuthorities {
    private static let debianBundle = "/etc/ssl/certs/ca-certificates.crt"
    /// The bundle paths of Red Hat, SUSE and Alpine.
    private static let otherBundles = [
        "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem",
    ]

    /// The host's bundle, for a library that has no default of its own.
    package static var bundle: String { file ?? debianBundle }

    /// The bundle to give libcurl, or `nil` if its default exists or no bundle is found.
    ///
    /// The last resort is a file next to the running program, which `packaging/dist` ships.
    static let file: String? = {
        guard !isReadable(debianBundle) else { return nil }
        return (otherBundles + [besideProgram].compactMap(\.self)).first(where: isReadable)
    }()

    private static var besideProgram: String? {
        guard let real = unsafe realpath("/proc/self/exe", nil) else { return nil }
        defer { unsafe free(real) }
        let path = unsafe String(cString: real)
        return path.lastIndex(of: "/").map { path[...$0] + "ca-certificates.crt" }
    }

    private static func isReadable(_ path: String) -> Bool { unsafe access(path, R_OK) == 0 }
}
