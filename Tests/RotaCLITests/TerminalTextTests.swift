// How sentences are fitted to a terminal.

import CronEval
import Testing
import Vocabulary

@testable import RotaCLI

@Suite struct `A sentence on a terminal` {
    @Test(arguments: [
        // The width is 20 columns. Color codes take none, and a Chinese character takes two.
        ("due  one two three four five", "due  one two three\n     four five"),
        ("\u{1B}[1mdue\u{1B}[0m  one two three", "\u{1B}[1mdue\u{1B}[0m  one two three"),
        ("due  一二三 四五六 七八", "due  一二三 四五六\n     七八"),
        // A command begins with `rota`, and ends at a colon and space or at the end of the line.
        ("fix  rota job set a b=c d=e: now", "fix  rota job set a b=c d=e:\n     now"),
        ("it has failed    rota why a", "it has failed\n     rota why a"),
    ])
    func `is wrapped between words, but not inside a command`(line: String, wrapped: String) {
        #expect(line.wrapped(to: 20, indent: 5) == wrapped)
        #expect(line.wrapped(to: nil, indent: 5) == line)
    }

    @Test(arguments: [
        // The present day is 1970-01-01, so only other days keep their date.
        ("at 1970-01-01T04:34:09.349Z", "at 04:34:09Z"),
        ("at 1970-01-02T04:34:09Z", "at 1970-01-02 04:34:09Z"),
        ("--from 1970-01-01T04:34:09.349Z", "--from 1970-01-01T04:34:09.349Z"),
        ("@at 1970-01-01T04:34:09Z", "@at 1970-01-01T04:34:09Z"),
    ])
    func `has short times, except in commands and schedules`(sentence: String, short: String) {
        let times = {
            TimeText(now: .epoch, zone: "UTC", catalog: ZoneCatalog { _ in nil }, form: $0)
        }
        #expect(times(.relative).localized(sentence) == short)
        #expect(times(.iso).localized(sentence) == sentence)
    }

    @Test func `names an exit status once`() {
        // Only what goes beyond "exit 1" is kept; "exit 12" is another status.
        let reasons = ["exit 1", "exit 1: no such command", "exit 1; expected 2", "exit 12"]
        let added = reasons.map { Reason.relaying($0).omitting(exit: "exit 1")?.text }
        #expect(added == [nil, "no such command", "expected 2", "exit 12"])
    }

    @Test func `has milliseconds only in short delays`() {
        let delays = [263_565, 250].map { Duration.milliseconds($0).roundedForDisplay }
        #expect(delays.map(DurationText.format) == ["4m24s", "250ms"])
    }

    @Test func `can be filtered by a column's former name`() throws {
        // `of` is the former name of the column SUBJECT.
        let filter = try RowFilter("of:a", over: [.fixed("SUBJECT")])
        #expect(filter.matches([Cell("a")]) && !filter.matches([Cell("b")]))
    }
}
