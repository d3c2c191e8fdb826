// What the command line of a test's cluster answers, for tests that need it to succeed.

import Foundation
import Testing

extension TestCluster {
    /// What `rota` prints for `line`, whose words have no blanks in them.
    @discardableResult
    func output(of line: String, input: String? = nil) throws -> String {
        let result = try run("rota", line.split(separator: " ").map(String.init), input: input)
        try #require(result.code == 0, "rota \(line): \(result.err)")
        return result.out
    }

    /// The same with `-o json`, read.
    func document(of line: String) throws -> [String: Any] {
        let text = try output(of: line + " -o json")
        return try #require(JSONSerialization.jsonObject(with: Data(text.utf8)) as? [String: Any])
    }

    /// The items of a list.
    func items(of line: String) throws -> [[String: Any]] {
        try document(of: line)["items"] as? [[String: Any]] ?? []
    }
}
