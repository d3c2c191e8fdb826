// What a `log:` setting may say.

import LogSink
import TestSupport
import Testing
import Vocabulary

@Suite struct LogStoreURLTests {
    @Test func `a setting names a file or a server`() throws {
        #expect(try LogStoreURL("sqlite:///var/lib/rota/logs.db") == .local(in: "/var/lib/rota"))
        let server = "postgres://rota@db.example/rota?schema=logs&sslmode=require"
        #expect(try LogStoreURL(server) == .postgres(server))
    }

    @Test(arguments: [
        ("/var/lib/logs.db", "has no scheme"),
        ("sqlite://logs.db", "sqlite:///var/lib/rota/logs.db"),
        ("sqlite:///var/lib/", "sqlite:///var/lib/rota/logs.db"),
        ("mysql://host/db", "mysql:// is not a supported"),
        ("postgres://host/db?schema=PG", "\"PG\" is not a valid schema name"),
        ("postgres://host/db?nonsense=1", "postgres://user@host:5432/database"),
    ])
    func `a setting that names neither says what to write instead`(_ text: String, _ words: String)
    {
        let error = #expect(throws: LogError.self) { try LogStoreURL(text) }
        #expect(error.map { "\($0)".contains(words) } == true, "\(String(describing: error))")
    }

    @Test func `the error does not contain the password`() {
        let server = "postgres://a:geheim@h/d"
        for text in [server + "?x=1", server + "?schema=1", "a:geheim@h"] {
            let error = #expect(throws: LogError.self) { try LogStoreURL(text) }
            #expect(error.map { "\($0)".contains("geheim") } == false)
        }
    }

    @Test(arguments: [true, false])
    func `a server gets new logs, whether or not the local file works`(_ hasFile: Bool) async throws
    {
        let folder = try TemporaryFolder()
        let data = hasFile ? folder.path : folder.path + "/missing"
        // `earlier` is in the local file and `later` on the server. A reader with the data folder
        // sees both, if the file is there.
        let (earlier, later, job) = (RunID("01RUN1"), RunID("01RUN2"), UID("a1"))
        try await LogStoreURL.local(in: folder.path).sink().open(
            earlier,
            job: job,
            keep: Retention()
        )
        let url = try LogStoreURL(PostgresServer.freshURL())
        try await url.sink(dataFolder: data).open(later, job: job, keep: Retention())
        let onServer = try await url.reader().lengths(of: [earlier, later])
        #expect(Set(onServer.keys) == [later])
        let readable = try await url.reader(dataFolder: data).lengths(of: [earlier, later])
        #expect(Set(readable.keys) == (hasFile ? [earlier, later] : [later]))
    }
}
