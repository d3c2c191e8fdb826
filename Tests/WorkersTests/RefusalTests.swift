import Testing
import Vocabulary
import Workers

@Suite struct `A refusal of a worker's report` {
    @Test func `is short, also if one character has thousands of accents`() throws {
        let app = "a" + String(repeating: "\u{301}", count: 5_000)
        let problem = try #require(throws: Problem.self) {
            try WorkReport(["app": .string(app)], tenant: "shop")
        }
        #expect(problem.detail.utf8.count < 400)
    }
}
