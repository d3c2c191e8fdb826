import Crontab
import Testing

@Suite struct `A percent sign in a crontab` {
    private func entry(_ command: String) throws -> CrontabEntry? {
        let file = try CrontabFile(reading: Array("@daily \(command)".utf8), layout: .user)
        guard case .entry(let entry) = file.lines.first?.content else { return nil }
        return entry
    }

    @Test func `ends the command also with an accent on it, as under cron`() throws {
        // U+0301 combines with the character before it, and U+0600 with the one after it. Swift
        // sees one `Character` in each case, whereas cron reads bytes.
        #expect(try entry("cat%\u{301}x")?.command == "cat")
        #expect(try entry("cat%\u{301}x")?.input == "\u{301}x\n")
        #expect(try entry("echo \\%\u{301}")?.command == "echo %\u{301}")
        #expect(try entry("echo \u{600}\\%")?.command == "echo \u{600}%")
        #expect(try entry("echo \u{600}%x")?.input == "x\n")
    }
}
