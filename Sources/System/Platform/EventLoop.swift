internal import CLinux
internal import Glibc
internal import Synchronization
package import Vocabulary

/// A thread that runs Swift actors and sleeps in `epoll_wait(2)` between their jobs.
///
/// Pin an actor to it through `unownedExecutor`; its code then never leaves this thread, so it
/// may call `Platform` directly and never waits for the cooperative pool. Descriptors and timers
/// registered here call back on the same thread; such a callback may use `assumeIsolated`.
package final class EventLoop: SerialExecutor, Sendable {
    package typealias Callback = @Sendable () -> Void

    private struct State {
        var jobs: [UnownedJob] = []
        var calls: [Callback] = []
        var readers: [Int32: Callback] = [:]
        /// Sorted so that the earliest timer is the last.
        var timers: [Timer] = []
        var isStopping = false
        /// Whether the thread is asleep or about to be, the only case that needs a wake-up call.
        var isAsleep = false
        var polledAt = MonotonicInstant(sinceBoot: .zero)

        /// Records that work has arrived, and returns whether the thread must be woken.
        mutating func markAwake() -> Bool { exchange(&isAsleep, with: false) }
    }

    private struct Timer {
        let due: MonotonicInstant
        let callback: Callback
    }

    /// The most descriptors that one call of `epoll_wait` reports.
    private static let batchSize = 64

    private static let threadKey = {
        var key = pthread_key_t()
        let code = unsafe pthread_key_create(&key, nil)
        precondition(code == 0, "pthread_key_create failed with \(code)")
        return key
    }()

    /// The loop on whose thread the caller runs.
    static var current: EventLoop? {
        guard let pointer = unsafe pthread_getspecific(threadKey) else { return nil }
        return unsafe Unmanaged<EventLoop>.fromOpaque(pointer).takeUnretainedValue()
    }

    private let state = Mutex(State())
    /// A task executor preference that keeps a task on this thread while it is on no actor.
    package let tasks = LoopTasks()
    private let name: String
    private let epoll: Int32
    private let wakeup: Int32
    private let alarm: Int32
    /// The loop's thread, or `nil` once it has ended; `isJoined` if a caller waits for its end.
    private let thread = Mutex<(id: pthread_t, isJoined: Bool)?>(nil)

    /// - Parameter name: The thread's name; the kernel keeps 15 bytes of it.
    package init(name: String) {
        self.name = name
        epoll = epoll_create1(Int32(EPOLL_CLOEXEC))
        wakeup = eventfd(0, Int32(EFD_CLOEXEC | EFD_NONBLOCK))
        alarm = timerfd_create(CLOCK_BOOTTIME, Int32(TFD_CLOEXEC | TFD_NONBLOCK))
        precondition(
            epoll >= 0 && wakeup >= 0 && alarm >= 0,
            "out of file descriptors at startup: errno \(errno)"
        )
        for descriptor in [wakeup, alarm] {
            let code = clinux_epoll_set(epoll, EPOLL_CTL_ADD, descriptor, EPOLLIN.rawValue)
            precondition(code == 0, "epoll_ctl refused descriptor \(descriptor): errno \(errno)")
        }
        tasks.attach(to: self)
        let (started, code) = DetachedThread.create { self.runUntilStopped() }
        precondition(code == 0, "pthread_create failed with \(code)")
        thread.withLock { $0 = (started, false) }
    }

    deinit {
        // Close only here, so that `wake()` can never write to a reused descriptor number.
        close(alarm)
        close(wakeup)
        close(epoll)
    }

    package func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        let isAsleep = state.withLock { state in
            state.jobs.append(job)
            return state.markAwake()
        }
        wake(if: isAsleep)
    }

    package func checkIsolated() {
        precondition(isCurrent, "code isolated to this loop ran on another thread")
    }

    /// Whether the caller runs on this loop's thread.
    package var isCurrent: Bool { Self.current === self }

    /// Calls `callback` on the loop's thread, after what is queued already.
    package func call(_ callback: @escaping Callback) {
        let isAsleep = state.withLock { state in
            state.calls.append(callback)
            return state.markAwake()
        }
        wake(if: isAsleep)
    }

    /// The time up to which every watched descriptor has been given its turn.
    ///
    /// Judge deadlines by this time. After the thread was held up, the clock is ahead of events
    /// that happened in time and still wait to be read.
    package var polledAt: MonotonicInstant { state.withLock(\.polledAt) }

    /// Calls `callback` on the loop's thread once ``polledAt`` reaches `due`; there is no cancel.
    package func call(at due: MonotonicInstant, _ callback: @escaping Callback) {
        let isNeeded = state.withLock { state in
            let index = state.timers.partitioningIndex { $0.due <= due }
            state.timers.insert(Timer(due: due, callback: callback), at: index)
            // Only a new earliest timer wakes the thread; later ones fire after its alarm anyway.
            return index == state.timers.count - 1 && state.markAwake()
        }
        wake(if: isNeeded)
    }

    /// Calls `callback` on the loop's thread whenever `descriptor` can be read.
    ///
    /// This lasts until ``unwatch(_:)``, and the caller keeps the descriptor open until then.
    package func watch(_ descriptor: Int32, readable callback: @escaping Callback) {
        state.withLock { $0.readers[descriptor] = callback }
        let code = clinux_epoll_set(epoll, EPOLL_CTL_ADD, descriptor, EPOLLIN.rawValue)
        precondition(code == 0, "epoll_ctl refused descriptor \(descriptor): errno \(errno)")
    }

    /// Ends ``watch(_:readable:)``; call it before closing the descriptor.
    package func unwatch(_ descriptor: Int32) {
        guard state.withLock({ $0.readers.removeValue(forKey: descriptor) }) != nil else { return }
        _ = clinux_epoll_set(epoll, EPOLL_CTL_DEL, descriptor, 0)
    }

    /// Runs what is queued, then ends the thread; jobs enqueued later never run.
    ///
    /// The first caller on another thread waits for the end.
    package func stop() {
        // Mark the thread as joined before it can end, or it would detach itself.
        let running: pthread_t? = thread.withLock { thread in
            guard let (id, isJoined) = thread, !isJoined, pthread_equal(id, pthread_self()) == 0
            else { return nil }
            thread?.isJoined = true
            return id
        }
        state.withLock {
            $0.isStopping = true
            $0.isAsleep = false
        }
        wake(if: true)
        if let running { pthread_join(running, nil) }
    }

    private func wake(if isNeeded: Bool) {
        if isNeeded { eventfd_write(wakeup, 1) }
    }

    private func runUntilStopped() {
        thread.withLock { $0 = $0 ?? (pthread_self(), false) }  // `init` may not have set it yet.
        defer {
            // A thread that nobody joins would keep its stack for ever.
            if thread.withLock({ $0.take()?.isJoined }) == false { pthread_detach(pthread_self()) }
        }
        unsafe clinux_name_thread(name)
        unsafe pthread_setspecific(Self.threadKey, Unmanaged.passUnretained(self).toOpaque())
        defer { pthread_setspecific(Self.threadKey, nil) }
        var ready = unsafe [epoll_event](repeating: epoll_event(), count: Self.batchSize)
        var alarmDue: MonotonicInstant?
        // A sweep polls every descriptor once, which may take several calls of `epoll_wait`.
        var unfinishedSweep: (start: MonotonicInstant, left: Int)?
        while true {
            let (jobs, calls, isStopping) = takeQueued()
            for job in jobs { unsafe job.runSynchronously(on: asUnownedSerialExecutor()) }
            for call in calls { call() }
            if isStopping, jobs.isEmpty, calls.isEmpty { break }
            let now = SystemClock.monotonic
            let (isSleeping, due) = prepareToSleep(at: now, mustPoll: unfinishedSweep != nil)
            if isSleeping, due != alarmDue {
                setAlarm(due)
                alarmDue = due
            }
            // Poll even while jobs keep coming, so that descriptors are not starved.
            let count = unsafe epoll_wait(epoll, &ready, Int32(ready.count), isSleeping ? -1 : 0)
            unfinishedSweep = state.withLock { state in
                state.isAsleep = false
                let descriptorCount = state.readers.count + 2  // With `wakeup` and `alarm`.
                let (start, waiting) = unfinishedSweep ?? (now, descriptorCount)
                // The kernel rotates among more ready descriptors than fit into one call.
                let left = waiting - max(0, Int(count))
                // A batch that is not full has reported all ready descriptors; -1 is an error.
                let isSweepComplete = (0..<Self.batchSize).contains(Int(count)) || left <= 0
                if isSweepComplete { state.polledAt = start }
                return isSweepComplete ? nil : (start, left)
            }
            for index in 0..<max(0, Int(count)) {
                let descriptor = unsafe clinux_epoll_descriptor(&ready[index])
                if descriptor == alarm { alarmDue = nil }
                handle(descriptor)
            }
        }
    }

    /// Marks the loop as asleep if it has no work, and returns that with the next timer's due time.
    private func prepareToSleep(
        at now: MonotonicInstant,
        mustPoll: Bool
    ) -> (isSleeping: Bool, due: MonotonicInstant?) {
        state.withLock { state in
            let isTimerDue = state.timers.last.map { $0.due <= now } ?? false
            let isIdle =
                state.jobs.isEmpty && state.calls.isEmpty && !state.isStopping && !isTimerDue
                && !mustPoll
            if isIdle { state.isAsleep = true }
            return (isIdle, state.timers.last?.due)
        }
    }

    /// Removes and returns all queued work, with the due timers last.
    private func takeQueued() -> (jobs: [UnownedJob], calls: [Callback], isStopping: Bool) {
        state.withLock { state in
            while let next = state.timers.last, next.due <= state.polledAt {
                state.timers.removeLast()
                state.calls.append(next.callback)
            }
            let jobs = exchange(&state.jobs, with: [])
            return (jobs, exchange(&state.calls, with: []), state.isStopping)
        }
    }

    private func handle(_ descriptor: Int32) {
        if descriptor == wakeup || descriptor == alarm {
            var count: UInt64 = 0
            _ = unsafe read(descriptor, &count, 8)
            return
        }
        state.withLock { $0.readers[descriptor] }?()
    }

    /// Arms the timer descriptor for `due`, or disarms it.
    private func setAlarm(_ due: MonotonicInstant?) {
        var setting = itimerspec()
        if let due {
            let (seconds, attoseconds) = due.sinceBoot.components
            setting.it_value.tv_sec = Int(seconds)
            // Zero would disarm the timer; one nanosecond since boot is always in the past.
            setting.it_value.tv_nsec = max(1, Int(attoseconds / 1_000_000_000))
        }
        _ = unsafe timerfd_settime(alarm, Int32(TFD_TIMER_ABSTIME), &setting, nil)
    }
}
