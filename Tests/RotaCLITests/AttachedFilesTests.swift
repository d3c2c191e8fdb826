// Scripts and files that the command line reads for a job.

import Documents
import RotaCLI
import Synchronization
import Testing
import Vocabulary

@Suite struct `Files beside a manifest` {
    private static let script = "#!/bin/sh\necho hi"

    private func fake(_ task: String, files: [String: String] = [:]) -> FakeSystem {
        let manifest = "{name: a, spec: {shell: \(task)}}"
        let all = ["/jobs/a.yaml": manifest, "/jobs/run.sh": Self.script, "/key": "secret"]
        return FakeSystem(
            input: manifest,
            files: all.merging(files) { $1 },
            answer: Canned.routes([
                "POST /v1/apply": Canned.json(#"{"results":[]}"#),
                "POST /v1/jobs": Canned.json(Canned.job("a")),
            ])
        )
    }

    private func sentTask(_ fake: FakeSystem) throws -> Value? {
        let body = try JSON.parse(try #require(fake.calls.first).body)
        return (body["items"]?.array?.first ?? body)["spec"]?["shell"]
    }

    @Test(arguments: ["apply -f /jobs/a.yaml", "apply -f /jobs/", "job add -f /jobs/a.yaml"])
    func `are sent verbatim, and are not mistaken for manifests`(line: String) async throws {
        // The byte order mark and the CRLF must survive, and so must the spelling of `1.0`.
        let text = "\u{FEFF}level: 3\r\n"
        let fake = fake(
            "{script: {file: ./run.sh}, files: {a/b: {file: conf/app.yaml}, c: 1.0}}",
            files: ["/jobs/conf/app.yaml": text]
        )
        #expect(await fake.rota(line: line) == .done, "\(fake.errors)")
        let files: Value = ["a/b": .string(text), "c": "1.0"]
        #expect(try sentTask(fake) == ["script": .string(Self.script), "files": files])
        #expect(!fake.errors.contains("Not read"))
    }

    @Test func `do not hide a broken manifest`() async {
        let fake = fake("{script: {file: run.sh}}", files: ["/jobs/b.yaml": "name: b"])
        #expect(await fake.rota("apply", "-f", "/jobs") == .failed)
        #expect(fake.calls.isEmpty && fake.errors.contains("/jobs/b.yaml"))
    }

    @Test(arguments: [
        ("/key", "or below it"), ("../key", "or below it"), ("a/../../key", "or below it"),
        (".git/config", "Hidden"), ("link", "is a symbolic link"),
        ("link/key", "is a symbolic link"),
        ("missing", "No such file"), ("latin", "not UTF-8 text"), ("half", "too large"),
    ])
    func `are refused before anything is sent`(path: String, why: String) async {
        let fake = fake(
            "{command: x, files: {a: {file: '\(path)'}, b: {file: '\(path)'}}}",
            files: [
                "/jobs/.git/config": "x", "/jobs/link": "x", "/jobs/link/key": "x",
                // Attached twice, this just exceeds the limit of 256 KiB for all files together.
                "/jobs/half": String(repeating: "x", count: 131_073),
            ]
        )
        fake.state.withLock {
            $0.links["/jobs/link"] = "/"
            $0.files["/jobs/latin"] = ([0x63, 0xE9], 0o600)  // "cé" in Latin-1.
        }
        #expect(await fake.rota("apply", "-f", "/jobs/a.yaml") == .failed)
        #expect(fake.errors.contains("job/"))
        #expect(fake.calls.isEmpty && fake.errors.contains(why), "\(fake.errors)")
    }

    @Test func `hide no other fault from a check if they cannot be read`() async {
        let files = "{a: {file: ../key}, b: {file: gone.sh}, c: {file: run.sh}}"
        let fake = fake(
            "{script: {file: gone.sh}, files: \(files), nice: 99}",
            files: ["/jobs/b.yaml": "{name: b, spec: {shell: x, after: a}}"]
        )
        #expect(await fake.rota(line: "apply --check -f /jobs") == .failed)
        // `gone.sh` is named twice, but reported once.
        let faults = ["No such file", "cannot attach \"../key\"", "job/a: spec/shell/nice: "]
        let lines = fake.output.split(separator: "\n")
        #expect(lines.count == faults.count, "\(fake.output)")
        #expect(zip(lines, faults).allSatisfy { $0.contains($1) }, "\(fake.output)")
        // Job b comes after a, which counts as defined here although its manifest has faults.
        #expect(!fake.errors.contains("whether the cluster has job/a"))
    }

    @Test func `stop job add if they cannot be read`() async {
        let fake = fake("{script: {file: gone.sh}}")
        #expect(await fake.rota(line: "job add -f /jobs/a.yaml") == .failed)
        #expect(fake.calls.isEmpty)
    }

    @Test func `do not exist for standard input`() async {
        let fake = fake("{script: {file: run.sh}}", files: ["run.sh": Self.script])
        #expect(await fake.rota("apply", "-f", "-") == .failed)
        #expect(fake.calls.isEmpty && fake.errors.contains("relative paths cannot be resolved"))
    }

    @Test(arguments: [
        ("/dev", "stdin", "under /dev"), ("/linked", "63", "under /proc"),
        ("/jobs", "pipe", "relative paths cannot be resolved"),
    ])
    func `do not exist for a pipe or a device`(folder: String, name: String, why: String) async {
        let manifest = "{name: a, spec: {shell: {script: {file: run.sh}}}}"
        let path = "\(folder)/\(name)"
        let fake = fake("x", files: [path: manifest, "\(folder)/run.sh": Self.script])
        fake.state.withLock {
            $0.links["/linked"] = "/proc/7/fd"
            $0.pipes = ["/jobs/pipe"]
        }
        #expect(await fake.rota("apply", "-f", path) == .failed)
        #expect(fake.calls.isEmpty && fake.errors.contains(why), "\(fake.errors)")
    }

    @Test func `are named if they could be broken manifests`() async {
        let fake = fake("{command: x, files: {b: {file: b.yaml}}}", files: ["/jobs/b.yaml": "a: ["])
        // Named with `-f`, b.yaml must be a manifest; found in a folder, it is only an attachment.
        #expect(await fake.rota(line: "apply -f /jobs/a.yaml -f /jobs/b.yaml") == .failed)
        #expect(fake.calls.isEmpty)
        #expect(await fake.rota(line: "apply -f /jobs") == .done, "\(fake.errors)")
        #expect(fake.errors.contains("not read as manifests: /jobs/b.yaml"), "\(fake.errors)")
    }

    @Test func `are not applied as manifests too`() async {
        let fake = fake(
            "{command: x, files: {b: {file: b.yaml}}}",
            files: ["/jobs/b.yaml": "{name: b, spec: {shell: x}}"]
        )
        #expect(await fake.rota(line: "apply -f /jobs") == .failed)
        #expect(fake.calls.isEmpty && fake.errors.contains("/jobs/b.yaml is a manifest, but"))
    }

    @Test func `need no manifest for a script alone`() async throws {
        let fake = fake("x")
        #expect(await fake.rota(line: "job add a --script /jobs/run.sh") == .done)
        #expect(try sentTask(fake) == ["script": .string(Self.script)])
        // `--script` cannot be combined with these options.
        for other in ["--shell x", "--argv /x", "--shell-program /x", "--http http://a/"] {
            #expect(await fake.rota(line: "job add a --script /jobs/run.sh \(other)") == .usage)
        }
    }
}
