// Pasted scripts whose `#!` line names a program that the host lacks.

import LockLease
import TestSupport
import Testing
import Vocabulary

@testable import Runner
@testable import RunnerFixtures

@Suite(.cleansUp, .tags(.integration)) struct `A missing interpreter` {
    @Test(arguments: [
        // `[[ a ]]` needs bash itself, while `:` succeeds in any shell.
        ("bash", "/bin", "[[ a ]]", true), ("bash", "/nowhere", ":", true),
        ("python3", "/nowhere", ":", false),
    ])
    func `is replaced from the PATH, or by the shell if it is one`(
        name: String,
        path: String,
        line: String,
        succeeds: Bool
    ) async throws {
        let folder = try TestFolder()
        let fixture = try RunFixture(
            host: TaskHost(rules: .fixed(HostRule())),
            folder: folder.path("data")
        )
        var task = ShellTask(command: "#!/nowhere/\(name)\n\(line)")
        task.environment = ["PATH": path]
        let report = try await fixture.run(.order(.shell(task)))
        #expect((report.state == .succeeded) == succeeds)
        #expect((report.results["rota_interpreter"] != nil) == succeeds)
        withExtendedLifetime(folder) {}
    }
}
