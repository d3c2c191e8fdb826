// A job that brings its script, from the files beside its manifest to the log of its run.

import TestSupport
import Testing

@Suite(.cleansUp, .tags(.integration)) struct `A script in a cluster` {
    @Test func `imports the file beside it, and is exported, replaced and restored`() async throws {
        let cluster = try await TestCluster(nodes: 1, old: [])
        let folder = Repository.path("examples/scripts")
        try await cluster.output(of: "apply --yes -f \(folder)")
        let exported = try await cluster.output(of: "export")
        let again = try await cluster.output(of: "apply --yes -f -", input: exported)
        #expect(again.contains("1 unchanged"))

        let edited = exported.replacing("} free", with: "} left")
        let plan = try await cluster.output(of: "apply --yes -f -", input: edited)
        // The plan shows the edited line 10, but not the whole script.
        #expect(plan.contains("shell.script:10: + ") && !plan.contains("import shutil"))
        try await cluster.output(of: "job rollback disk-report 1")
        #expect(try await cluster.output(of: "export") == exported)

        try await cluster.output(of: "job run disk-report --wait")
        try await eventually("the script has printed") {
            try await cluster.rota("run", "logs", "disk-report").out.contains(
                /\/tmp: [\d.]+ GiB free/
            )
        }
    }
}
