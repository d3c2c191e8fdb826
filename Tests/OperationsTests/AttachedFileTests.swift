// Edits of jobs that bring a script or files.

import Fields
import Manifests
import Synchronization
import Testing
import Vocabulary

@testable import Operations

@Suite struct `A job with attached files` {
    private static let script: Value = "#!/bin/sh\n"
    private let shop: ServiceFixture

    init() throws { shop = try ServiceFixture() }

    /// The errors of a job with the shell `task`, as `POINTER: DETAIL` lines; empty if it is valid.
    private func faults(_ task: Value, besides others: Value = [:]) async -> String {
        do {
            _ = try JobSpec(
                checking: others.with(["shell": task]),
                zones: shop.operations.editor.zones
            )
            return ""
        } catch {
            return error.errors.map { "\($0.pointer): \($0.detail)" }.joined(separator: "\n")
        }
    }

    private func taskWithFiles(_ names: [String]) -> Value {
        let files = Dictionary(uniqueKeysWithValues: names.map { ($0, Value.string("")) })
        return ["command": "true", "files": .object(files)]
    }

    @Test(arguments: [
        ("echo hi", "begin it with a line such as #!/bin/sh"), ("", "#!/bin/sh"),
        ("\n#!/bin/sh", "begin it with"), ("\u{FEFF}#!/bin/sh\n", "byte order mark"),
        ("#!/bin/sh\r\necho\r\n", "CR LF"), ("#!python3\n", "starts with /"),
        ("#! \n/bin/sh", "starts with /"), ("#!/bin/sh\n\0", "NUL"),
    ])
    func `is told what to do about a script that cannot start`(text: String, advice: String) async {
        let found = await faults(["script": .string(text)])
        #expect(found.hasPrefix("#/shell/script: ") && found.contains(advice), "\(found)")
    }

    @Test(arguments: [
        // `rota-script` is the script's own name. A name may have 8 components and 255 bytes.
        "", "/etc/passwd", "..", "../x", "a/../../x", "../\u{301}x", ".", "./a", "a//b", "a/",
        "a\0b", "a\nb", "a\u{7F}", "rota-script", "rota-script/a", "1/2/3/4/5/6/7/8/9",
        String(repeating: "é", count: 128),
    ])
    func `is refused if a file name is unsafe, reserved or too long`(name: String) async {
        #expect(await faults(taskWithFiles([name])).hasPrefix("#/shell/files/"))
    }

    @Test func `may have folders, but no file in the place of one`() async {
        #expect(await faults(taskWithFiles(["a/b", "a/c", "ab", "..a", "1/2/3/4/5/6/7/8"])) == "")
        #expect(
            await faults(taskWithFiles(["a", "a.txt", "a/b/c"]))
                == #"#/shell/files/a: this file's name is also a folder in the path of "#
                + #"another file, "a/b/c"; "#
                + "rename one of the two"
        )
    }

    @Test func `is bounded as a whole, names counted`() async {
        func task(_ bytes: Int) -> Value {
            let text = String(repeating: "x", count: bytes)
            return ["script": Self.script, "files": ["name": .string(text)]]
        }
        // The limit is 256 KiB, of which the script takes 10 bytes and the file's name 4.
        #expect(await faults(task(262_144 - 10 - 4)) == "")
        #expect(await faults(task(262_144 - 10 - 3)).contains("total 262145 bytes"))
        #expect(await faults(taskWithFiles((1...100).map(String.init))) == "")
        #expect(await faults(taskWithFiles((0...100).map(String.init))).contains("at most 100"))
    }

    @Test func `has a script in place of a command and its shell`() async {
        #expect(await faults(["script": Self.script, "command": "x"]).contains("one of the two"))
        #expect(await faults(["script": Self.script, "shell": "/bin/bash"]).contains("#! line"))
        #expect(await faults(["files": ["a": "b"]]).contains("this is missing"))
    }

    @Test func `is sent to the command line with a file's name in the place of its text`() async {
        // Only `rota apply` replaces such a reference with the text of the file.
        let named: Value = ["file": "deploy.sh"]
        let found = await faults(["script": named, "files": ["a": named]])
        #expect(found.contains("#/shell/script: only rota apply"))
        #expect(found.contains("#/shell/files/a: only rota apply"))
    }

    @Test func `gets no parameter into its script`() async {
        let day: Value = ["parameters": ["day": ["default": "1"]]]
        let text: Value = "#!/bin/sh\necho {{parameters.day}}"
        let found = await faults(["script": text], besides: day)
        #expect(
            found.contains("#/shell/script: a result or parameter cannot be inserted into a script")
        )
        // The same text is allowed in an attached file.
        #expect(await faults(["script": Self.script, "files": ["a.j2": text]], besides: day) == "")
    }

    @Test func `waits for the last member of release 0.2.0`() async throws {
        try await shop.makeJob("earlier", ["shell": ["script": Self.script]])
        shop.fleet.outdated.withLock { $0 = [NodeName("n2")] }
        for task in [["script": Self.script], taskWithFiles(["a"])] {
            let problem = await #expect(throws: Problem.self) {
                try await shop.makeJob("new", ["shell": task])
            }
            #expect(problem?.hint == "Update n2 first")
        }
        // A job that already had a script can still be paused.
        _ = try await shop.operations.pauses.pause("earlier", as: .editor)
    }
}
