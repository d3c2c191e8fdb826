// The host's sendmail is started as the tenant's tasks are.

import Foundation
import Messages
import Platform
import TestSupport
import Testing
import Vocabulary

@testable import Runner

@Suite(.tags(.integration)) struct `The mailer` {
    private let folder: TestFolder

    init() throws {
        folder = try TestFolder()
        let spool = try folder.make("spool", mode: 0o777) + "/mail"
        // This sendmail records its user, its limit of open files, its arguments and the mail.
        let script = "#!/bin/sh\n{ id -un; ulimit -n; echo \"$@\"; cat; } >\(spool)\n"
        try folder.write(script, to: "bin/sendmail", mode: 0o755)
        try folder.make("bin")  // The folder exists; this lets other users enter it.
    }

    private func send(
        for tenant: String,
        to recipient: String = "ada",
        under text: String
    ) async throws -> Attempt {
        let loop = EventLoop(name: "mailer")
        defer { loop.stop() }
        let host = TaskHost(rules: .fixed(try HostRuleReader.read(text, path: "host.rule")))
        var mailer = Mailer(host: host, loop: loop) { _, _ in }
        mailer.folders = [folder.path("bin")]
        let message = Message(
            key: [],
            tenant: tenant,
            to: MessageAddress(channel: "mail", recipient: recipient),
            MessageDocument(),
            at: .epoch
        )
        return await mailer.send(Array("Subject: hi\r\n".utf8), of: message)
    }

    @Test(.needsRoot) func `runs as the tenant's user`() async throws {
        let attempt = try await send(for: "shop", under: "tenant shop user nobody")
        #expect(attempt.outcome == .sent, "\(attempt.response)")
        #expect(folder.read("spool/mail")?.hasPrefix("nobody\n") == true)
    }

    @Test func `has the rule's limits`() async throws {
        #expect(try await send(for: "shop", under: "limit files 77").outcome == .sent)
        #expect(folder.read("spool/mail") == "\(HostUser.own.name)\n77\n-i ada\nSubject: hi\n")
    }

    @Test func `is given a domain in ASCII`() async throws {
        #expect(try await send(for: "shop", to: "ada@bücher.example", under: "").outcome == .sent)
        #expect(folder.read("spool/mail")?.contains("-i ada@xn--bcher-kva.example\n") == true)
    }

    /// Each case is a host rule that forbids the start, and a part of the resulting message.
    ///
    /// The outcome `.later` means that the mail is retried, which succeeds once the rule is fixed.
    @Test(arguments: [
        ("program /opt/jobs/", "bin/sendmail` to it"), ("serve bank", "`serve shop`"),
        ("user backup", "does not allow tasks as the user"),
    ])
    func `is not started if the rule forbids it, and is tried again later`(
        rule: String,
        words: String
    ) async throws {
        let attempt = try await send(for: "shop", under: rule)
        #expect(
            attempt.outcome == .later && attempt.response.contains(words),
            "\(attempt.response)"
        )
        #expect(attempt.isHostFailure && folder.read("spool/mail") == nil)
    }
}
