internal import LockLease
internal import Platform
internal import Postgres
internal import Vocabulary

/// Waits for changes in the store, by notifications and polling, and notifies others of our own.
///
/// `NOTIFY` is sent from here after the commit, not inside it: the server serializes the commits of
/// transactions that notify, and claims must not wait in that queue. Notifications (hints) in quick
/// succession are coalesced. A lost hint only costs the time until the next poll.
actor PulseThread {
    /// The shortest time between two notifications of ours.
    private static let hintInterval = Duration.milliseconds(20)

    private let client: ThreadClient
    private let channel: String
    private let loop: EventLoop
    private var waiters: [(number: Int, continuation: CheckedContinuation<Void, Never>)] = []
    /// The number of waits ever begun, from which each waiter gets its `number`.
    private var waiterCount = 0
    private var isHintDue = false

    init(_ shared: ConnectionState) {
        channel = "rota_\(shared.url.schema)"
        loop = EventLoop(name: "store-pulses")
        client = ThreadClient(shared, priority: .normal)
    }

    deinit {
        loop.stop()
    }

    nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    // MARK: Waiting

    /// Reads the pulse: the counters that signal new edits, pending starts and kill orders.
    func pulse() throws(StoreError) -> StorePulse {
        let sql = """
            SELECT head_epoch, sequence, digest, \(PostgresLeaseStore.total("triggers")),
            \(PostgresLeaseStore.total("kills")) FROM meta
            """
        return try client.read(sql).meta(of: client.url) {
            StorePulse(head: $0.position(), pendingStarts: $0.integer(), kills: $0.integer())
        }
    }

    /// Waits until the pulse differs from `seen`, at most for `limit`, and returns the current one.
    func pulse(
        after seen: StorePulse,
        within limit: Duration
    ) async throws(StoreError) -> StorePulse {
        let end = SystemClock.monotonic + limit
        while true {
            try client.withStoreErrors {
                try client.listen(to: channel, with: Listener(loop: loop, thread: self))
            }
            let found = try pulse()
            let left = SystemClock.monotonic.duration(to: end)
            guard found == seen, left > .zero, !Task.isCancelled else { return found }
            await sleep(min(left, client.settings.pulseInterval))
        }
    }

    /// Sleeps until `limit` has passed, a notification arrives, or the task is cancelled.
    private func sleep(_ limit: Duration) async {
        waiterCount += 1
        let number = waiterCount
        await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                waiters.append((number, continuation))
                loop.call(at: SystemClock.monotonic + limit) { [weak self] in
                    self?.assumeIsolated { $0.wake(number) }
                }
            }
        } onCancel: {
            loop.call { [weak self] in self?.assumeIsolated { $0.wake(number) } }
        }
    }

    private func wake(_ number: Int) {
        guard let index = waiters.firstIndex(where: { $0.number == number }) else { return }
        waiters.remove(at: index).continuation.resume()
    }

    private func wakeAll() {
        for waiter in waiters { waiter.continuation.resume() }
        waiters = []
    }

    // MARK: The socket

    private struct Listener: NotificationListener {
        let loop: EventLoop
        weak var thread: PulseThread?

        func watch(_ socket: Int32) {
            loop.watch(socket) {
                thread?.assumeIsolated { $0.client.shared.pool.readNotifications() }
            }
        }

        func unwatch(_ socket: Int32) { loop.unwatch(socket) }

        func notify() { loop.call { thread?.assumeIsolated { $0.wakeAll() } } }
    }

    // MARK: Notifying

    /// Schedules a notification that makes other processes check for changes.
    nonisolated func hint() {
        loop.call { [weak self] in self?.assumeIsolated { $0.scheduleHint() } }
    }

    private func scheduleHint() {
        guard !isHintDue else { return }
        isHintDue = true
        loop.call(at: SystemClock.monotonic + Self.hintInterval) { [weak self] in
            self?.assumeIsolated { $0.sendHint() }
        }
    }

    private func sendHint() {
        isHintDue = false
        // A hint need not wait for the disk. Set this for one transaction only, so that a pooler
        // cannot pass the setting on to another client.
        let sql = "SELECT set_config('synchronous_commit', 'off', true), pg_notify($1, '')"
        bestEffort { try client.read(sql, [.text(channel)]) }
    }
}
