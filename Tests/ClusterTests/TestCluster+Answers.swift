// What the command line of a test's cluster answers, for tests that need it to succeed.

import Foundation
import HTTPClient
import TestSupport
import Testing

extension TestCluster {
    /// What `rota` prints for `line`, whose words have no blanks in them.
    @discardableResult
    func output(of line: String, input: String? = nil) async throws -> String {
        let result = try await run(
            "rota",
            line.split(separator: " ").map(String.init),
            input: input
        )
        try #require(result.code == 0, "rota \(line): \(result.err)")
        return result.out
    }

    /// The parsed output of `line` with `-o json`.
    func document(of line: String) async throws -> [String: Any] {
        let text = try await output(of: line + " -o json")
        return try #require(JSONSerialization.jsonObject(with: Data(text.utf8)) as? [String: Any])
    }

    /// The states of the runs of `job`, newest first.
    func states(of job: String) async throws -> [String] {
        try await items(of: "run list --job \(job)").compactMap { $0["state"] as? String }
    }

    /// Sends `line`, such as `GET /v1/jobs`, to a member.
    @discardableResult
    func ask(
        _ line: String,
        at member: String = "n1",
        _ body: String = "",
        token: String? = nil
    ) async throws -> (status: Int, text: String) {
        let words = line.split(separator: " ").map(String.init)
        var call = HTTPCall(
            method: words[0],
            url: (members[member]?.http ?? "") + words[1],
            proxy: .none
        )
        if !body.isEmpty { call.body = Array(body.utf8) }
        call.headers = token.map { [("Authorization", "Bearer " + $0)] } ?? []
        let answer = try await HTTPClient().send(call)
        return (answer.status, String(decoding: answer.body, as: UTF8.self))
    }

    /// The items of a list.
    func items(of line: String) async throws -> [[String: Any]] {
        let list = try await document(of: line)
        return try #require(list["items"] as? [[String: Any]], "rota \(line) lists nothing")
    }
}
