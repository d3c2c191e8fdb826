import Documents
import Foundation
import Manifests
import Platform
import RotaCLI
import Testing
import Vocabulary

/// A backup is too large for the files of a fake system, so these are on the disk.
@Suite final class `The file of a backup` {
    private static let pages = [
        "GET /v1/cluster/backup": Canned.json(
            #"{"page":{"backup":{"id":"b1","made":"2026-11-20T11:00:00Z"}},"next":"a"}"#
        ),
        "GET /v1/cluster/backup?cursor=a": Canned.json(
            #"{"page":{"objects":"LIST","counts":{"jobs":2}},"next":"b"}"#
        ),
        "GET /v1/cluster/backup?cursor=b": Canned.json(
            #"{"page":{"past":"RUNS","counts":{"runs":1,"logs_missing":1},"#
                + #""missing":[{"run":"R1","why":"n2 is down."}]},"next":null}"#
        ),
        "POST /v1/cluster/restores": Canned.json(#"{"rev":"11.9"}"#, revision: "11.9"),
    ]

    let folder = FileManager.default.temporaryDirectory.path + "/backup-" + UUID().uuidString
    var path: String { folder + "/file" }

    init() async throws {
        try FileStore.makeFolder(folder)
        #expect(await fake().rota("cluster", "backup", path) == .done)
    }

    deinit {
        try? FileManager.default.removeItem(atPath: folder)
    }

    private func fake(
        failing route: String = "none",
        terminals: Set<Terminal.Stream> = []
    ) -> FakeSystem {
        let routes = Self.pages.merging([route: Canned.problem(503, "Away")]) { $1 }
        return FakeSystem(terminals: terminals, answer: Canned.routes(routes))
    }

    @Test func `is private, and is replaced only by a complete one after confirmation`()
        async throws
    {
        let before = try FileStore.read(path)
        #expect(FileStore.mode(of: path) == 0o600)
        #expect(await fake().rota("cluster", "backup", path) == .refused)
        let broken = fake(failing: "GET /v1/cluster/backup?cursor=b")
        #expect(await broken.rota("cluster", "backup", path, "--yes") == .unreachable)
        #expect(try FileStore.read(path) == before)
        #expect(FileStore.names(in: folder) == ["file"])
    }

    @Test func `is refused before any request, wherever it is truncated or corrupt`() async throws {
        let whole = try FileStore.read(path)
        for place in whole.indices {
            var damaged = whole
            damaged[place] ^= 1
            for bytes in [Array(whole[..<place]), damaged] {
                try FileStore.rewrite(path, with: bytes)
                let fake = fake()
                let code = await fake.rota("cluster", "restore", path)
                try #require(code == .failed && fake.calls.isEmpty, "byte \(place)")
            }
        }
    }

    @Test func `is restored with the list last, and shows progress on a terminal`() async {
        let fake = fake(terminals: [.errors])
        #expect(await fake.rota("cluster", "restore", path) == .done)
        let bodies = fake.calls.map { String(decoding: $0.body, as: UTF8.self) }
        // The requests begin the restore, send the runs, send the list, and finish.
        #expect(bodies.map { $0.contains("LIST") } == [false, false, true, false])
        #expect(fake.errors.contains("Restoring: page 2 of 2"))
    }

    @Test func `is restored with notes on the old cluster and on revoked access`() async {
        let interrupted = fake(failing: "POST /v1/cluster/restores/b1/pages")
        #expect(await interrupted.rota("cluster", "restore", path) == .unreachable)
        #expect(interrupted.errors.contains("If the old cluster is still running, stop it now"))
        let finished = fake()
        #expect(await finished.rota("cluster", "restore", path) == .done)
        #expect(finished.errors.contains("revoked after the backup work again"))
    }

    @Test func `is restored without a warning about the tenant that was missing before`() async {
        // This header normally causes a note, but the restore may have created the tenant since.
        let headers = [(name: "rota-no-tenant", value: "shop")]
        let begun = ClientResponse(status: 200, headers: headers, body: Array("{}".utf8))
        let fake = FakeSystem(answer: { _ in begun })
        #expect(await fake.rota(line: "cluster restore \(path) --tenant shop") == .done)
        #expect(!fake.errors.contains("there is no tenant"))
    }

    @Test(arguments: ["backup --yes", "restore"])
    func `names the logs that it lacks, even under --quiet`(_ command: String) async {
        let fake = fake()
        #expect(await fake.rota(line: "cluster \(command) \(path) --quiet") == .done)
        #expect(
            fake.errors.hasPrefix("! The backup lacks 1 log, wholly or in part:\n  n2 is down.")
        )
    }

    @Test func `is summarised with every kind of object that it holds`() async {
        let counts = ManifestKind.allCases.map { #""\#($0.rawValue)s":2"# }.joined(separator: ",")
        let page = Canned.json(#"{"page":{"objects":"L","counts":{\#(counts)}},"next":null}"#)
        let routes = Self.pages.merging(["GET /v1/cluster/backup?cursor=a": page]) { $1 }
        // One prints the summary for people, and the other prints JSON for programs.
        let people = FakeSystem(answer: Canned.routes(routes))
        let programs = FakeSystem(answer: Canned.routes(routes))
        #expect(await people.rota("cluster", "backup", path, "--yes") == .done)
        #expect(await programs.rota("cluster", "restore", path, "-o", "json") == .done)
        let answer = try? JSON.parse(Array(programs.output.utf8))
        for kind in ManifestKind.allCases {
            #expect(people.output.contains(" 2 \(kind.plural), "))
            #expect(answer?[kind.plural] == 2)
            // The note on encrypted values suggests listing only the kinds that can have any.
            for errors in [people.errors, programs.errors] {
                #expect(errors.contains("rota \(kind.rawValue) list") == kind.hasEncryptedValues)
            }
        }
    }

    @Test func `is summarised without the kinds of setup that it lacks`() async {
        let fake = fake()
        #expect(await fake.rota("cluster", "restore", path) == .done)
        #expect(fake.output.contains("restored 2 jobs, 0 calendars, 0 tokens, 1 run, 0 logs"))
    }

    @Test func `is checked for size first, unless the master cannot do that`() async {
        var routes = Self.pages
        // Only pages above 512 KiB are checked.
        let list = String(repeating: "L", count: 600_000)
        routes["GET /v1/cluster/backup?cursor=a"] = Canned.json(
            #"{"page":{"objects":"\#(list)"},"next":null}"#
        )
        let saving = FakeSystem(answer: Canned.routes(routes))
        #expect(await saving.rota("cluster", "backup", path, "--yes") == .done)
        routes["POST /v1/cluster/restores:check"] = Canned.json(
            #"{"too_large":[{"name":"job big of tenant shop","bytes":9}],"hint":"raise it"}"#
        )
        let refusing = FakeSystem(answer: Canned.routes(routes))
        #expect(await refusing.rota("cluster", "restore", path) == .failed)
        #expect(refusing.errors.contains("job big of tenant shop (9 bytes).\n  Try: raise it"))
        #expect(refusing.calls.count == 1)
        // A master of release 0.2.0 lacks the route, and the restore goes on without the check.
        routes["POST /v1/cluster/restores:check"] = Canned.problem(404, "Not found")
        let old = FakeSystem(answer: Canned.routes(routes))
        #expect(await old.rota("cluster", "restore", path) == .done)
    }

    @Test func `is requested again only after the remedy, if a page is refused`() async {
        let refusal = Canned.problem(413, "Too large", hint: "raise it")
        let routes = Self.pages.merging(["POST /v1/cluster/restores/b1/pages": refusal]) { $1 }
        let fake = FakeSystem(answer: Canned.routes(routes))
        #expect(await fake.rota("cluster", "restore", path) == .failed)
        #expect(fake.errors.contains("Try: raise it; then rota cluster restore"))
    }

    @Test func `is requested again after an interruption`() async {
        let fake = fake(failing: "POST /v1/cluster/restores/b1/pages")
        #expect(await fake.rota("cluster", "restore", path) == .unreachable)
        #expect(fake.errors.contains("Try: rota cluster restore \(path) again"))
    }
}
