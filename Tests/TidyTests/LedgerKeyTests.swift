import Foundation
import Testing

/// What `LedgerKind` does not list would outlive the removal of its tenant.
@Suite struct `The keys of the ledger` {
    /// Texts beside keys that look like the beginning of one.
    private let others: Set = ["local/", "job/", "try/"]

    @Test func `are all of a listed kind`() throws {
        let list = try SourceTree.text("Sources/Control/Operations/Tenants/LedgerKind.swift")
        // "edger" matches both "Ledger" and "ledger".
        let files = try SourceTree.files().filter { file in
            file.path.hasPrefix("Sources/") && !file.path.has("/EtcdStore/")
                && (file.target == "Operations" || file.lines.contains { $0.has("edger") })
        }
        var found: Set<String> = []
        for file in files {
            for line in file.lines where line.has("/") && line.has("\"") && !line.isComment {
                // Finds literals that begin like a key, such as "totals/" or "local/flow/".
                for match in line.matches(of: /"(local\/[a-z-]+\/?|[a-z][a-z-]*\/)(?:"|\\\()/) {
                    let prefix = String(match.1)
                    found.insert(prefix)
                    #expect(
                        others.contains(prefix) || list.has("= \"\(prefix)\""),
                        "\(file.path): add \(prefix) to LedgerKind"
                    )
                }
            }
        }
        #expect(found.isSuperset(of: ["local/flow/", "totals/", "token-use/", "local/request/"]))
    }
}
