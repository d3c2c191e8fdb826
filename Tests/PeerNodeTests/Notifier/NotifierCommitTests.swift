import StoreFixtures
import LockLease
import Messages
import Platform
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import Notifier
@testable import Operations

/// A store with a size limit for commits, which fails on demand.
private final class SizeLimitedStore: Sendable {
    let store = InMemoryLeaseStore { .epoch }
    /// The keys that each commit has put, but for the record.
    let commits = Mutex<[[String]]>([])
    /// Thrown one after the other; an unknown outcome is that of a commit which was made.
    let failures = Mutex<[StoreError]>([])
    private let limit: Int

    /// The default limit is 1.5 MiB.
    init(bytes: Int = 3 << 19) { limit = bytes }

    func committer() async throws -> Committer {
        Committer(after: try await store.ledger(MessageKeys.notifier))
    }

    /// Commits until all is stored, or another is the notifier.
    @discardableResult
    func commit(_ committer: inout Committer) async throws -> Committer.Progress {
        while true {
            var result = CommitResult.done
            do throws(StoreError) {
                try await post(committer.writes(commitID: RequestID.random.text))
            } catch {
                result = .failed(error)
                if case .ledgerChanged = error {
                    result = .changed(to: try await store.ledger(MessageKeys.notifier))
                }
            }
            let progress = committer.handle(result, at: SystemClock.wall)
            if progress == .done || progress == .deposed { return progress }
        }
    }

    func record() async throws -> NotifierRecord {
        NotifierRecord(try await store.ledger(MessageKeys.notifier))
    }

    private func post(_ writes: [LedgerWrite]) async throws(StoreError) {
        guard LedgerChange(tenant: "", writes: writes).size <= limit else {
            throw .tooLarge("narrow")
        }
        let failure = failures.withLock { $0.isEmpty ? nil : $0.removeFirst() }
        if let failure, failure != .unknown("lost") { throw failure }
        try await store.post(writes)
        var keys: [String] = []
        for case .put(let key, _) in writes where key != MessageKeys.notifier { keys.append(key) }
        commits.withLock { [keys] in $0.append(keys) }
        if let failure { throw failure }
    }
}

private func change(_ key: String, bytes: Int, of tenant: String = "shop") -> LedgerChange {
    LedgerChange(tenant: tenant, writes: [.put(key, Array(repeating: 0, count: bytes))])
}

private func message(_ number: Int, of tenant: String, bytes: Int = 1) -> Message {
    Message(
        key: ["\(number)"],
        tenant: tenant,
        to: MessageAddress(channel: "ops", recipient: ""),
        MessageDocument(text: String(repeating: "x", count: bytes)),
        at: .epoch
    )
}

@Suite struct `The notifier's commits` {
    @Test func `stay within the byte and write limits, and never split related changes`()
        async throws
    {
        let limited = SizeLimitedStore()
        var committer = try await limited.committer()
        committer.pending.add(each: (0..<1_100).map { change("small\($0)", bytes: 1) })
        for name in ["a", "b"] {
            committer.pending.add(together: (0..<3).map { change("\(name)\($0)", bytes: 100_000) })
        }
        try await limited.commit(&committer)
        // A commit takes 1,000 writes. The second has the other 100 small ones and the group a,
        // which leaves too few bytes for the group b.
        #expect(limited.commits.withLock { $0.map(\.count) } == [1_000, 103, 3])
    }

    @Test func `shrink for a store with a lower limit, and lose nothing`() async throws {
        let limited = SizeLimitedStore(bytes: 50_000)
        var committer = try await limited.committer()
        let keys = (0..<100).map { "k\($0)" }
        committer.pending.add(together: keys.map { change($0, bytes: 4_000) })
        try await limited.commit(&committer)
        #expect(limited.commits.withLock { Array($0.joined()) } == keys)
    }

    @Test func `set aside an oversized change, report it, and continue`() async throws {
        let limited = SizeLimitedStore()
        var committer = try await limited.committer()
        var long = change("whole", bytes: 2 << 20)
        long.substitute = [.put("abridged", [1])]
        let incident = change("incident", bytes: 2 << 20, of: "mill")
        committer.pending.add(each: [long, incident, change("next", bytes: 1, of: "bank")])
        try await limited.commit(&committer)
        #expect(limited.commits.withLock { Array($0.joined()) } == ["abridged", "next"])
        let troubles = try await limited.record().incidents(
            since: SystemClock.wall,
            at: SystemClock.wall
        )
        // Both oversized changes are reported, including the one that had a substitute.
        #expect(troubles.map(\.tenant) == ["mill", "shop"])
    }

    @Test func `advance the event position only with the last of their changes`() async throws {
        let limited = SizeLimitedStore()
        var committer = try await limited.committer()
        var place = committer.record.checkpoint
        place.position = EventPosition(epoch: 1, commit: 7)
        committer.move(to: place, with: (0..<3).map { change("k\($0)", bytes: 200_000) })
        // Only two of the three changes fit in the first commit.
        let first = committer.pending.next(within: committer.limit)
        #expect(first.map(\.checkpoint) == [nil, nil] && committer.record.checkpoint != place)
        try await limited.commit(&committer)
        #expect(try await limited.record().checkpoint == place)
    }

    @Test func `survive a full store and a lost response, and are applied once`() async throws {
        let limited = SizeLimitedStore()
        limited.failures.withLock { $0 = [.full("no room"), .unknown("lost")] }
        var committer = try await limited.committer()
        committer.pending.add(each: [change("k", bytes: 1)])
        try await limited.commit(&committer)
        #expect(limited.commits.withLock { $0 } == [["k"]])
    }

    @Test func `stop once another notifier has taken over`() async throws {
        let limited = SizeLimitedStore()
        var former = try await limited.committer()
        var next = try await limited.committer()
        try await limited.commit(&next)
        former.pending.add(each: [change("k", bytes: 1)])
        #expect(try await limited.commit(&former) == .deposed)
        #expect(try await limited.store.ledger("k") == nil)
    }

    @Test func `include the rate state of slow channels, however many are fast`() async throws {
        let limited = SizeLimitedStore()
        var committer = try await limited.committer()
        let starts = Value.array(Array(repeating: .integer(1_800_000_000_000), count: 300))
        for number in 0..<500 { committer.record.sendRates["fast\(number)"] = ["starts": starts] }
        // The slow channels need more room than the fast ones would leave over.
        let slow = (0..<100).map { "slow\($0)" }
        for name in slow { committer.record.sendRates[name] = ["starts": [1]] }
        // The whole record exceeds the limit of the store, so only the smallest states are kept.
        let whole = committer.record.bytes(nonce: "").count
        try #require(whole > 3 << 19)
        try await limited.commit(&committer)
        let paces = try await limited.record().sendRates
        #expect(slow.allSatisfy { paces[$0] == ["starts": [1]] })
    }
}

@Suite struct `The notifier's intake` {
    private let store = InMemoryLeaseStore { .epoch }

    @Test func `gives each tenant its share of bytes`() async throws {
        let long = (0..<8).map { message($0, of: "shop", bytes: 300_000) }
        let short = message(0, of: "bank")
        for messages in [long, [short]] {
            try await MessageLog(store).post(messages, keep: .seconds(60))
        }
        var inbox = Inbox()
        let ids = try await inbox.next(in: store).map(\.id)
        // Four long messages use up the shop's share of 1 MiB.
        #expect(ids.count == 5 && ids.contains(short.id))
    }

    @Test func `gives each tenant its share of withdrawals`() async throws {
        try await MessageLog(store).withdraw((0..<300).map { "a\($0)" }, of: "shop")
        try await MessageLog(store).withdraw(["b"], of: "bank")
        var inbox = Inbox()
        let items = try await inbox.next(in: store)
        #expect(items.count == Inbox.messageShare + 1)
        #expect(items.last == Inbox.Item(id: "b", isPosted: false, isWithdrawn: true))
    }

    @Test func `reaches a message behind any backlog, and its withdrawal with it`() async throws {
        let note = Array(#"{"tenant":"shop"}"#.utf8)
        try await store.post((0..<1_999).map { .put(Inbox.key(posting: "a\($0)"), note) })
        // These entries name no tenant, as in release 0.2.0. A page has 1,000 entries, so the
        // second page ends between the two.
        try await store.post([.put(Inbox.key(posting: "b"), [1])])
        try await store.post([.put(Inbox.key(withdrawing: "b"), [1])])
        var inbox = Inbox()
        #expect(try await inbox.next(in: store).count == Inbox.messageShare)
        let last = try await inbox.next(in: store).last
        #expect(last == Inbox.Item(id: "b", isPosted: true, isWithdrawn: true))
    }

    @Test func `leaves room in memory for other tenants, and frees what is sent`() {
        // The limit is in bytes for each tenant; the shop's eight messages reach it.
        var backlog = Backlog(limit: 8_000)
        let long = (0..<8).map { message($0, of: "shop", bytes: 1_000) }
        for each in long { backlog.add(each) }
        #expect(!backlog.hasCapacity(for: message(9, of: "shop")))
        #expect(backlog.hasCapacity(for: message(9, of: "bank")))
        for each in long.dropFirst(3) { backlog.remove(each) }
        #expect(backlog.hasCapacity(for: message(9, of: "shop")))
    }
}
