// News of the store: notifications where they come through, and a look now and then behind them.

internal import LockLease
internal import Platform
internal import Postgres
internal import Vocabulary

/// Waits for something to move in the store, and tells others that something has.
///
/// `NOTIFY` is sent from here, behind the commit that it tells of, and not within it: the server
/// lets transactions that notify commit only one after the other, and claims must not stand in that
/// queue. Several hints in short succession become one. A hint that is lost costs nothing but the
/// time until the next look.
actor PulseLane {
    private struct Waiter {
        let number: Int
        let continuation: CheckedContinuation<Void, Never>
    }

    /// The shortest time between two notifications of ours.
    private static let hintInterval = Duration.milliseconds(20)

    private let link: ServerLink
    private let channel: String
    private let loop: EventLoop
    private var waiters: [Waiter] = []
    private var waiterCount = 0
    private var isHintDue = false

    init(_ line: ConnectionState) {
        channel = "rota_\(line.url.schema)"
        loop = EventLoop(name: "store-pulses")
        link = ServerLink(line, priority: .normal)
    }

    deinit {
        loop.stop()
    }

    nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    // MARK: Waiting

    func pulse() throws(StoreError) -> StorePulse {
        let sql = """
            SELECT head_epoch, sequence, digest, \(PostgresLeaseStore.total("triggers")),
            \(PostgresLeaseStore.total("kills")) FROM meta
            """
        let pulse = try link.read(sql).first("the store") { columns in
            let revision = columns.revision()
            return StorePulse(
                head: Position(revision: revision, digest: columns.digest()),
                triggers: columns.integer(),
                kills: columns.integer()
            )
        }
        guard let pulse else {
            throw .corrupt("\(link.url.address) has lost the store's own row")
        }
        return pulse
    }

    func pulse(
        after seen: StorePulse,
        within limit: Duration
    ) async throws(StoreError) -> StorePulse {
        let end = SystemClock.monotonic.advanced(by: limit)
        while true {
            do throws(LinkFailure) {
                try link.listen(to: channel, with: Listener(loop: loop, lane: self))
            } catch { throw link.inStoreWords(error) }
            let found = try pulse()
            let left = SystemClock.monotonic.duration(to: end)
            guard found == seen, left > .zero, !Task.isCancelled else { return found }
            await sleep(min(left, link.settings.pulseInterval))
        }
    }

    /// Until `limit` is over, somebody notifies, or the task is cancelled.
    private func sleep(_ limit: Duration) async {
        waiterCount += 1
        let number = waiterCount
        await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                waiters.append(Waiter(number: number, continuation: continuation))
                loop.call(at: SystemClock.monotonic.advanced(by: limit)) { [weak self] in
                    self?.assumeIsolated { $0.wake(number) }
                }
            }
        } onCancel: {
            loop.call { [weak self] in self?.assumeIsolated { $0.wake(number) } }
        }
    }

    private func wake(_ number: Int) {
        guard let place = waiters.firstIndex(where: { $0.number == number }) else { return }
        waiters.remove(at: place).continuation.resume()
    }

    private func wakeAll() {
        for waiter in waiters { waiter.continuation.resume() }
        waiters = []
    }

    // MARK: The socket

    private struct Listener: NotificationListener {
        let loop: EventLoop
        weak var lane: PulseLane?

        func watch(_ socket: Int32) {
            loop.watch(socket) { lane?.assumeIsolated { $0.link.line.pool.readNotifications() } }
        }

        func unwatch(_ socket: Int32) { loop.unwatch(socket) }

        func notify() { loop.call { lane?.assumeIsolated { $0.wakeAll() } } }
    }

    // MARK: Telling

    /// Has the others look, soon.
    nonisolated func hint() {
        loop.call { [weak self] in self?.assumeIsolated { $0.scheduleHint() } }
    }

    private func scheduleHint() {
        guard !isHintDue else { return }
        isHintDue = true
        loop.call(at: SystemClock.monotonic.advanced(by: Self.hintInterval)) { [weak self] in
            self?.assumeIsolated { $0.sendHint() }
        }
    }

    private func sendHint() {
        isHintDue = false
        // Nobody waits for the disk on account of a hint: for this one transaction, lest a pooler
        // hand the setting to somebody else.
        let sql = "SELECT set_config('synchronous_commit', 'off', true), pg_notify($1, '')"
        bestEffort { try link.read(sql, [.text(channel)]) }
    }
}
