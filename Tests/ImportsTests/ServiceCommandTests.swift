import Foundation
import TestSupport
import Testing
import Vocabulary

@testable import Imports

/// Runs what an import has written; `make test-systemd` holds the same forms against systemd.
@Suite struct `The command of an imported service` {
    /// Imports the service `lines`, runs it, and returns its output and any failing exit code.
    ///
    /// In `lines`, SHOW prints each of its arguments in brackets, and FILE is the path of a file
    /// that contains `variables`.
    private func run(_ lines: String, variables: String = "") async throws -> String {
        let folder = NSTemporaryDirectory() + "rota " + UUID().uuidString
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: folder) }
        let service = lines.replacing("SHOW", with: "printf [%%s]").replacing(
            "FILE",
            with: folder + "/env"
        )
        let job = try ImportKind.systemd.job(in: "[Timer]\nOnCalendar=daily\n[Service]\n" + service)
        try #require(job.refusal == nil)
        let task = try #require(job.spec["shell"])
        for (name, text) in task.pairs("files") + [("env", variables)] {
            try text.write(toFile: "\(folder)/\(name)", atomically: false, encoding: .utf8)
        }
        var environment = ["ROTA_FILES": folder, "PATH": "/usr/bin:/bin"]
        for (name, value) in task.pairs("environment") { environment[name] = value }
        let end = try await TestChild.run(
            ["/bin/sh", "-c", task.text("command")],
            environment: environment
        )
        return end.out + (end.code == 0 ? "" : " exit \(end.code)")
    }

    @Test(arguments: [
        // Each row has the value of `ExecStart`, perhaps with further lines, and the output.
        // A lone `;` separates commands, and `$$` is a dollar sign. Shell syntax has no effect.
        (#"SHOW c\x20d ; SHOW second \; ';'"#, "[c d][second][;][;]"),
        (
            #"SHOW a;b `id` * $$A ~ "" 'x\ty' \101\u00e4\s \d"#,
            "[a;b][`id`][*][$A][~][][x\ty][Aä ][\\d]"
        ),
        // A is `'a b' *`. `${A}` is one argument, while `$A` as a whole word is split.
        ("SHOW ${A} x$A ${NONE}", "['a b' *][x$A][]"),
        ("SHOW $A $NONE $A/x <${A}$${A}> ${A:-x}", "[a b][*][<'a b' *${A}>][${A:-x}]"),
        // The prefix `:` disables expansion, `@` sets argv[0], and `-` ignores a failure.
        (":SHOW $A ${A} $$", "[$A][${A}][$$]"), ("SHOW a\\\n# note\n  b 5%", "[a][b][5%]"),
        (#"echo -n a\\nb"#, #"a\nb"#), ("@/bin/sh named -c 'printf $0'", "named"),
        ("-false ; SHOW a ; false ; SHOW b", "[a] exit 1"),
        ("sh -c 'exit 3' ; SHOW a ; sh -c 'exit 4'\nSuccessExitStatus=3", "[a] exit 4"),
        // An unmet condition exits with the skip code 199, but 255 remains a failure.
        ("SHOW a\nExecCondition=false", " exit 199"),
        ("SHOW a\nExecCondition=sh -c 'exit 255'", " exit 255"),
        ("SHOW b\nExecStop=SHOW d\nExecStartPost=SHOW c\nExecStartPre=SHOW a", "[a][b][c][d]"),
        ("pwd\nWorkingDirectory=-/usr", "/usr\n"),
    ])
    func `gives its programs what systemd would`(command: String, printed: String) async throws {
        #expect(try await run("Environment=\"A='a b' *\"\nExecStart=" + command) == printed)
    }

    @Test(arguments: [
        // Each row has the file's text and the resulting A; `unit` means that the file set nothing.
        ("A=--keep 7", "--keep 7"), ("A=ab$cd `id` $(id)", "ab$cd `id` $(id)"),
        ("  A = x  \r\n", "x"),
        (#"A="a \"b\" \$ \n""#, #"a "b" $ \n"#), ("A='a\\\nb' \"c\"", "a\\\nbc"),
        ("A=a\\\nb\\ ", "ab "),
        ("A=it's # all", "it's # all"), ("#A=1\n;A=2\nexport A=3\nA\n", "unit"), ("A=1\nA=", ""),
        ("A=007", "007"),
        ("A=数据", "数据"),
    ])
    func `reads a file of variables, and runs nothing of it`(
        text: String,
        value: String
    ) async throws {
        let lines = "Environment=A=unit\nEnvironmentFile=FILE\nExecStart=SHOW ${A} ; printenv A"
        #expect(try await run(lines, variables: text) == "[\(value)]\(value)\n")
    }

    @Test(arguments: [
        // A leading `-` makes the file optional, and `*` is a wildcard.
        ("FILE.no", " exit 255"), ("-FILE.no", "[]"), ("FILE*", "[1]"), ("-FILE.*", "[]"),
    ])
    func `needs its file, unless that is optional`(file: String, printed: String) async throws {
        #expect(
            try await run("EnvironmentFile=\(file)\nExecStart=SHOW ${A}", variables: "A=1")
                == printed
        )
    }
}
