// Which part of a log is asked for.

import API
import HTTPService
import Testing

@testable import MemberAPI

@Suite struct LogReadOptionTests {
    private func options(
        offset: Int,
        _ headers: [(name: String, value: String)]
    ) throws -> LogReadOptions {
        let request = HTTPRequest(
            method: "GET",
            path: "/v1/runs/R/log",
            query: [(name: "offset", value: "\(offset)")],
            headers: headers
        )
        return LogReadOptions(try LogQuery(query: request.query), of: request)
    }

    @Test func `a stream of events goes on where its reader was cut off`() throws {
        let events = (name: "accept", value: "text/event-stream")
        #expect(try options(offset: 7, [events]).offset == 7)
        let seen = (name: "last-event-id", value: "4711")
        #expect(try options(offset: 7, [events, seen]).offset == 4_711)
        #expect(try options(offset: 7, [events, seen]).seen == 4_711)
        #expect(try options(offset: 7, [events]).seen == nil)
        // The id is ignored unless the response is an event stream and the id is a valid offset.
        #expect(try options(offset: 7, [seen]).offset == 7)
        for odd in ["-1", "x", "", "99999999999999999999"] {
            #expect(
                try options(offset: 7, [events, (name: "last-event-id", value: odd)]).offset == 7
            )
        }
    }
}
