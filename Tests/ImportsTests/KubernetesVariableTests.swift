import Testing
import Vocabulary

@testable import Imports

@Suite struct `A variable of a Kubernetes container` {
    private func job(_ variables: [(String, String)], _ command: [String]) -> ImportedJob {
        let entries: [Value] = variables.map { ["name": .string($0), "value": .string($1)] }
        let container: Value = ["command": .of(["/a"] + command), "env": .array(entries)]
        let pod: Value = ["spec": ["containers": [container]]]
        let source: Value = [
            "kind": "CronJob", "metadata": ["name": "a"],
            "spec": ["schedule": "@daily", "jobTemplate": ["spec": ["template": pod]]],
        ]
        return KubernetesCronJob.translate(source)
    }

    @Test func `is filled in once, from those before it`() {
        // Each V refers to the next, which is not yet defined and so stays as written. W gets the
        // value of V8, which is not expanded again.
        let variables = (0..<9).map { ("V\($0)", "$(V\($0 + 1))") } + [("W", "<$(V8)>")]
        let spec = job(variables, ["$(V0)", "$(V4)", "$(W)"]).spec
        #expect(spec["shell"]?.texts("argv") == ["/a", "$(V1)", "$(V5)", "<$(V9)>"])
    }

    @Test(arguments: [
        // `$$` is one dollar sign. Unknown names and incomplete references stay as written.
        ("$$(A)", "$(A)"), ("$$$(A)", "$one"), ("$$", "$"), ("$A $", "$A $"), ("$(A", "$(A"),
        ("$(B)$(A)", "$(B)one"), ("$(A)\u{301}", "one\u{301}"), ("$( $$", "$( $"),
    ])
    func `is named and escaped as in Kubernetes`(text: String, filled: String) {
        #expect(job([("A", "one")], [text]).spec["shell"]?.texts("argv") == ["/a", filled])
    }

    @Test func `cannot grow beyond what a job may hold`() {
        // 22 doublings make 4 MiB; 15 make 32 KiB, and 40 uses of that exceed 1 MiB.
        let doubled = [("A", "x")] + Array(repeating: ("A", "$(A)$(A)"), count: 22)
        #expect(job(doubled, []).refusal?.contains("exceed 1048576 bytes") == true)
        let repeated = job(Array(doubled.prefix(16)), Array(repeating: "$(A)", count: 40))
        #expect(repeated.refusal?.contains("exceed 1048576 bytes") == true)
    }
}
