// Short ways to call the API of the master behind a `TestCLI`.

import Testing
import Vocabulary

@testable import Master
@testable import Operations

extension TestCLI {
    /// The answer to a GET below `/v1/`, which has to succeed.
    func get(_ path: String, at place: SourceLocation = #_sourceLocation) async throws -> Value {
        let answer = try await cluster.ask("GET", "/v1/" + path)
        try #require(answer.status == 200, "\(path): \(answer.document)", sourceLocation: place)
        return answer.document
    }

    /// Saves an object, and waits until the master's own copy has it.
    func save(
        _ kind: String,
        _ name: String,
        _ spec: Value,
        in tenant: String = "default"
    ) async throws {
        let item: Value = ["kind": .string(kind), "name": .string(name), "spec": spec]
        let answer = try await cluster.ask("POST", "/v1/apply?tenant=\(tenant)", ["items": [item]])
        try #require(answer.status == 200, "\(answer.document)")
        try await catchUp()
    }

    /// Filters go by the master's copy, which follows the store.
    func catchUp() async throws { try await cluster.master.context.editor.catchUp() }
}

extension Value {
    /// The member `field` of each entry of the member `list`.
    func column(_ field: String, of list: String = "items") -> [Value] {
        (self[list]?.array ?? []).map { $0[field] ?? .null }
    }
}
