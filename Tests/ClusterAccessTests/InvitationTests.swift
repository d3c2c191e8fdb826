import ClusterAccess
import Sealing
import Testing
import Vocabulary

@Suite struct `An invitation` {
    private let key = SecretKey.random()
    private let end = Instant(unixSeconds: 1_800_000_000)
    private var ticket: Ticket { Ticket(for: .node, until: end, key: key) }
    private var invitation: Invitation {
        Invitation(addresses: ["[::1]:8470"], authority: "ours", ticket: ticket)
    }

    @Test func `is found in the printed line, unless that is truncated`() throws {
        #expect(try Invitation("sudo rota-node join '\(invitation.text)'\r\n") == invitation)
        for length in 0..<invitation.text.count {
            #expect((try? Invitation(String(invitation.text.prefix(length))))?.ticket == nil)
        }
    }

    @Test func `is valid until it expires, for its own cluster`() throws {
        try ticket.check(key: key, at: end.advanced(by: .milliseconds(-1)))
        #expect(throws: InvitationError.expired(end)) { try ticket.check(key: key, at: end) }
        #expect(throws: InvitationError.invalidSignature) {
            try ticket.check(key: .random(), at: .epoch)
        }
    }

    @Test(arguments: [("node", "master"), ("1800000000", "1900000000")])
    func `cannot be tampered with`(word: String, other: String) throws {
        let forged = try Ticket(ticket.text.replacing(word, with: other))
        #expect(throws: InvitationError.invalidSignature) { try forged.check(key: key, at: .epoch) }
    }

    @Test func `accepts only the authority that it names`() throws {
        #expect(try invitation.authority(in: Array("ours".utf8)) == "ours")
        #expect(throws: InvitationError.fingerprintMismatch("[::1]:8470")) {
            try invitation.authority(in: Array("ours and theirs".utf8))
        }
    }
}
