import Foundation
import TestSupport
import Testing
import Vocabulary

@testable import EtcdStore
@testable import LockLease

/// Users, passwords, certificates, and prefixes that another program or a later release wrote.
@Suite(.tags(.integration), .serialized) struct `Access to etcd` {
    /// Opens, renews and closes a session; returns "used", or the text of the error.
    private func outcomeOfSession(_ settings: EtcdSettings) async -> String {
        let store = EtcdLeaseStore(settings)
        do {
            let session = try await store.openSession(StoreFixture.node("a"), term: .seconds(10))
            _ = try await store.renew(session)
            try await store.closeSession(session)
            return "used"
        } catch {
            return "\(error)"
        }
    }

    private func post(_ settings: EtcdSettings, _ path: String, _ body: String) async throws {
        try await EtcdGateway(settings, callTimeout: .seconds(5)).call(
            path,
            Array(body.utf8),
            .writes
        ) { scanner in
            var header = EtcdResponseHeader()
            try scanner.object { scanner, name in
                if name == "header" { header = try scanner.header() }
            }
            return (header, ())
        }
    }

    @Test func `is by user and password, for the store's prefix alone`() async throws {
        let server = try await EtcdServer()
        var settings = server.settings()
        // The range of all keys below the prefix: from "/" to the next character, "0".
        let key = Data(settings.prefix.utf8 + [0x2F]).base64EncodedString()
        let end = Data(settings.prefix.utf8 + [0x30]).base64EncodedString()
        try await post(settings, "/v3/auth/user/add", #"{"name":"root","password":"r"}"#)
        try await post(settings, "/v3/auth/user/grant", #"{"user":"root","role":"root"}"#)
        try await post(settings, "/v3/auth/role/add", #"{"name":"rota"}"#)
        try await post(
            settings,
            "/v3/auth/role/grant",
            #"{"name":"rota","perm":{"permType":"READWRITE","key":"\#(key)","#
                + #""range_end":"\#(end)"}}"#
        )
        try await post(settings, "/v3/auth/user/add", #"{"name":"ann","password":"p\"w"}"#)
        try await post(settings, "/v3/auth/user/grant", #"{"user":"ann","role":"rota"}"#)
        try await post(settings, "/v3/auth/enable", "{}")

        #expect(await outcomeOfSession(settings).contains("Check user and password"))
        (settings.user, settings.password) = ("ann", "wrong-secret")
        let wrong = await outcomeOfSession(settings)
        #expect(wrong.contains("authentication failed") && !wrong.contains("wrong-secret"))
        settings.password = "p\"w"
        #expect(await outcomeOfSession(settings) == "used")
        var foreign = settings
        foreign.prefix = "elsewhere"
        #expect(await outcomeOfSession(foreign).contains("Grant the user readwrite"))

        // The URL has outdated credentials, so the store must sign in with the current ones, which
        // the closure returns. It must do so again after the restart, when etcd forgets its tokens.
        let place = "@\(server.endpoint)/\(settings.prefix)"
        let store = EtcdLeaseStore(
            try EtcdSettings(url: "etcd://bob:old" + place) { "etcd://ann:p%22w" + place }
        )
        _ = try await store.identify()
        try await server.kill()
        try await server.start()
        try await requireEventually { (try? await store.identify()) != nil }
        #expect(try await store.examine() == [])
    }

    @Test func `is encrypted, with certificates on both sides`() async throws {
        let authority = try await PrivateAuthority()
        let server = try await EtcdServer(flags: [
            "--cert-file=\(authority.file("server.pem"))",
            "--key-file=\(authority.file("server.key"))",
            "--trusted-ca-file=\(authority.file("ca.pem"))", "--client-cert-auth",
        ])
        let files = "ca=\(authority.file("ca.pem"))&cert=\(authority.file("client.pem"))"
        let key = "&key=\(authority.file("client.key"))"
        let url = "etcds://\(server.endpoint)/rota?\(files)"
        #expect(await outcomeOfSession(try EtcdSettings(url: url + key)) == "used")
        #expect(
            await outcomeOfSession(try EtcdSettings(url: url)).contains(
                "the client certificate cannot be used"
            )
        )
        let stranger = try EtcdSettings(url: "etcds://\(server.endpoint)/rota")
        #expect(await outcomeOfSession(stranger).contains("the certificate is not trusted"))
        let plain = try EtcdSettings(url: "etcd://\(server.endpoint)/rota")
        #expect(await outcomeOfSession(plain) != "used")
        var settings = try EtcdSettings(url: url + key)
        var anonymous = settings
        (anonymous.certificateFile, anonymous.keyFile) = (nil, nil)
        #expect(await outcomeOfSession(anonymous).contains("certificate"))

        try await post(settings, "/v3/auth/user/add", #"{"name":"root","password":"r"}"#)
        try await post(settings, "/v3/auth/user/grant", #"{"user":"root","role":"root"}"#)
        try await post(settings, "/v3/auth/enable", "{}")
        (settings.user, settings.password) = ("root", "r")
        // etcd refuses a user whose client certificate has a common name; the error says so.
        let named = await outcomeOfSession(settings)
        #expect(named.contains("CommonName of client") && named.contains("without a common name"))
    }

    @Test func `is refused for a store of a newer release, and for foreign data`() async throws {
        let settings = try EtcdServer.share().settings()
        let gateway = EtcdGateway(settings, callTimeout: .seconds(5))
        let key = StoreKeys(prefix: settings.prefix).identity
        func write(_ value: [UInt8]) async throws {
            _ = try await gateway.transact(EtcdTransaction(success: [.put(key, value)]))
        }
        // The extra bytes stand for fields that a newer release has added.
        try await write(IdentityValue(id: "x", schema: 2).bytes + [1, 2, 3])
        #expect(await outcomeOfSession(settings).contains("written by a newer release (schema 2"))
        try await write(Array("something".utf8))
        #expect(await outcomeOfSession(settings).contains("contains keys that are not Rota's"))
        try await write(IdentityValue(id: "x").bytes)
        #expect(await outcomeOfSession(settings) == "used")
    }

    @Test func `detects corruption and reports where`() async throws {
        let settings = try EtcdServer.share().settings()
        let store = EtcdLeaseStore(settings)
        let edit = ObjectEdit(
            key: StoreFixture.key("job"),
            expecting: .any,
            uid: UID("uid"),
            change: .put(body: [], policy: StoreFixture.policy())
        )
        _ = try await store.commit([edit], id: RequestID("1"), author: "ann")
        let gateway = EtcdGateway(settings, callTimeout: .seconds(5))
        let keys = StoreKeys(prefix: settings.prefix)
        _ = try await gateway.transact(
            EtcdTransaction(success: [.put(keys.cursor(UID("uid")), [0xFF])])
        )
        await #expect(
            throws: StoreError.corrupt("etcd, prefix \(settings.prefix): cannot decode job uid")
        ) {
            try await store.cursors(of: [UID("uid")])
        }
    }
}
