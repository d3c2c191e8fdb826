// Runs and monitors the periodic work of a node or master.

internal import Synchronization
package import Vocabulary

/// Runs background loops, and tracks their health and that of store calls.
package final class ActivityMonitor: Sendable {
    /// The longest delay before retrying a loop pass that failed quickly.
    private static let retryInterval = Duration.seconds(10)
    private static let shortestRetry = Duration.milliseconds(200)
    /// A loop that keeps failing is logged this often.
    private static let logInterval = Duration.seconds(60)

    package let log: DaemonLog
    private let health: Mutex<ActivityHealth>
    private let nextLogs = Mutex<[String: MonotonicInstant]>([:])

    /// Creates a monitor that reports an activity once it has kept failing for `threshold`.
    package init(threshold: Duration, log: DaemonLog) {
        health = Mutex(ActivityHealth(threshold: threshold))
        self.log = log
    }

    /// The activities that currently keep failing or hang; brief failures are not included.
    package var failures: [Activity: ActivityHealth.Failure] {
        health.withLock { $0.failures(at: SystemClock.monotonic) }
    }

    /// The newest error of a call to the store that has not succeeded since.
    package var lastStoreError: String? {
        health.withLock { $0.lastStoreError(at: SystemClock.monotonic) }
    }

    package var failureCounts: [Activity: Int] { health.withLock(\.failureCounts) }

    /// Records the start of `activity`, and returns the ticket to pass to ``end(_:error:)``.
    ///
    /// With `isSlow`, it may run much longer before it is reported as hanging.
    package func begin(_ activity: Activity, isSlow: Bool) -> Int {
        health.withLock { $0.begin(activity, isSlow: isSlow, at: SystemClock.monotonic) }
    }

    package func end(_ ticket: Int, error: String? = nil, jobs: () -> [UID] = { [] }) {
        health.withLock { $0.end(ticket, error: error, jobs: jobs, at: SystemClock.monotonic) }
    }

    /// Calls `pass` after each `interval` until the task is cancelled, logging and counting errors.
    ///
    /// Use a zero interval for a pass that waits for work by itself. With an interval of a minute
    /// or more, slow work runs for at most a twentieth of the time: it pauses 20 times as long as
    /// its pass took. A failed pass is retried after at most `interval`, but not within 200 ms.
    package func loop(
        _ work: BackgroundLoop,
        every interval: Duration,
        startsAtOnce: Bool = false,
        _ pass: () async throws -> Void
    ) async {
        var pause = startsAtOnce ? .zero : interval
        while pause == .zero ? !Task.isCancelled : await Task.pause(for: pause) {
            let start = SystemClock.monotonic
            let hasSucceeded = await attempt(work, pass)
            let isThrottled = work.isSlow && interval >= .seconds(60)
            let cooldown = isThrottled ? start.duration(to: SystemClock.monotonic) * 20 : .zero
            let retryDelay = min(interval, max(Self.retryInterval, cooldown))
            pause = hasSucceeded ? max(interval, cooldown) : max(Self.shortestRetry, retryDelay)
        }
    }

    /// Runs one pass of a loop that does its own timing, and returns whether it succeeded.
    @discardableResult
    package func attempt(_ work: BackgroundLoop, _ pass: () async throws -> Void) async -> Bool {
        let name = work.rawValue
        let ticket = begin(.loop(name), isSlow: work.isSlow)
        do {
            try await InjectedFault.check(name)
            try await pass()
            end(ticket)
            return true
        } catch {
            end(ticket, error: "\(error)")
            let now = SystemClock.monotonic
            if !Task.isCancelled, nextLogs.withLock({ $0[name] }).isNil(orAtMost: now) {
                nextLogs.withLock { $0[name] = now + Self.logInterval }
                log.warning("\(name).failed", ["error": "\(error)"])
            }
            return false
        }
    }
}

extension Task<Never, Never> {
    /// Sleeps, and returns `false` if the task was cancelled, which is the only error of a sleep.
    @discardableResult
    package static func pause(for duration: Duration) async -> Bool {
        (try? await sleep(for: duration)) != nil
    }
}

extension Sequence {
    /// Calls `body` for every element, even after a failure, and then throws the first error.
    package func attemptEach<Failure>(
        _ body: (Element) async throws(Failure) -> Void
    ) async throws(Failure) {
        var first: Failure?
        for element in self where !Task.isCancelled {
            do { try await body(element) } catch { first = first ?? error }
        }
        if let first { throw first }
    }
}
