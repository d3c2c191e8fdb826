import Sealing
import Testing
import Vocabulary

@testable import Membership

@Suite struct `A key ring` {
    private let now = Instant(unixMilliseconds: 1_764_000_000_000)

    /// A ring with the keys 1 to `count`, of which `used` encrypts.
    private func ring(_ count: Int, used: UInt8 = 1) throws -> KeyRing {
        var ring = KeyRing(first: .random())
        for _ in 1..<count {
            let (more, id) = try ring.adding(.random(), at: now, by: "li")
            ring = try more.using(id)
        }
        return try ring.using(KeyID(used))
    }

    @Test func `adds a pending key, activates it, and retires the old one`() throws {
        let first = KeyRing(first: .random())
        let (second, id) = try first.adding(.random(), at: now, by: "li")
        #expect(id == KeyID(2))
        #expect(second.version == 1 && second.used == .first)
        #expect(second.stage(of: id) == .waiting)
        let third = try second.using(id)
        #expect(third.version == 2 && third.used == id)
        #expect(third.stage(of: .first) == .retired && third.stage(of: id) == .used)
        let fourth = try third.removing(.first)
        #expect(fourth.entries.map(\.id) == [id])
        #expect(fourth.clusterID == first.clusterID)
    }

    @Test func `adds no key while one is pending, and ignores no-op changes`() throws {
        let (once, id) = try KeyRing(first: .random()).adding(.random(), at: now, by: "li")
        let (twice, same) = try once.adding(.random(), at: now, by: "wang")
        #expect(twice == once && same == id)
        #expect(try once.using(.first) == once)
    }

    @Test func `is the same however its file was saved`() throws {
        let ring = try ring(2, used: 2)
        let text = ring.text.replacing("\n", with: "\r\n")
        for saved in [text, "\u{FEFF}" + text, text.replacing(" ", with: "\t")] {
            #expect(try KeyRing(file: Array(saved.utf8)) == ring)
        }
        let single = SecretKey.random()
        let file = Array("\u{FEFF}\(single.base64)\r\n".utf8)
        #expect(try KeyRing(file: file).entries.map(\.key) == [single])
    }

    @Test func `refuses what would leave members without a key`() throws {
        let ring = try ring(2, used: 2)
        #expect(throws: KeyRingError.inUse(KeyID(2))) { try ring.removing(KeyID(2)) }
        let have = [KeyID(1), KeyID(2)]
        #expect(throws: KeyRingError.noSuchKey(KeyID(7), have: have)) { try ring.using(KeyID(7)) }
        #expect(throws: KeyRingError.noSuchKey(KeyID(7), have: have)) {
            try ring.removing(KeyID(7))
        }
        let full = try self.ring(KeyRing.limit, used: UInt8(KeyRing.limit))
        #expect(throws: KeyRingError.full(oldest: .first)) {
            try full.adding(.random(), at: now, by: "li")
        }
    }

    @Test func `wraps key numbers after 255 without duplicates`() throws {
        var ring = KeyRing(first: .random())
        var seen: [UInt8] = []
        for _ in 0..<300 {
            let (more, id) = try ring.adding(.random(), at: now, by: "li")
            #expect(more.entries.count { $0.id == id } == 1)
            seen.append(id.rawValue)
            ring = try more.using(id).removing(more.used)
        }
        #expect(seen.prefix(3) == [2, 3, 4])
        // `seen` begins at 2, so index 253 holds 255. The next number is 1, since 0 is not valid.
        #expect(seen[253] == 255 && seen[254] == 1)
        #expect(!seen.contains(0))
    }

    @Test func `round-trips through its text`() throws {
        let ring = try ring(3, used: 2)
        #expect(try KeyRing(text: ring.text) == ring)
        #expect(ring.text.utf8.count <= KeyRing.fileLimit)
        #expect(try self.ring(KeyRing.limit, used: 8).text.utf8.count <= KeyRing.fileLimit)
    }

    @Test func `can be parsed from a single key`() throws {
        let key = SecretKey.random()
        let ring = try KeyRing(text: "# made on m1\n \(key.base64)\n\n")
        #expect(ring == KeyRing(first: key))
        #expect(ring.version == 0 && ring.used == .first)
    }

    @Test(
        arguments: [
            // Each text is incomplete, or has an invalid, duplicate or unknown line.
            // KEY stands for a valid key.
            "", "#", "hello", "cluster a b", "cluster a\nversion 1\nuse 1",
            "cluster a\nversion x\nuse 1\nkey 1 KEY", "cluster a\nversion 1\nuse 2\nkey 1 KEY",
            "cluster a\nversion 1\nuse 1\nkey 1 KEY\nkey 1 KEY",
            "cluster a\nversion 1\nuse 0\nkey 0 KEY", "cluster a\nversion -1\nuse 1\nkey 1 KEY",
            "cluster a\nversion 1\nuse 256\nkey 256 KEY", "cluster a\nversion 1\nuse 1\nkey 1 abc",
            "cluster a\nversion 1\nuse 1\nkey 1 KEY\npassword hunter2",
        ]
    )
    func `rejects other text without echoing it`(text: String) {
        let key = SecretKey.random().base64
        #expect {
            try KeyRing(text: text.replacing("KEY", with: key))
        } throws: { error in
            !"\(error)".contains(key) && !"\(error)".contains("hunter2")
        }
    }

    @Test func `prints no key`() throws {
        let ring = try ring(2)
        for entry in ring.entries {
            #expect(!"\(ring)".contains(entry.key.base64))
            #expect(!"\(entry.key.fingerprint)".contains(entry.key.base64))
        }
    }

    @Test func `is replaced only by a newer ring of the same cluster`() throws {
        let ring = try ring(2)
        let keys = GossipKeys(ring)
        let later = try ring.using(KeyID(2))
        // Refused are a ring of another cluster, the same ring, and at the end an older one.
        #expect(!keys.install(KeyRing(first: .random())))
        #expect(!keys.install(ring))
        #expect(keys.install(later))
        #expect(!keys.install(ring))
        #expect(keys.ring == later)
    }

    @Test func `admits members with any of its keys and no other`() throws {
        let old = GossipKeys(try ring(2))
        let now = GossipKeys(try old.ring.using(KeyID(2)))
        // Both rings hold keys 1 and 2, but each derives its token from the key that it uses.
        #expect(old.memberToken != now.memberToken)
        #expect(now.isMemberToken(old.memberToken) && old.isMemberToken(now.memberToken))
        let later = GossipKeys(try now.ring.removing(.first))
        #expect(!later.isMemberToken(old.memberToken))
        #expect(!later.isMemberToken("member_"))
    }
}
