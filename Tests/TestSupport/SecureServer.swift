// A server that requires a client certificate.

internal import Foundation
internal import Testing

/// Answers with its version of TLS, and keeps connections open; it ends with the object.
package final class SecureServer: Sendable {
    private static let program = """
        import http.server, ssl, sys
        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"
            def do_GET(self):
                body = self.connection.version().encode()
                self.send_response(200)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=sys.argv[3])
        context.load_cert_chain(sys.argv[1], sys.argv[2])
        context.verify_mode = ssl.CERT_REQUIRED
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        server.socket = context.wrap_socket(server.socket, server_side=True)
        print(f"ACCEPT 127.0.0.1:{server.server_port}", flush=True)
        server.serve_forever()
        """

    package let url: String
    private let child: TestChild

    package init(_ authority: PrivateAuthority) async throws {
        let files = ["server.pem", "server.key", "ca.pem"].map(authority.file)
        let child = try await TestChild.start(
            ["/usr/bin/env", "python3", "-c", Self.program] + files
        )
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
