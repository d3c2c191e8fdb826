import CLISession
import Synchronization
import TestSupport
import Testing

@Suite struct ForeignImportTests {
    @Test func `a plan accounts for every field, asks no cluster, and fails for a refused job`()
        async throws
    {
        let fake = FakeWorld()
        let files = [
            "/units/a.timer": "\u{FEFF}[Timer]\r\nOnCalendar=daily\r\nWakeSystem=yes\r\n",
            "/units/a.service": "[Service]\nExecStart=/opt/a\n",
            "/units/b.timer": "[Timer]\nOnCalendar=weekly\n", "/empty.json": "[]", "/bad.json": "{",
        ]
        fake.state.withLock { $0.files = files.mapValues { (Array($0.utf8), 0o644) } }
        #expect(await fake.rota(line: "job import systemd /units --plan") == .failed)
        #expect(
            await fake.rota(
                line:
                    "job import systemd /units/a.timer --plan --prefix web1/ "
                    + "--on-node web1 --tz Asia/Shanghai -o yaml"
            ) == .done
        )
        #expect(await fake.rota(line: "job import dkron /empty.json") == .failed)
        #expect(await fake.rota(line: "job import dkron /bad.json") == .failed)
        #expect(fake.state.withLock(\.calls).isEmpty)
        try expectGolden(fake.transcript, named: "foreign-import.txt")
    }
}
