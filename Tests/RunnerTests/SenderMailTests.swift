// Mail by SMTP: what is said first, and when it is encrypted.

import Messages
import TestSupport
import Testing
import Vocabulary

@Suite(.tags(.integration)) struct `A mail` {
    /// The fake server's last answer: the EHLO name, the sender and the recipient that it heard.
    ///
    /// It then adds `clear` or `encrypted`, for the connection on which the mail arrived.
    private static let envelope = "250 web2.x.example <rota@x.example> <ada@x.example>"

    private let authority: PrivateAuthority

    init() async throws { authority = try await PrivateAuthority() }

    private func send(
        to recipient: String = "ada@x.example",
        at encryptionMode: MailServer.EncryptionMode,
        with fields: [String: Value] = [:]
    ) async throws -> Attempt {
        let server = try await MailServer(encryptionMode, certifiedBy: authority)
        defer { withExtendedLifetime(server) {} }
        let spec: Value = ["type": "mail", "url": .string(server.url), "from": "rota@x.example"]
        return try await MessageDelivery(to: recipient, by: spec.with(fields)).sendOnce()
    }

    @Test func `comes from the host's full name, with bare addresses in ASCII`() async throws {
        let fields: [String: Value] = ["from": "Rota <rota@x.example>"]
        let attempt = try await send(to: "ada@bücher.example", at: .offersNone, with: fields)
        let wanted = "250 web2.x.example <rota@x.example> <ada@xn--bcher-kva.example> clear"
        #expect(attempt == Attempt(.sent, wanted))
    }

    @Test func `is encrypted where that is offered, whoever has signed the certificate`()
        async throws
    {
        #expect(try await send(at: .offers) == Attempt(.sent, Self.envelope + " encrypted"))
        let unwanted = try await send(at: .offers, with: ["starttls": false])
        #expect(unwanted == Attempt(.sent, Self.envelope + " clear"))
    }

    @Test(arguments: ["breaksHandshake", "backsOut"])
    func `is sent unencrypted if the offered TLS fails, unless TLS is required`(
        word: String
    ) async throws {
        let encryptionMode = try #require(MailServer.EncryptionMode(rawValue: word))
        let wanted = "unencrypted, because STARTTLS failed: \(Self.envelope) clear"
        #expect(try await send(at: encryptionMode) == Attempt(.sent, wanted))
        #expect(try await send(at: encryptionMode, with: ["starttls": true]).outcome == .later)
    }

    /// The fake server defers mail to `451@…` with that status, and says if it was encrypted.
    @Test func `is not resent unencrypted once it is deferred, or may have arrived`() async throws {
        #expect(
            try await send(to: "451@x.example", at: .offers) == Attempt(.later, "451 encrypted")
        )
        #expect(try await send(at: .losesAnswer).outcome == .unknown)
    }

    @Test(arguments: ["offers", "fromTheStart"])
    func `that has to be encrypted goes only to a server that is trusted`(word: String) async throws
    {
        let encryptionMode = try #require(MailServer.EncryptionMode(rawValue: word))
        // `fromTheStart` has an `smtps` URL, which requires TLS without a further setting.
        let refused = try await send(
            at: encryptionMode,
            with: encryptionMode == .offers ? ["starttls": true] : [:]
        )
        #expect(refused.outcome == .later && refused.response.contains("is not trusted"))
        let own = try await send(
            at: encryptionMode,
            with: ["authorities": .string(authority.file("ca.pem"))]
        )
        #expect(own == Attempt(.sent, Self.envelope + " encrypted"))
    }

    @Test func `with its own certificate authorities is never sent unencrypted`() async throws {
        let file = Value.string(authority.file("ca.pem"))
        let attempt = try await send(at: .offersNone, with: ["authorities": file])
        #expect(attempt.outcome == .later && attempt.response.contains("offers no STARTTLS"))
    }
}
