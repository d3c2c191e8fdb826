// What the client makes of its own host's name and network.

import Glibc
import Testing

@testable import HTTPClient

@Suite struct `The client's own host` {
    @Test func `has a full name where the resolver completes it`() {
        #expect(HostName.qualified("web2") { _ in "web2.x.example" } == "web2.x.example")
        #expect(HostName.qualified("web2") { _ in "localhost.localdomain" } == "web2")
        #expect(HostName.qualified("web2") { _ in nil } == "web2")
        #expect(HostName.qualified("web2.a") { _ in "web2.a.b" } == "web2.a")
    }

    @Test func `is named to a mail server, unless the address names another`() {
        let mail = MailEnvelope(from: "a@x.example", to: "b@x.example")
        #expect(mail.urlWithClientName(at: "smtp://[::1]:25") == "smtp://[::1]:25/" + HostName.full)
        #expect(mail.urlWithClientName(at: "smtps://[::1]/") == "smtps://[::1]/" + HostName.full)
        #expect(mail.urlWithClientName(at: "smtp://[::1]/other") == "smtp://[::1]/other")
    }

    @Test func `is distinguished from a server that refuses`() {
        typealias Kind = HTTPClientError.Kind
        #expect(Kind(connectError: ENETUNREACH) == .noRoute("Network is unreachable"))
        #expect(Kind(connectError: EHOSTUNREACH) == .noRoute("No route to host"))
        #expect(Kind(connectError: ECONNREFUSED) == .cannotConnect("Connection refused"))
    }
}
