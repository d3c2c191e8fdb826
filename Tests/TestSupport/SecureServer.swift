// A server that speaks only to those with a certificate.

internal import Foundation
internal import Testing

/// `openssl s_server` on a port of its own choice; it ends with the object.
package final class SecureServer: Sendable {
    package let url: String
    private let child: TestChild

    package init(_ authority: PrivateAuthority) async throws {
        let child = try await TestChild.start([
            "/usr/bin/openssl", "s_server", "-accept", "127.0.0.1:0", "-www",
            "-cert", authority.file("server.pem"), "-key", authority.file("server.key"),
            "-CAfile", authority.file("ca.pem"), "-Verify", "1", "-verify_return_error",
        ])
        // What it says once it listens.
        let greeting = /ACCEPT 127\.0\.0\.1:(\d+)\n/
        try await requireEventually { child.output.out.contains(greeting) || !child.isRunning }
        let port = child.output.out.firstMatch(of: greeting)?.1
        url = "https://127.0.0.1:\(try #require(port, "\(child.output.err)"))"
        self.child = child
    }

    deinit {
        child.signal(SIGTERM)
    }
}
