import Foundation
import Platform
import Synchronization
import TestSupport
import Testing
import Vocabulary

/// Mutations that these tests were seen to catch: a needed wake-up that is skipped, a timer that
/// waits for a later one, descriptors that starve while calls keep coming.
@Suite struct `A loop` {
    @Test
    func `lets a task sleep until its time has come, or it is cancelled`() async {
        let loop = EventLoop(name: "test")
        defer { loop.stop() }
        let begin = SystemClock.monotonic
        await loop.sleep(for: .milliseconds(20))
        #expect(begin.duration(to: SystemClock.monotonic) >= .milliseconds(20))
        let sleeper = Task { await loop.sleep(for: .seconds(3_600)) }
        sleeper.cancel()
        await sleeper.value
    }

    @Test
    func `that stops itself frees its stack`() async {
        // A `pthread_t` lies in the thread's stack, so it repeats only if stacks are freed.
        var threads: Set<pthread_t> = []
        for _ in 0..<200 {
            let loop = EventLoop(name: "test")
            let thread = await withCheckedContinuation { continuation in
                loop.call {
                    loop.stop()
                    continuation.resume(returning: pthread_self())
                }
            }
            threads.insert(thread)
        }
        #expect(threads.count < 200)
    }

    @Test
    func `misses no wake-up, however many threads call while it goes to sleep`() async {
        let loop = EventLoop(name: "test")
        defer { loop.stop() }
        let calls = Mutex(0)
        // Each call waits for the one before, so that the loop falls asleep in between.
        await withTaskGroup(of: Void.self) { group in
            for _ in 0..<4 {
                group.addTask { @Sendable in
                    for _ in 0..<5_000 {
                        await withCheckedContinuation { continuation in
                            loop.call {
                                calls.withLock { $0 += 1 }
                                continuation.resume()
                            }
                        }
                    }
                }
            }
        }
        #expect(calls.withLock(\.self) == 20_000)
    }

    @Test
    func `fires an earlier timer that is set while it waits for a later one`() async {
        let loop = EventLoop(name: "test")
        defer { loop.stop() }
        loop.call(at: SystemClock.monotonic.advanced(by: .forever)) {}
        // The loop must be asleep when the timer is set, which is likely in at least one round.
        for _ in 0..<20 {
            await withCheckedContinuation { continuation in loop.call { continuation.resume() } }
            let due = SystemClock.monotonic.advanced(by: .milliseconds(15))
            await withCheckedContinuation { continuation in
                loop.call(at: due) { continuation.resume() }
            }
            #expect(SystemClock.monotonic >= due)
        }
    }

    @Test func `fires timers in the order of their times`() async {
        let loop = EventLoop(name: "test")
        defer { loop.stop() }
        let order = Mutex<[Int]>([])
        // On the loop's own thread, so that none fires before all are set.
        loop.call {
            let begin = SystemClock.monotonic
            for place in [3, 2, 1] {
                loop.call(at: begin.advanced(by: .milliseconds(15 * place))) {
                    order.withLock { $0.append(place) }
                }
            }
        }
        await eventually("all have fired") { order.withLock(\.count) == 3 }
        #expect(order.withLock(\.self) == [1, 2, 3])
    }

    /// One call of `epoll_wait` reports at most 64 descriptors, so 150 need several calls.
    @Test(arguments: [1, 150])
    func `reads pending input after a stall before it fires a timer`(count: Int) async throws {
        let loop = EventLoop(name: "test")
        defer { loop.stop() }
        let pipes = (0..<count).map { _ in Pipe() }
        let read = Mutex(0)
        let readBeforeTimer = Mutex<Int?>(nil)
        for descriptor in pipes.map(\.fileHandleForReading.fileDescriptor) {
            loop.watch(descriptor) {
                read.withLock { $0 += 1 }
                loop.unwatch(descriptor)
            }
        }
        // The loop's thread is busy while the pipes become readable and the timer falls due.
        loop.call {
            for pipe in pipes { pipe.fileHandleForWriting.write(Data([1])) }
            loop.call(at: SystemClock.monotonic) {
                readBeforeTimer.withLock { $0 = read.withLock(\.self) }
            }
        }
        await eventually("the timer has fired") { readBeforeTimer.withLock(\.self) != nil }
        #expect(readBeforeTimer.withLock(\.self) == pipes.count)
    }

    @Test
    func `polls its descriptors even while calls keep coming`() async throws {
        let loop = EventLoop(name: "test")
        defer { loop.stop() }
        let pipe = Pipe()
        let descriptor = pipe.fileHandleForReading.fileDescriptor
        let isRead = Mutex(false)
        let again = RepeatingCallback(loop) { !isRead.withLock(\.self) }
        loop.watch(descriptor) {
            isRead.withLock { $0 = true }
            loop.unwatch(descriptor)
        }
        again.call()
        try pipe.fileHandleForWriting.write(contentsOf: Data([1]))
        await eventually("it is read") { isRead.withLock(\.self) }
        loop.unwatch(descriptor)
        again.isOver.withLock { $0 = true }
    }
}

/// Calls itself on a loop for as long as a condition holds.
private final class RepeatingCallback: Sendable {
    let isOver = Mutex(false)
    private let loop: EventLoop
    private let condition: @Sendable () -> Bool

    init(_ loop: EventLoop, while condition: @escaping @Sendable () -> Bool) {
        self.loop = loop
        self.condition = condition
    }

    func call() {
        loop.call { if self.condition(), !self.isOver.withLock(\.self) { self.call() } }
    }
}
