// From where on a feed is answered.

import HTTPService
import Testing
import Vocabulary

@testable import MemberAPI

@Suite struct `A feed that is asked for again` {
    private func revision(since: String?, seen: String?) throws -> String? {
        let request = HTTPRequest(
            method: "GET",
            path: "/v1/events",
            query: since.map { [(name: "since", value: $0)] } ?? [],
            headers: seen.map { [(name: "last-event-id", value: $0)] } ?? []
        )
        let call = Call(request: request, principal: .anonymous, tenant: "default", captures: [:])
        return try FeedResponse.position(call)?.list.description
    }

    @Test func `resumes after the last event seen, which overrides the since parameter`() throws {
        #expect(try revision(since: nil, seen: nil) == nil)
        #expect(try revision(since: "1.7", seen: nil) == "1.7")
        #expect(try revision(since: nil, seen: "1.9") == "1.9")
        #expect(try revision(since: "1.7", seen: "1.9") == "1.9")
        // An invalid event id is ignored if `since` is given.
        #expect(try revision(since: "1.7", seen: "x") == "1.7")
        for (since, seen) in [("x", nil), (nil, "x")] as [(String?, String?)] {
            #expect(throws: Problem.self) { try revision(since: since, seen: seen) }
        }
    }
}
