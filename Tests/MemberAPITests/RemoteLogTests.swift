// What a member says of a log that it reads from a copy.

import StoreFixtures
import Gossip
import HTTPService
import LockLease
import LogSink
import Synchronization
import Testing
import Vocabulary

@testable import MemberAPI

@Suite struct `A copy of a log` {
    private func page(next: Int64, end: Int64, isComplete: Bool = false) -> LogPage {
        LogPage(
            lines: [(offset: 0, line: LogLine(stream: .out, at: .epoch, text: [0x61]))],
            next: next,
            end: end,
            isComplete: isComplete,
            missing: 0..<0
        )
    }

    private func noted(_ page: LogPage, from offset: Int64) -> LogPage {
        RemoteLog.addingCopyNote(page, from: offset, NodeName("n1"), NodeName("n2"), at: .epoch)
    }

    @Test func `ends with one note that names its holder and its length`() {
        let last = noted(page(next: 2, end: 2), from: 0)
        #expect(last.isComplete && last.next == 2 && last.lines.count == 2)
        let text = last.lines.last.map { String(decoding: $0.line.text, as: UTF8.self) }
        #expect(
            text == "n1, which holds this log, does not respond; n2 has a copy up to byte 2"
        )
        #expect(last.lines.last?.line.stream == .note)
        // A reader that is already at the end gets no second note.
        let again = noted(page(next: 2, end: 2), from: 2)
        #expect(again.isComplete && again.lines.count == 1)
    }

    @Test func `is rejected if a page's next offset moves backwards`() {
        #expect(RemoteLog.isValidPage(page(next: 2, end: 9), from: 0))
        // An offset beyond the end of the log may be answered with the end.
        #expect(RemoteLog.isValidPage(page(next: 2, end: 2), from: 99))
        #expect(!RemoteLog.isValidPage(page(next: 2, end: 9), from: 3))
    }

    @Test func `gets no note if more pages follow or it is complete`() {
        let more = page(next: 2, end: 9)
        #expect(noted(more, from: 0) == more)
        let whole = page(next: 2, end: 2, isComplete: true)
        #expect(noted(whole, from: 0) == whole)
    }

    /// Two nodes have copies of the lengths `ends`; only the longer one may be complete.
    @Test(arguments: [[2, 9], [9, 2]] as [[Int64]], [true, false])
    func `is read where most of it has arrived`(ends: [Int64], isComplete: Bool) async throws {
        #expect(
            try await find(
                among: ends.map { page(next: 2, end: $0, isComplete: isComplete && $0 == 9) }
            ).end == 9
        )
    }

    @Test func `that will never be complete is not looked for everywhere`() async throws {
        #expect(
            // Once a copy is found, only the eight nodes that are likely to have one are asked.
            try await find(among: Array(repeating: page(next: 2, end: 2), count: 10)).requests == 8
        )
    }

    /// Each of `pages` is with a node of its own.
    private func find(among pages: [LogPage]) async throws -> (end: Int64?, requests: Int) {
        let requests = Mutex(0)
        let servers = try pages.map { page in
            try HTTPServer(settings: HTTPServerSettings()) { _ in
                requests.withLock { $0 += 1 }
                return .json(page.value)
            }
        }
        defer { for server in servers { server.stop() } }
        let members = zip(2..., servers).map { number, server in
            let standing = MemberVersion(bootEpoch: 1, incarnation: 0, state: .alive)
            var member = Member(
                name: NodeName("n\(number)"),
                role: .node,
                address: PeerAddress(""),
                version: standing
            )
            member.httpAddress = "127.0.0.1:\(server.port)"
            return member
        }
        let origin = LogProxy(
            store: InMemoryLeaseStore { .epoch },
            members: { members },
            client: MemberClient { "" }
        )
        let run = RunRecord(
            id: RunID("R"),
            key: RunKey(job: UID("a"), scheduledTime: .epoch),
            name: ObjectKey(tenant: "default", kind: .job, name: "a"),
            cause: .schedule,
            fence: FencingToken(1),
            revision: .zero,
            node: NodeName("n1"),
            session: SessionID(1),
            state: .open,
            claimedAt: .epoch
        )
        let copy = await LogLocator(proxy: origin).copy(of: run)
        return (copy?.page.end, requests.withLock { $0 })
    }
}
