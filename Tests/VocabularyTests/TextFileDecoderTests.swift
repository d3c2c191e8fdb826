import Testing
import Vocabulary

@Suite struct SavedTextTests {
    private let clean = "user backup\n\n# Müller\nprogram /usr/bin/rsync\n"

    private func utf16(_ text: String, isBigEndian: Bool) -> [UInt8] {
        ("\u{FEFF}" + text).utf16.flatMap { unit in
            let bytes = [UInt8(unit >> 8), UInt8(unit & 0xFF)]
            return isBigEndian ? bytes : bytes.reversed()
        }
    }

    @Test func `a file says the same however it was saved`() throws {
        let windows = clean.split(separator: "\n", omittingEmptySubsequences: false)
            .joined(separator: "\r\n")
        for (saved, how) in [
            (Array(clean.utf8), "as it is"),
            (Array(windows.utf8), "CR LF"),
            ([0xEF, 0xBB, 0xBF] + Array(clean.utf8), "with a mark"),
            ([0xEF, 0xBB, 0xBF] + Array(windows.utf8), "with a mark and CR LF"),
            (Array(clean.replacing("\n", with: "\r").utf8), "CR"),
            (utf16(clean, isBigEndian: false), "UTF-16LE"),
            (utf16(windows, isBigEndian: true), "UTF-16BE with CR LF"),
        ] {
            #expect(try TextFileDecoder.read(saved) == clean, "\(how)")
        }
        #expect(try TextFileDecoder.read([]) == "")
    }

    @Test func `a file that is not text is refused with its line and what to do`() {
        for (bytes, expected) in [
            (Array("a\r\nb\r\nM".utf8) + [0xFC] + Array("ller\n".utf8), .notUTF8(line: 3)),
            (Array("a\nb\u{0}".utf8), .hasNUL(line: 2)),
            (Array("a\u{0}b\u{0}".utf8), .hasNUL(line: 1)),
            ([0xFF, 0xFE, 0x61], .invalidUTF16),  // An odd number of bytes.
            ([0xFF, 0xFE, 0, 0, 0x61, 0, 0, 0], .invalidUTF16),  // This is UTF-32.
            ([0xFE, 0xFF, 0xD8, 0x00], .invalidUTF16),  // Half of a surrogate pair.
        ] as [([UInt8], TextFileError)] {
            #expect(throws: expected) { try TextFileDecoder.read(bytes) }
        }
        #expect("\(TextFileError.notUTF8(line: 3))".contains("line 3 is not UTF-8"))
    }

    @Test func `lines are counted as editors count them`() throws {
        #expect(try TextFileDecoder.lines(of: Array("a\r\n\r\nb".utf8)) == ["a", "", "b"])
        #expect(TextFileDecoder.lines(in: "a\r\nb\n") == ["a", "b"])
        #expect(TextFileDecoder.lines(in: "") == [""])
    }

    @Test func `a file of one word may have comments around it, and no second word`() throws {
        let url = "sqlite:///srv/my data/store.db"
        let saved = "# the store\r\n\r\n  \(url) \r\n"
        #expect(try TextFileDecoder.oneLine(Array(saved.utf8)) == url)
        #expect(try TextFileDecoder.oneLine(Array("\n".utf8)) == "")
        #expect(throws: TextFileError.extraLine(3)) {
            try TextFileDecoder.oneLine(Array("one\n# more\ntwo\n".utf8))
        }
    }

    @Test func `invisible characters are shown in quotes`() {
        // The byte order mark (FEFF), the no-break space (00A0) and the tab (0009) are spelled out.
        #expect("\u{FEFF}0 4\u{A0}* x\ty".escapingInvisibles == "U+FEFF0 4U+00A0* xU+0009y")
        #expect("Müller, 王".escapingInvisibles == "Müller, 王")
    }

    @Test func `a corrupt line does not affect the others`() throws {
        let bytes = Array("a\r\nM".utf8) + [0xFC] + Array("\n\nb\u{0}\nc".utf8)
        let lines = try TextFileDecoder.eachLine(of: bytes)
        #expect(lines.map(\.text) == ["a", "M\u{FFFD}", "", "b\u{0}", "c"])
        #expect(lines.map(\.decodingError) == [nil, .notUTF8(line: 2), nil, .hasNUL(line: 4), nil])
        #expect(lines.map(\.number) == [1, 2, 3, 4, 5])
    }
}
