import API
import Documents
import Foundation
import HTTPClient
import MemberAPI
import TestSupport
import Testing
import Vocabulary

@testable import Master

/// Two items of this size fit on a page of 2 MiB, and three do not.
private let largeItemBytes = 710_000

private func letters(_ count: Int) -> String { String(repeating: "x", count: count) }

/// A mapping with `count` names that nobody knows.
private func unknownNames(_ count: Int) -> Value {
    .object(Dictionary(uniqueKeysWithValues: (0..<count).map { ("p\($0)", Value.object([:])) }))
}

extension MasterCluster {
    fileprivate func apply(_ items: [Value]) async throws {
        let answer = try await ask("POST", "/v1/apply", ["items": .array(items)])
        try #require(answer.status == 200, "\(answer.document)")
    }

    /// The `field` of each item of a list, page by page; no page may exceed the limit.
    fileprivate func pages(_ path: String, _ field: String) async throws -> [[Value]] {
        var pages: [[Value]] = []
        var cursor: String? = ""
        while let start = cursor, pages.count < 20 {
            let answer = try await send("GET", "\(path)&cursor=\(start)")
            // The 200 bytes allow for the JSON around the items.
            #expect(answer.body.count <= PageLimits.bytes + 200, "\(path)")
            let page = try JSON.parse(answer.body)
            pages.append(page.column(field))
            cursor = page["next"]?.string
        }
        return pages
    }

    fileprivate func addChannel() async throws {
        let spec: Value = ["type": "webhook", "url": "http://127.0.0.1:9/"]
        try await apply([["kind": "channel", "name": "ops", "spec": spec]])
    }

    /// Sends each recipient a text that expands to `repeats` times 4,096 bytes.
    fileprivate func message(
        repeats: Int,
        recipients: Int
    ) async throws -> (status: Int, document: Value) {
        let text = String(repeating: "{{parameters.a}}", count: repeats)
        let request: Value = [
            "channel": "ops", "to": .of((0..<recipients).map { "r\($0)" }),
            "template": ["title": "hello", "text": .string(text)],
            "parameters": ["a": .string(letters(4_096))],
        ]
        return try await ask("POST", "/v1/messages", request)
    }
}

@Suite struct `The limits` {
    @Test func `match those in the documentation`() throws {
        // Both the table's rows and the settings are reduced to lines such as "body_bytes 4MiB".
        let page = URL(filePath: #filePath).deletingLastPathComponent()
            .appending(path: "../../docs/reference/limits.md").standardized
        let rows = try String(contentsOf: page, encoding: .utf8).split(separator: "\n")
            .compactMap { $0.prefixMatch(of: /\| `(\w+)` \| ([^|]+) \| \w/) }
            .map { row in "\(row.1) \(row.2.filter { $0 != " " && $0 != "," })" }
        let stated = APISettings().limits.map { limit in
            let size = SizeText.format(limit.amount).replacing(/([KMG])B/) { "\($0.1)iB" }
            return "\(limit.name) \(limit.name.hasSuffix("_bytes") ? size : "\(limit.amount)")"
        }
        #expect(rows == stated, "\(rows.difference(from: stated))")
    }

    @Test func `are all listed by GET /v1, and keep their existing names`() async throws {
        let cluster = try await MasterCluster()
        let told = try await cluster.ask("GET", "/v1").document["limits"]
        #expect(told?.object?.count == APISettings().limits.count)
        let former: [String: Value] = [
            "body_bytes": 4_194_304, "page": 1_000, "header_bytes": 32_768, "streams": 1_024,
            "token_rate": 2_000, "tenant_rate": 5_000, "burst_seconds": 10,
        ]
        for (name, amount) in former { #expect(told?[name] == amount, "\(name)") }
        try await cluster.end()
    }
}

@Suite struct `Small input that expands greatly` {
    @Test func `is refused in a crontab`() async throws {
        let cluster = try await MasterCluster()
        // Every job gets a copy of the variables, so the jobs total 720 MB or 100 MB.
        for (variables, size, lines) in [(4, 60_000, 3_000), (1, 20_000, 5_000)] {
            let text =
                (0..<variables).map { "V\($0)=\(letters(size))\n" }.joined()
                + (0..<lines).map { "0 1 * * * /opt/p\($0)\n" }.joined()
            let answer = try await cluster.ask(
                "POST",
                "/v1/import:crontab?dry_run=1",
                ["text": .string(text)]
            )
            #expect(answer.status == 413)
            #expect(answer.document.text("detail").contains("the jobs exceed 8MB"))
        }
        try await cluster.end()
    }

    @Test func `is refused in a message to many, and nothing of it is stored`() async throws {
        let cluster = try await MasterCluster()
        try await cluster.addChannel()
        // Each of the 50 messages expands to almost 1 MB.
        let answer = try await cluster.message(repeats: 240, recipients: 50)
        #expect(answer.status == 422 && answer.document.text("detail").contains("exceed 4MB"))
        #expect(try await cluster.pages("/v1/messages?limit=1000", "id") == [[]])
        try await cluster.end()
    }

    @Test func `is refused where a tenant's defaults go into every manifest`() async throws {
        let cluster = try await MasterCluster()
        // About 60 KB of defaults in each of 1,000 jobs make about 60 MB.
        let nodes = (0..<1_000).map { letters(56) + "\($0)" }
        let defaults: Value = ["spec": ["defaults": ["where": ["nodes": .of(nodes)]]]]
        let set = try await cluster.ask("PUT", "/v1/tenants/default", defaults)
        try #require(set.status < 300, "\(set.document)")
        let items = (0..<1_000).map { number -> Value in
            ["name": .string("j\(number)"), "spec": ["shell": "true"]]
        }
        #expect(try await cluster.ask("POST", "/v1/apply", ["items": .array(items)]).status == 413)
        #expect(try await cluster.names() == [])
        try await cluster.end()
    }

    @Test func `gets a short list of faults`() async throws {
        let cluster = try await MasterCluster()
        try await cluster.makeJob("a")
        let requests: [(String, Value)] = [
            ("/v1/jobs/a/runs", ["parameters": unknownNames(20_000)]),
            ("/v1/jobs/a/runs", unknownNames(2_000)),
            ("/v1/jobs", ["name": "b", "spec": unknownNames(2_000)]),
        ]
        for (path, body) in requests {
            let answer = try await cluster.send("POST", path, body)
            #expect(answer.status == 422 && answer.body.count < 64 << 10, "\(path)")
            // The list stops at the first error beyond one hundred.
            #expect(try JSON.parse(answer.body).items("errors").count == 101, "\(path)")
        }
        let spec: Value = ["shell": "true", "parameters": unknownNames(30_000)]
        let answer = try await cluster.ask("POST", "/v1/jobs", ["name": "b", "spec": spec])
        #expect(answer.document.text("detail") == "too many parameters; write at most 32")
        try await cluster.end()
    }
}

@Suite struct `A list of large items` {
    private func job(_ name: String, _ body: String) -> Value {
        let task: Value = ["url": "http://127.0.0.1:9/", "method": "POST", "body": .string(body)]
        return ["name": .string(name), "spec": ["http": task]]
    }

    @Test func `of jobs continues after a page that reaches the byte limit`() async throws {
        let cluster = try await MasterCluster()
        try await cluster.apply(["a", "b", "c"].map { job($0, letters(largeItemBytes)) })
        #expect(try await cluster.pages("/v1/jobs?limit=1000", "name") == [["a", "b"], ["c"]])
        // A master that needs over ten seconds for its index asks the caller to try again.
        try await requireEventually {
            try await cluster.send("GET", "/v1/jobs?sort=-name&limit=1&fields=name").status == 200
        }
        #expect(try await cluster.pages("/v1/jobs?sort=-name", "name") == [["c", "b"], ["a"]])
        try await cluster.end()
    }

    @Test func `of versions has each once, with what it has changed`() async throws {
        let cluster = try await MasterCluster()
        for number in 1...24 {
            // The large ones fill more than a page, and lie between small ones.
            let body = (4...6).contains(number) ? letters(largeItemBytes) : ""
            var manifest = job("a", body)
            manifest = manifest.with([
                "spec": manifest["spec"]?.with(["owner": .string("o\(number)")]) ?? [:]
            ])
            try await cluster.apply([manifest])
        }
        let pages = try await cluster.pages("/v1/jobs/a/versions?limit=1000", "version")
        #expect(pages.count > 1)
        let versions: [Value] = (1...24).reversed().map { (number: Int) in .of(number) }
        #expect(pages.flatMap(\.self) == versions)
        let fifth = try await cluster.ask("GET", "/v1/jobs/a/versions/5").document
        #expect(fifth["diff"] == [#"owner: "o4" → "o5""#])
        try await cluster.end()
    }

    @Test func `of messages is paged by bytes, even if a filter excludes them all`() async throws {
        let cluster = try await MasterCluster()
        try await cluster.addChannel()
        // Each message has about 717,000 bytes, so two fit on a page.
        let sent = try await cluster.message(repeats: 175, recipients: 3).document.column("id")
        let pages = try await cluster.pages("/v1/messages?limit=1000", "id")
        #expect(pages.map(\.count) == [2, 1] && Set(pages.joined()) == Set(sent))
        // The filter excludes all three, but reading them still takes two pages.
        #expect(try await cluster.pages("/v1/messages?channel=other", "id") == [[], []])
        try await cluster.end()
    }

    @Test func `of templates goes on by bytes and by count`() async throws {
        let cluster = try await MasterCluster()
        // The name of a field has no limit of its own.
        let spec: Value = ["text": "hello", "fields": .object([letters(largeItemBytes): "a"])]
        try await cluster.apply(
            ["a", "b", "c"].map { ["kind": "template", "name": .string($0), "spec": spec] }
        )
        #expect(try await cluster.pages("/v1/templates?limit=9", "name") == [["a", "b"], ["c"]])
        #expect(try await cluster.pages("/v1/templates?limit=1", "name") == [["a"], ["b"], ["c"]])
        try await cluster.end()
    }

    @Test func `of any other kind is cut in the same way`() {
        let slice = ListSlice(["a", "b", "c"], next: "z", cursor: \.self)
        func listing(ofBytes bytes: Int) -> Listing<LinkView, Nothing> {
            slice.listing(of: Array(repeating: LinkView { $0.link = letters(bytes) }, count: 3))
        }
        #expect(listing(ofBytes: 1).next == "z")
        let page = listing(ofBytes: largeItemBytes)
        #expect(page.items.count == 2 && page.next == "b")
    }
}
