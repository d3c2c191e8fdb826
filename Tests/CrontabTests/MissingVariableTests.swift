import Crontab
import Testing

@Suite struct `A crontab's command that names a variable` {
    private func last(_ bytes: [UInt8]) throws -> CrontabFile.Content? {
        try CrontabFile(reading: bytes, layout: .user).lines.last?.content
    }

    private func environment(_ text: String) throws -> [String: String]? {
        guard case .entry(let entry)? = try last(Array(text.utf8)) else { return nil }
        return entry.settings.environment
    }

    @Test func `is refused if the variable's assignment was refused`() throws {
        let command = Array("\n@daily rm -r \"${DIR}/\"\n".utf8)
        let refusal = CrontabFile.Content.refused(
            "it uses DIR, whose assignment above was refused; fix that line"
        )
        // An assignment is refused if it is not UTF-8 or too long, even after a valid one.
        let inLatin1 = Array("DIR=/srv/caf".utf8) + [0xE9]
        let tooLong = Array(("DIR=/tmp\nDIR=" + String(repeating: "x", count: 1 << 18)).utf8)
        #expect(try last(inLatin1 + command) == refusal)
        #expect(try last(tooLong + command) == refusal)
        #expect(try last(inLatin1 + "\nDIR=/tmp".utf8 + command) != refusal)
        // The variable `ROTA_X` is not passed on, but a command that does not use it is accepted.
        #expect(try environment("ROTA_X=1\n@daily /opt/other") == [:])
    }

    @Test func `gets it, also if it is one of cron's own settings`() throws {
        let head = "MAILTO=ops@example.org\nCRON_TZ=UTC\nA=1\n@daily mail $MAILTO\n"
        #expect(try environment(head) == ["A": "1", "MAILTO": "ops@example.org"])
        #expect(try environment(head + "@daily /opt/other") == ["A": "1"])
    }
}
