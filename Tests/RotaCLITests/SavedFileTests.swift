import Documents
import RotaCLI
import Synchronization
import Testing
import Vocabulary

/// Files as other systems save them, wherever the command line reads one.
@Suite struct SavedFileTests {
    private static let manifest = """
        kind: job
        name: a
        spec:
          shell: {command: "true", environment: {VERSION: 2.0}}

        """
    private let applied = Canned.routes([
        "POST /v1/apply": Canned.json(#"{"results":[]}"#)
    ])

    private func utf16(_ text: String) -> [UInt8] {
        "\u{FEFF}\(text)".utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
    }

    @Test func `a manifest says the same however it was saved`() async {
        let windows = Self.manifest.replacing("\n", with: "\r\n")
        let saved = [
            Array(Self.manifest.utf8), Array(windows.utf8), Array("\u{FEFF}\(windows)".utf8),
            utf16(windows),
        ]
        for bytes in saved {
            let fake = FakeSystem(answer: applied)
            fake.state.withLock { $0.input = bytes }
            #expect(await fake.rota("apply", "-f", "-", "--plan") == .done, "\(fake.errors)")
            let sent = fake.calls.first.map { String(decoding: $0.body, as: UTF8.self) } ?? ""
            #expect(sent.contains(#""VERSION":"2.0""#), "\(sent)")
        }
    }

    @Test func `invisible indentation characters are reported`() async {
        let text = "kind: job\nname: a\nspec:\n\u{A0}\u{A0}shell: x\n"
        let fake = FakeSystem(input: text, answer: applied)
        #expect(await fake.rota("apply", "-f", "-") == .failed)
        #expect(fake.errors.contains("U+00A0U+00A0shell"), "\(fake.errors)")
    }

    @Test func `a token is read however its file was saved`() async {
        for text in ["rota_x\r\n", "\u{FEFF}rota_x\r\n", "# of kim\r\n\r\nrota_x"] {
            let fake = FakeSystem(files: ["/t": text], answer: Canned.routes([:]))
            await fake.rota("job", "list", "--token-file", "/t")
            let sent = fake.calls.first?.headers.first { $0.name == "Authorization" }
            #expect(sent?.value == "Bearer rota_x")
        }
        let fake = FakeSystem(files: ["/t": "rota_x\nrota_y\n"])
        #expect(await fake.rota("job", "list", "--token-file", "/t") == .failed)
        #expect(fake.errors.contains("Line 2") && !fake.errors.contains("rota_y"))
    }

    @Test func `files in a folder are read by extension in any case, and others are reported`()
        async
    {
        func job(_ name: String) -> String { "{kind: job, name: \(name), spec: {shell: x}}" }
        let fake = FakeSystem(
            files: [
                "/jobs/1.yaml": job("a"), "/jobs/2.YAML": job("b"), "/jobs/3.Yml": job("c"),
                "/jobs/4.JSON": #"{"kind":"job","name":"d","spec":{}}"#,
                "/jobs/5.yml.txt": job("e"), "/jobs/old/6.yaml~": job("f"), "/jobs/notes.md": "",
                "/jobs/.git": "",
            ],
            answer: applied
        )
        #expect(await fake.rota("apply", "-f", "/jobs", "--prune", "--yes") == .done)
        let body = fake.calls.first.flatMap { try? JSON.parse($0.body) }
        #expect(body?["items"]?.array?.compactMap { $0["name"]?.string } == ["a", "b", "c", "d"])
        #expect(
            fake.errors == """
                Not read for lack of a manifest extension, so --prune will delete the jobs they \
                define: /jobs/5.yml.txt, /jobs/old/6.yaml~
                Not read, because the names do not end in .yaml, .yml or .json: /jobs/notes.md

                """
        )
    }

    @Test func `a schedule query may have a byte order mark, but no unknown field`()
        async
    {
        let fake = FakeSystem(
            input: """
                \u{FEFF}{"expr":"0 2 * * *","after":"2026-11-21T00:00:00Z"}\r
                {"expr":"0 2 * * *","zone":"Asia/Seoul"}
                {"expr":"0 2 * * *","count":3}

                {"expr":"@at 2030-01-01T00:00:00Z","id":7}
                """
        )
        await fake.rota("job", "next", "--batch", "-")
        let answers = fake.output.split(separator: "\n")
        #expect(answers.count == 5)
        #expect(answers[0] == #"{"next":["2026-11-21T02:00:00Z"]}"#)
        #expect(answers[1].contains("there is no field zone: did you mean tz?"))
        #expect(answers[2].contains("there is no field count: did you mean n?"))
        #expect(answers[3].contains("the line is blank"))
        // A field that resembles no known one, such as `id`, is ignored and only mentioned.
        #expect(answers[4] == #"{"next":["2030-01-01T00:00:00Z"]}"#)
        #expect(fake.errors.contains(#""id""#))
    }

    @Test func `all errors of a manifest are reported or counted, with their job`() async {
        func told(_ count: Int) async -> String {
            let errors = (0..<count).map { number -> Value in
                ["pointer": .string("#/items/1/spec/f\(number)"), "detail": "wrong"]
            }
            let problem: Value = ["title": "Invalid field", "errors": .array(errors)]
            let answer = Canned.json(
                String(decoding: JSON.bytes(problem), as: UTF8.self),
                status: 422
            )
            let fake = FakeSystem(
                input: "[{kind: job, name: a, spec: {}}, {kind: job, name: b, spec: {}}]",
                answer: { _ throws(APITransportError) in answer }
            )
            await fake.rota("apply", "-f", "-")
            return fake.errors
        }
        let four = await told(4)
        #expect((0..<4).allSatisfy { four.contains("job/b: spec/f\($0): wrong") }, "\(four)")
        // Five errors are shown, and the rest are counted.
        #expect(await told(9).contains("spec/f4: wrong; and 4 more)"))
    }
}
