import CommandTable
import TestSupport
import Testing

@Suite struct `A file of settings` {
    private let options: [Option] = [
        .text("store", "URL", "The store"), .text("store-file", "FILE", "A file with it"),
        .number("slots", "N", "Runs at once (64)", in: 1...100),
        .repeated("tag", "KEY=VALUE", "A tag"),
    ]

    private var table: CommandTable {
        CommandTable(
            program: "t",
            version: "1",
            summary: "Tries",
            commands: [
                // The details contain characters that are special in a manual page's source (roff).
                Command("", "Runs", details: ".so 'x' \\n ~", options: options),
                Command("join", "Joins"),
            ]
        )
    }

    private func read(_ text: String) throws(SettingsError) -> SettingsFile {
        try SettingsFile(text, path: "t.conf", options: options)
    }

    @Test(arguments: [
        ("store=a", "a"), ("\tstore =  a b \r\n", "a b"), ("store = a # why", "a"),
        ("store = p#w?x=1", "p#w?x=1"), ("store = \"a # b\" # why", "a # b"), ("store = 'a'", "a"),
    ])
    func `is read as people write it`(line: String, value: String) throws {
        #expect(try read("# note\n\n" + line).settings.map(\.value) == [value])
    }

    @Test func `names every wrong line, and shows no password`() throws {
        // The faults: an unknown name, a bad number, a repeated setting, a URL without `store =`,
        // a missing value, and an unclosed quote.
        let text =
            "slot = 4\nslots = many\n\nslots = 3\nstore postgres://a:secret@b?c=d\ntag = # "
            + "x\nstore = \"a\n"
        let error = try #require(throws: SettingsError.self) { try read(text) }
        try expectGolden("\(error)\n", named: "settings-faults.txt")
        #expect(!"\(error)".contains("secret"))
    }

    @Test func `is overridden by flags, and is blamed only for what it has set`() throws {
        var file = try read("store-file = f\nslots = 3\ntag = a=1\ntag = b\n")
        guard case .run(let given) = try table.parse(["--store", "s", "--slots", "5"]) else {
            throw CancellationError()
        }
        let all = given.completed(by: &file)
        // The flag `--store` also overrides the file's `store-file`.
        #expect(all.text("store") == "s" && all.text("store-file") == nil)
        #expect(all.number("slots") == 5 && all.texts("tag") == ["a=1", "b"])
        // An error about a tag points to its line. `slots` came from a flag, so it has no line.
        #expect(file.location(of: "--tag is \"b\". Write KEY=VALUE") == "t.conf:4")
        #expect(file.location(of: "--slots is too much") == nil)
    }

    @Test func `is changed in place, and reads back`() throws {
        let blank = SettingsFile.blank(of: "t", options: options)
        #expect(try read(blank).settings.isEmpty)
        let text = SettingsFile.setting(
            "store",
            to: "a #b",
            in: SettingsFile.setting("store", to: "x", in: blank)
        )
        #expect(text == blank.replacing("#store = URL", with: "store = \"a #b\""))
        #expect(try read(text).settings.map(\.value) == ["a #b"])
    }

    @Test func `has its options in the manual page, as text`() throws {
        try expectGolden(table.manualPage(section: 8), named: "manual.txt")
    }
}
