// A mail server on loopback that reports how each mail arrived.

import Glibc
import TestSupport
import Testing

/// Accepts every mail, except that it answers 451 to the address `451@…`.
///
/// Its answer to a mail's text is `250 EHLO-NAME SENDER RECIPIENT clear`, or `… encrypted`. The
/// server is a Python process, which is stopped when this object is destroyed.
final class MailServer: Sendable {
    /// What it does about encryption.
    enum EncryptionMode: String {
        case offersNone, offers, fromTheStart
        /// It offers STARTTLS, agrees to it, and hangs up.
        case breaksHandshake
        /// It offers STARTTLS, answers 454, and hangs up.
        case backsOut
        /// It encrypts, takes the text, and hangs up without an answer.
        case losesAnswer
    }

    private static let program = #"""
        import socketserver, ssl, sys
        manner = sys.argv[1]
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(sys.argv[2], sys.argv[3])
        class Handler(socketserver.BaseRequestHandler):
            def encrypt(self) -> None:
                self.request = context.wrap_socket(self.request, server_side=True)
                self.lines, self.way = self.request.makefile("rb"), "encrypted"
            def say(self, text: str) -> None:
                self.request.sendall(text.encode() + b"\r\n")
            def handle(self) -> None:
                self.lines, self.way, heard = self.request.makefile("rb"), "clear", {}
                if manner == "fromTheStart":
                    self.encrypt()
                self.say("220 here")
                while line := self.lines.readline().decode().strip():
                    verb = line[:4]
                    heard[verb] = line[5:].split(":")[-1]
                    if verb == "EHLO" and self.way == "clear" and manner != "offersNone":
                        self.say("250-here\r\n250 STARTTLS")
                    elif verb == "STAR":
                        self.say("454 not now" if manner == "backsOut" else "220 go on")
                        if manner in ("backsOut", "breaksHandshake"):
                            return
                        self.encrypt()
                    elif verb == "DATA":
                        self.say("354 go on")
                        while self.lines.readline() not in (b".\r\n", b""):
                            pass
                        if manner == "losesAnswer" and self.way == "encrypted":
                            return
                        self.say(f"250 {heard['EHLO']} {heard['MAIL']} {heard['RCPT']} {self.way}")
                    elif "<451@" in line:
                        self.say(f"451 {self.way}")
                    else:
                        self.say("221 bye" if verb == "QUIT" else "250 ok")
        server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler)
        print(f"PORT {server.server_address[1]}", flush=True)
        server.serve_forever()
        """#

    let url: String
    private let child: TestChild

    init(_ encryptionMode: EncryptionMode, certifiedBy authority: PrivateAuthority) async throws {
        let files = ["server.pem", "server.key"].map(authority.file)
        let child = try await TestChild.start(
            ["/usr/bin/env", "python3", "-c", Self.program, encryptionMode.rawValue] + files
        )
        let greeting = /PORT (\d+)\n/
        try await requireEventually { child.output.out.contains(greeting) || !child.isRunning }
        let port = try #require(child.output.out.firstMatch(of: greeting)?.1, "\(child.output.err)")
        url = "\(encryptionMode == .fromTheStart ? "smtps" : "smtp")://127.0.0.1:\(port)"
        self.child = child
    }

    deinit {
        child.signal(SIGTERM)
    }
}
