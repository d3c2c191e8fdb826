import API
import Fields
import Testing
import Vocabulary

@Suite struct `The parameters of a request` {
    private func read(_ text: String) throws(Problem) -> ParcelQuery {
        let pairs = text.split(separator: "&").map { pair in
            let parts = pair.split(separator: "=", omittingEmptySubsequences: false)
            return (name: String(parts[0]), value: String(parts[1]))
        }
        return try ParcelQuery(query: pairs)
    }

    @Test func `are read by their types, and lists add up`() throws {
        // `tenant` is not a field of this query, and is ignored.
        let query = try read("limit=7&size=large,small&size=large&heavy=1&wait=2s&tenant=shop")
        #expect(query.page == PageQuery(limit: 7))
        #expect(query.sizes == [OpenEnum(.large), OpenEnum(.small), OpenEnum(.large)])
        #expect(query.isHeavy && query.wait == .seconds(2))
    }

    @Test func `round-trip`() throws {
        let query = try read("cursor=c&size=large,small&heavy=true&from=2027-01-01T00:00:00Z")
        let text = query.query.map { "\($0.name)=\($0.value)" }.joined(separator: "&")
        #expect(text == "cursor=c&size=large,small&heavy=1&from=2027-01-01T00:00:00Z")
        #expect(ParcelQuery().query.isEmpty)
    }

    @Test func `accept open as an alias of running, as earlier releases do`() throws {
        let query = try RunFilterQuery(query: [("state", "open,running")])
        #expect(query.states == [OpenEnum(.open), OpenEnum(.open)])
    }

    @Test func `omit a filter whose value is empty`() throws {
        #expect(try MessagesQuery(query: [("state", "")]) == MessagesQuery())
        #expect(try RunFilterQuery(query: [("state", "")]) == RunFilterQuery())
    }

    @Test func `have no cursor before the first page`() throws {
        #expect(try read("cursor=").page.cursor == nil)
    }

    @Test(arguments: [
        ("limit=0", "limit=0 is not a whole number from 1 to 1000."),
        ("limit=many", "limit=many is not a whole number from 1 to 1000."),
        ("size=small,huge", "The query parameter size does not accept the value huge."),
        ("heavy=yes", "heavy=yes is not a Boolean; write heavy=1, or leave it out."),
        (
            "from=today",
            "from=today is not a timestamp; write RFC 3339, as in 2026-12-01T06:00:00Z."
        ),
        ("wait=1h", #"wait: this is "1h"; write a duration from 0s to 9s"#),
    ])
    func `are quoted in the error when they are invalid`(text: String, detail: String) throws {
        let problem = try #require(throws: Problem.self) { try read(text) }
        #expect(problem.kind == .badRequest && problem.detail == detail)
    }
}

@Suite struct `A request to an endpoint` {
    @Test func `has encoded path segments, its parameters and its body`() {
        let question = Endpoints.startJob(
            "etl/día {name}",
            query: WaitQuery { $0.wait = .seconds(2) },
            body: StartRequest { $0.parameters = ["day": "1"] }
        )
        #expect(question.method == .post)
        #expect(question.path == "/v1/jobs/etl%2Fd%C3%ADa%20%7Bname%7D/runs")
        #expect(question.query.map { "\($0.name)=\($0.value)" } == ["wait=2s"])
        #expect(question.body == ["parameters": ["day": "1"]])
    }

    @Test func `has a body only if its endpoint takes one`() {
        #expect(Endpoints.run(RunID("A")).body == nil)
        #expect(Endpoints.killRun(RunID("A")).body == [:])
    }
}
