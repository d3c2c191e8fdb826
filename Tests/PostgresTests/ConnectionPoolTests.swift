// Which caller gets a connection, and what happens to idle ones.

import TestSupport
import Testing

@testable import Postgres

@Suite struct `A pool of connections` {
    private let soon = ContinuousClock.now + .deadline

    private func connect() throws -> Connection {
        try Connection(to: ServerAddress(PostgresServer.url()), within: .deadline, until: soon)
    }

    @Test(arguments: [
        // Nobody leaves, so `limit` callers are admitted: the urgent one, then others by arrival.
        (1, ["renewal"]), (2, ["renewal", "chain"]), (3, ["renewal", "chain", "timer"]),
        (5, ["renewal", "chain", "timer", "upkeep", "claim"]),
    ])
    func `serves renewals first, and the others in order`(limit: Int, expected: [String]) {
        var queue = PoolQueue<String>()
        for name in ["chain", "timer", "upkeep"] { queue.add(name, .background) }
        queue.add("claim", .normal)
        queue.add("renewal", .urgent)
        #expect((1...6).compactMap { _ in queue.admitNext(limit: limit) } == expected)
    }

    @Test func `keeps one connection from background work, unless it has only one`() {
        var queue = PoolQueue<String>()
        // Under a limit of 1, `a` takes the only connection. Under 3, background work gets two, so
        // `claim` overtakes `c`, which must wait until a background caller leaves.
        for name in ["a", "b", "c"] { queue.add(name, .background) }
        queue.add("claim", .normal)
        #expect(
            [1, 1, 3, 3, 3].map { queue.admitNext(limit: $0) } == ["a", nil, "b", "claim", nil]
        )
        queue.leave(.background)
        #expect(queue.admitNext(limit: 3) == "c")
    }

    @Test(.tags(.integration)) func `closes the idle connections that it does not keep`()
        async throws
    {
        let pool = ConnectionPool(limit: 3, keeping: 1, idleTimeout: .milliseconds(20))
        // The last one is urgent, and so gets a connection beyond the limit.
        let entries = try [PoolPriority.normal, .normal, .normal, .urgent].compactMap {
            try pool.borrow($0, until: soon, open: connect)
        }
        #expect(try entries.count == 4 && pool.borrow(.normal, until: .now, open: connect) == nil)
        let processes = try entries.map {
            try $0.connection.run([Step("SELECT pg_backend_pid()")], until: soon)[0].first?.integer(
                0
            )
        }
        entries.forEach(pool.giveBack)
        // Each connection has a server process, and only that of the kept one must remain.
        let observer = try connect()
        let count = Step(
            "SELECT count(*) FROM pg_stat_activity WHERE pid=ANY($1)",
            [.integers(processes)]
        )
        try await requireEventually {
            try observer.run([count], until: soon)[0].first?.integer(0) == 1
        }
        let kept = try pool.borrow(.normal, until: soon, open: connect)
        #expect(entries.contains { $0 === kept })
    }
}
