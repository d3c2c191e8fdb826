import API
import Certificates
import Foundation
import HTTPClient
import HTTPService
import MemberAPI
import Membership
import Platform
import TestSupport
import Testing
import Vocabulary

/// A certificate is valid for 90 days by default, and is renewed after 30.
@Suite final class `A member's certificate`: Sendable {
    private let folder = NSTemporaryDirectory() + "tls-" + UUID().uuidString
    private let start = SystemClock.wall
    private let nobody: CertificateManager.Issuer = { _ in throw MemberError("no master") }

    init() throws {
        try FileStore.makeFolder(folder)
        try replaceAuthority()
    }

    deinit {
        try? FileManager.default.removeItem(atPath: folder)
    }

    private func replaceAuthority() throws {
        let authority = try CertificateAuthority(named: "ours", at: start)
        try FileStore.replace(folder + "/ca.pem", with: Array(authority.certificate.pem.utf8))
        try FileStore.replace(folder + "/ca.key", with: Array(authority.key.pem.utf8))
    }

    private func manager(
        hosts: [String] = ["127.0.0.1"],
        _ change: (inout TLSSettings) -> Void = { _ in }
    ) throws -> CertificateManager {
        var settings = TLSSettings()
        settings.authorityFile = folder + "/ca.pem"
        change(&settings)
        return try CertificateManager(
            settings,
            name: NodeName("n1"),
            hosts: hosts,
            folder: folder,
            log: DaemonLog(name: "n1", minimumLevel: .error)
        )
    }

    private func day(_ number: Int) -> Instant { start.advanced(by: .seconds(number * 86_400)) }

    /// Refreshes `node` with a reachable master, and returns whether its certificate changed.
    @discardableResult
    private func renews(_ node: CertificateManager, onDay number: Int = 0) async throws -> Bool {
        let (former, now) = (node.certificate, day(number))
        let master = try manager { $0.authorityKeyFile = folder + "/ca.key" }
        try await node.refresh(at: now) { try master.issue($0, at: now) ?? "" }
        return node.certificate != former
    }

    /// Whether `caller` gets `text` back from a server with the certificate of `shown`.
    ///
    /// If `shown` is `nil`, the server does not use TLS.
    private func echo(
        _ text: String = "hi",
        from caller: CertificateManager,
        to shown: CertificateManager?
    ) async throws -> Bool {
        let server = try HTTPServer(settings: HTTPServerSettings(), certificates: shown) {
            .text(String(decoding: $0.body, as: UTF8.self))
        }
        defer { server.stop() }
        let answer = try? await MemberClient(certificates: caller) { "token" }.send(
            "POST",
            "/",
            to: "127.0.0.1:\(server.port)",
            body: .string(text),
            within: .seconds(20)
        )
        return answer?.body == Array("\"\(text)\"".utf8)
    }

    @Test func `carries megabytes both ways, once there is one`() async throws {
        let node = try manager()
        #expect(try await !echo(from: node, to: node))
        try await renews(node)
        #expect(try await echo(String(repeating: "x", count: 2 << 20), from: node, to: node))
    }

    @Test func `is refused for another host, past its end, and from another authority`()
        async throws
    {
        let (caller, elsewhere, old, stranger) = try (
            manager(), manager(hosts: ["web2"]), manager(), manager()
        )
        try await renews(elsewhere)
        try await renews(old, onDay: -91)
        // `caller` has already read the old authority, and so does not trust this new one.
        try replaceAuthority()
        try await renews(stranger)
        for shown in [elsewhere, old, stranger, nil] {
            #expect(try await !echo(from: caller, to: shown))
        }
        #expect(try await echo(from: stranger, to: stranger))
    }

    @Test func `is renewed after a third of its life, and when it no longer fits`() async throws {
        let node = try manager()
        #expect(try await renews(node))
        #expect(try await !renews(node, onDay: 29))
        #expect(try await renews(node, onDay: 31))
        // In turn: the clock has jumped back, the host has moved, and the authority was replaced.
        #expect(try await renews(node, onDay: 0))
        #expect(try await renews(manager(hosts: ["10.0.0.2"])))
        try replaceAuthority()
        #expect(try await renews(node))
    }

    @Test func `outlasts a restart and absent masters, and the doctor sees it age`() async throws {
        try await renews(manager())
        let node = try manager()
        await #expect(throws: MemberError.self) { try await node.refresh(at: day(40), nobody) }
        #expect(try await echo(from: node, to: node))
        #expect(
            // The doctor warns once less than half of the 90 days is left.
            [40, 50, 91].flatMap { CheckResult.certificates(node, at: day($0)) }.map(\.status) == [
                .ok, .warn, .fail,
            ]
        )
    }

    @Test func `of the owner's is read again, but not while half of it is replaced`() async throws {
        let first = try await PrivateAuthority()
        let second = try await PrivateAuthority()
        let node = try manager {
            $0.authorityFile = first.file("ca.pem")
            $0.ownFiles = (first.file("server.pem"), first.file("server.key"))
        }
        // The new certificate does not match the old key, so the node keeps using the old pair.
        try FileStore.move(second.file("server.pem"), over: first.file("server.pem"))
        await #expect(throws: MemberError.self) { try await node.refresh(at: start, nobody) }
        #expect(try await echo(from: node, to: node))
        try FileStore.move(second.file("server.key"), over: first.file("server.key"))
        try await node.refresh(at: start, nobody)
        #expect(
            try await echo(from: manager { $0.authorityFile = second.file("ca.pem") }, to: node)
        )
        withExtendedLifetime((first, second)) {}
    }
}
