// The private key of an HTTP task is a secret.

import Foundation
@testable import Runner
import TestSupport
import Testing
import Vocabulary

@testable import RunnerFixtures

@Suite(.tags(.integration)) struct `The key of an HTTP task` {
    private let authority: PrivateAuthority
    private let server: SecureServer
    private let folder: TestFolder
    private let fixture: RunFixture

    init() async throws {
        authority = try await PrivateAuthority()
        server = try await SecureServer(authority)
        folder = try TestFolder()
        // Only `bank` may read the authority's keys, and only `shop` those in the test's folder.
        var rule = HostRule()
        rule.tenants["bank", default: .init()].secretFolders = [authority.folder]
        rule.tenants["shop", default: .init()].secretFolders = [folder.path("")]
        fixture = try RunFixture(host: TaskHost(rules: .fixed(rule)))
    }

    private func run(
        as tenant: String,
        _ change: (inout HTTPTask) throws -> Void = { _ in }
    ) async throws -> RunReport {
        var task = HTTPTask(url: server.url)
        task.files.authorities = authority.file("ca.pem")
        task.files.certificate = authority.file("client.pem")
        task.files.key = authority.file("client.key")
        try change(&task)
        return try await fixture.run(.order(.http(task), tenant: tenant))
    }

    private func text(of name: String) throws -> String {
        try String(contentsOfFile: authority.file(name), encoding: .utf8)
    }

    @Test func `is read below the tenant's folders of secrets, and nowhere else`() async throws {
        #expect(try await run(as: "bank").state == .succeeded)
        for tenant in ["shop", "default"] {
            let report = try await run(as: tenant)
            #expect(report.state == .failed)
            #expect(
                report.reason.hasPrefix("tls.key: \(authority.file("client.key")) is not below")
            )
        }
    }

    @Test func `follows the same rule in one file with its certificate`() async throws {
        let both = try folder.write(text(of: "client.pem") + text(of: "client.key"), to: "both.pem")
        func use(_ task: inout HTTPTask) {
            task.files.certificate = both
            task.files.key = nil
        }
        #expect(try await run(as: "shop", use).state == .succeeded)
        #expect(try await run(as: "bank", use).reason.hasPrefix("tls.key: \(both) is not below"))
    }

    @Test func `is still required just after its certificate was used`() async throws {
        #expect(try await run(as: "bank").state == .succeeded)
        // `shop` presents the same certificate with a key that does not match it.
        let report = try await run(as: "shop") {
            $0.files.key = try folder.write(text(of: "server.key"), to: "other.key")
        }
        #expect(report.state == .failed, "\(report.reason)")
    }

    @Test func `comes with certificates that are regular files, not pipes`() async throws {
        let code = unsafe mkfifo(folder.path("pipe"), 0o600)
        try #require(code == 0)
        let reports = [
            try await run(as: "bank") { $0.files.authorities = folder.path("pipe") },
            try await run(as: "bank") { $0.files.certificate = folder.path("pipe") },
        ]
        for report in reports { #expect(report.reason.contains("which is not a regular file")) }
        let missing = try await run(as: "bank") { $0.files.authorities = folder.path("none") }
        #expect(missing.reason == "tls: there is no file \(folder.path("none")) on this node")
    }
}
