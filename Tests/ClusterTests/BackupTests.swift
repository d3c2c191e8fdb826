import Foundation
import TestSupport
import Testing

/// Real clusters that are backed up, destroyed, and restored into others.
@Suite(.cleansUp, .serialized) final class `A cluster that is restored from a backup` {
    /// For how many starts, one a second, the old cluster goes on after its backup.
    private static let startsAfterBackup =
        ProcessInfo.processInfo.environment["ROTA_BACKUP_PAUSE_SECONDS"].flatMap { Int($0) } ?? 3
    /// Each kind of store is backed up once, and restored into once.
    private static let storePairs: [[ClusterStore]] = [
        [.sqlite, .postgres], [.postgres, .etcd], [.etcd, .sqlite],
    ]

    /// Outlives both clusters.
    let folder = FileManager.default.temporaryDirectory.path + "/rota-backup-" + UUID().uuidString
    var file: String { folder + "/backup" }

    init() throws {
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    }

    deinit {
        try? FileManager.default.removeItem(atPath: folder)
    }

    @Test(.tags(.integration))
    func `on etcd names the jobs that are too large, and stays empty`() async throws {
        let old = try await TestCluster(nodes: 1)
        for (name, bytes) in [("big", 1 << 20), ("fits", 700_000), ("large", 900_000)] {
            let shell = #"{"command":"cat","input":"\#(String(repeating: "x", count: bytes))"}"#
            let manifest = #"{"name":"\#(name)","spec":{"shell":\#(shell)}}"#
            try await old.output(of: "apply -f - --yes", input: manifest)
        }
        try await old.output(of: "cluster backup \(file)")
        let new = try await TestCluster(nodes: 1, store: .etcd)
        let refused = try await new.rota("cluster", "restore", file)
        #expect(refused.code == 1 && refused.err.contains("--max-request-bytes="), "\(refused.err)")
        let named = ["big", "fits", "large"].filter { refused.err.contains("job \($0) of tenant") }
        #expect(named == ["big", "large"], "\(refused.err)")
        #expect(try await new.items(of: "job list").isEmpty)
        // The cluster can still be backed up after the refusal.
        try await new.output(of: "cluster backup \(file).new")

        // A client of release 0.2.0 sends the pages unchecked.
        let pages = try String(contentsOfFile: file, encoding: .utf8).split(separator: "\n")
        let token = try String(contentsOfFile: new.path("token"), encoding: .utf8)
            .trimmingCharacters(in: .newlines)
        let restores = "POST /v1/cluster/restores"
        // Begin a restore with the line after the file's title, and take the id from the response.
        let mark = try await new.ask(restores, at: "m1", String(pages[1]), token: token).text
        let id = try #require(mark.firstMatch(of: /[0-9a-f]{32}/)).output
        let largest = try #require(
            pages.filter { $0.contains(#""objects":"#) }.max { $0.count < $1.count }
        )
        let path = "\(restores)/\(id)/pages"
        let late = try await new.ask(path, at: "m1", String(largest), token: token)
        #expect(late.status == 413 && late.text.contains("job big of tenant"), "\(late.text)")
    }

    @Test(.tags(.integration), arguments: storePairs)
    func `has all the old data, and runs nothing twice`(_ stores: [ClusterStore]) async throws {
        let (kept, token) = try await backUpAndDestroy(stores[0])
        let before = ticks
        // It has no n2, which ran most of the runs.
        let new = try await TestCluster(nodes: 1, masters: 2, store: stores[1], old: [])
        let restored = try await new.document(of: "cluster restore \(file)")
        // Of the five jobs, `gone` was removed before the backup.
        #expect(restored["jobs"] as? Int == 4 && restored["tokens"] as? Int == 1)
        for (question, answer) in try await answers(of: new) {
            let isSame = kept[question] == answer
            #expect(
                isSame,
                "\(question): \(answer.prefix(900)) was \(kept[question]?.prefix(900) ?? "")"
            )
        }
        let open = try await new.items(of: "run list --job long")
        #expect(open.map { $0["state"] as? String } == ["lost"])
        #expect(try await new.output(of: "run logs \(open.first?["id"] ?? "")") == "begun\n")

        await eventually("it runs again") { ticks.count > before.count + 1 }
        let all = ticks
        #expect(Set(all.map(\.instant)).count == all.count, "started twice: \(all)")
        let oldFence = try #require(before.map(\.fence).max())
        #expect(all.dropFirst(before.count).allSatisfy { $0.fence > oldFence })
        // The last start in the old cluster came after the backup, and the first one before it.
        let why = try await new.output(of: "why tick --at \(before[before.count - 1].instant)")
        #expect(why.contains("the store was restored"), "\(why)")
        #expect(
            try await new.output(of: "why tick --at \(before[0].instant)").contains("succeeded")
        )

        let again = try await new.rota("cluster", "restore", file)
        #expect(again.code == 5 && again.err.contains("This cluster is not empty"), "\(again.err)")
        // The other master has followed, and the old cluster's token is good there.
        await new.crash("m1")
        try new.write(token, to: "token")
        #expect(try await new.items(of: "job list").count == 4)
    }

    @Test(.tags(.integration))
    func `reports which logs no node could provide`() async throws {
        let cluster = try await TestCluster(nodes: 1)
        try await cluster.output(of: "job add hello --shell date")
        let run = try await cluster.document(of: "job run hello --wait")["id"] as? String
        await cluster.crash("n1")
        let saved = try await cluster.document(of: "cluster backup \(file)")
        let missing = saved["missing"] as? [[String: String]]
        #expect(missing?.map { $0["run"] } == [run])
        #expect(saved["runs"] as? Int == 1 && saved["logs"] as? Int == 0)
    }

    private func backUpAndDestroy(
        _ store: ClusterStore
    ) async throws -> (answers: [String: String], token: String) {
        let old = try await TestCluster(nodes: 2, store: store)
        try await old.output(of: "apply -f - --yes", input: manifests)
        try await old.output(of: "job run long")
        for name in ["report", "gone", "loud"] {
            try await old.output(of: "job run \(name) --follow")
        }
        try await old.output(of: "job pause report --reason audit")
        try await old.output(of: "job rm gone --yes")
        try await eventually("runs have ended, and one is under way") {
            guard ticks.count >= 3, let long = try await old.items(of: "run list --job long").first
            else { return false }
            return try await old.output(of: "run logs \(long["id"] ?? "")") == "begun\n"
        }
        let kept = try await answers(of: old)
        #expect(kept.values.contains { $0.contains(#""rows""#) })
        #expect(try await old.document(of: "cluster backup \(file)")["logs_missing"] as? Int == 0)
        let count = ticks.count + Self.startsAfterBackup
        await eventually("it goes on", within: .seconds(Self.startsAfterBackup + 20)) {
            ticks.count >= count
        }
        let token = old.read("token")
        await old.end()
        return (kept, token)
    }

    /// The log of `loud` takes more than a page of the backup, and has lost its middle.
    private var manifests: String {
        """
        kind: calendar
        name: freeze
        spec: {include: [2020-01-01]}
        ---
        kind: job
        name: tick
        spec:
          schedule: "* * * * * *"
          shell: echo "$ROTA_SCHEDULED_AT $ROTA_FENCE" >> \(folder)/ticks
          misfire: all(1000)
          overlap: allow
        ---
        kind: job
        name: report
        spec:
          schedule: "0 0 29 2 *"
          calendar: {except: [freeze]}
          parameters: {region: {default: lisbon}}
          where: {nodes: [n2]}
          shell: echo ::set rows=12; echo oops >&2; printf 'no newline \\377'
        ---
        kind: job
        name: loud
        spec: {shell: seq -f %0999g 2000, keep: {log: 1200KiB}, where: {nodes: [n2]}}
        ---
        kind: job
        name: gone
        spec: {shell: echo farewell, where: {nodes: [n1]}}
        ---
        kind: job
        name: long
        spec:
          shell: echo begun; while [ -d \(folder) ]; do sleep 1; done
        """
    }

    /// The responses that must be the same before and after, by request.
    private func answers(of cluster: TestCluster) async throws -> [String: String] {
        var answers = ["export": try await cluster.output(of: "export")]
        for list in ["job list", "calendar list"] {
            let fields = ["name", "uid", "version", "created", "updated", "updated_by"]
            answers[list] = try await cluster.items(of: list)
                .flatMap { item in fields.map { "\(item[$0] ?? "")" } }.joined(separator: " ")
        }
        for run in try await cluster.items(of: "run list --limit 1000")
        where ["report", "loud", "gone"].contains(run["job"] as? String) {
            for command in ["show", "logs", "logs --grep e"] {
                let question = "run \(command) \(run["id"] ?? "") -o json"
                let words = question.split(separator: " ").map(String.init)
                answers[question] = try await cluster.run("rota", words).out
            }
        }
        #expect(answers.values.contains { $0.contains("lisbon") && $0.contains("\"fence\"") })
        // The export, two lists, and three commands for each of three runs.
        #expect(answers.count == 12 && !answers.values.contains(""))
        return answers
    }

    /// The starts of `tick` in both clusters, as the task wrote them down.
    private var ticks: [(instant: String, fence: Int)] {
        let text = (try? String(contentsOfFile: folder + "/ticks", encoding: .utf8)) ?? ""
        return text.split(separator: "\n").map { line in
            let words = line.split(separator: " ")
            return (String(words[0]), words.last.flatMap { Int($0) } ?? 0)
        }
    }
}
