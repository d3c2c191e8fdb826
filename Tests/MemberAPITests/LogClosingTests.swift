import LogFixtures
import LogSink
import Testing
import Vocabulary

@testable import MemberAPI

@Suite struct `The log of a lost run` {
    /// Why a log with these `lines` leaves the run's end in doubt; `nil` if it proves the end.
    private func unconfirmedEnd(
        _ lines: [(LogStream, String)],
        isClosed: Bool = true,
        keep: Retention = Retention()
    ) async throws -> UnconfirmedEnd? {
        let sink = InMemoryLogSink()
        let run = RunID("01RUN0000000000000000000A")
        try await sink.open(run, job: UID("u"), keep: keep)
        for (stream, text) in lines {
            let line = LogLine(stream: stream, at: .epoch, text: Array(text.utf8))
            _ = try await sink.append([line], to: run)
        }
        if isClosed { try await sink.close(run) }
        return await LogClosing.unconfirmedEnd { try? await sink.read(run, from: $0, limit: $1) }
    }

    @Test func `proves the end once it is closed, whatever the task has printed`() async throws {
        #expect(try await unconfirmedEnd([]) == nil)
        #expect(try await unconfirmedEnd([(.out, Reasons.endings.survivedKill().text)]) == nil)
        #expect(try await unconfirmedEnd([(.out, "up")], isClosed: false) == .nodeSilent)
        #expect(await LogClosing.unconfirmedEnd { _, _ in nil } == .nodeSilent)
    }

    @Test(arguments: [UnconfirmedEnd.survivedKill, .handlerSilent, .serverSilent])
    func `proves nothing if its runner has noted a doubt`(noted: UnconfirmedEnd) async throws {
        let note = try #require(noted.note?.text)
        // Only the last 4,096 bytes of a log are searched for the note.
        let long = String(repeating: "x", count: 9_000)
        #expect(try await unconfirmedEnd([(.out, long), (.note, note), (.err, "rest")]) == noted)
    }

    @Test func `proves nothing if its limit has dropped its end`() async throws {
        var keep = Retention()
        keep.logBytes = 0
        #expect(
            try await unconfirmedEnd([(.note, Reasons.endings.survivedKill().text)], keep: keep)
                == .nodeSilent
        )
    }
}
