// The ring as the store has it, whichever release wrote it.

import Membership
import Testing
import Vocabulary

@Suite struct `A stored ring` {
    private let identity = String(repeating: "A", count: 43) + "="

    private func ring(_ body: String) throws -> EncryptedRing {
        try EncryptedRing(body: Array(body.utf8))
    }

    @Test func `is written as it was read`() throws {
        let body = #"""
            {"cluster":"c","keys":[{"added":1000,"by":"ada","fingerprint":"f","id":2}],\#
            "letters":{"n1":{"box":"AQI=","identity":"\#(identity)"}},"sealed":"AwQ=","use":2,\#
            "version":7}
            """#
        let ring = try ring(body)
        #expect(String(decoding: ring.body, as: UTF8.self) == body)
        #expect(ring.version == 7 && ring.used.rawValue == 2 && ring.cluster == "c")
        #expect(ring.labels.map(\.author) == ["ada"] && ring.labels.map(\.fingerprint) == ["f"])
    }

    @Test func `drops only the keys and per-member entries that cannot be read`() throws {
        // Unreadable are the id 256 (ids have one byte), the key `3`, and n1 without an identity.
        let odd = #"""
            {"cluster":"c","keys":[{"id":256},{"id":1},3],"letters":{"n1":{"box":"AQI="}},\#
            "more":1,"sealed":"AwQ=","use":1,"version":7}
            """#
        let fixed = #"""
            {"cluster":"c","keys":[{"added":0,"by":"","fingerprint":"","id":1}],"letters":{},\#
            "sealed":"AwQ=","use":1,"version":7}
            """#
        #expect(String(decoding: try ring(odd).body, as: UTF8.self) == fixed)
        // The ring as a whole is unreadable without any one of these fields.
        for name in ["cluster", "sealed", "use", "version"] {
            #expect(throws: KeyRingError.self) { try ring(odd.replacing(name, with: "other")) }
        }
    }
}
