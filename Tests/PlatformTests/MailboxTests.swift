import Dispatch
import Platform
import Synchronization
import Testing

@Suite struct `A mailbox` {
    @Test func `hands over what each thread has posted, in order and once`() async {
        let mailbox = Mailbox<(writer: Int, number: Int)>()
        async let read = mailbox.reduce(into: [Int: [Int]]()) {
            $0[$1.writer, default: []].append($1.number)
        }
        await withDiscardingTaskGroup { group in
            for writer in 0..<3 {
                group.addTask { for number in 0..<5_000 { mailbox.post((writer, number)) } }
            }
        }
        mailbox.close()
        mailbox.post((0, -1))  // A closed mailbox drops this.
        let all = Array(0..<5_000)
        #expect(await read == [0: all, 1: all, 2: all])
    }

    @Test func `releases a cancelled reader`() async {
        let mailbox = Mailbox<Int>()
        let reader = Task { await mailbox.reduce(0, +) }
        mailbox.post(7)
        reader.cancel()
        #expect(await reader.value == 7)
    }

    @Test func `has an event loop that is current from the start of a task`() async {
        let loop = EventLoop(name: "test")
        defer { loop.stop() }
        await loop.run { #expect(loop.isCurrent) }
    }

    @Test func `is read on a loop without leaving it`() async {
        let loop = EventLoop(name: "test")
        defer { loop.stop() }
        let mailbox = Mailbox<Int>()
        let turns = Atomic(0)
        for number in 0..<100 { mailbox.post(number) }
        mailbox.close()
        let seen = Mutex<Set<Int>>([])
        await loop.run {
            // This call has its turn as soon as the reader leaves the loop.
            loop.call { turns.add(1, ordering: .relaxed) }
            for await _ in mailbox {
                seen.withLock {
                    _ = $0.insert(loop.isCurrent ? turns.load(ordering: .relaxed) : -1)
                }
            }
        }
        // Every item was read on the loop, and before that call had its turn.
        #expect(seen.withLock { $0 } == [0])
    }

    @Test func `wakes a reader on a loop without another thread`() async {
        let loop = EventLoop(name: "test")
        defer { loop.stop() }
        // If a sleep ended by way of the preferred executor, the pool would count a job.
        let pool = CountingPool()
        await withTaskExecutorPreference(pool) {
            await loop.run {
                let before = pool.jobs.load(ordering: .relaxed)
                for _ in 1...5 { await loop.sleep(for: .milliseconds(1)) }
                let hops = pool.jobs.load(ordering: .relaxed) - before
                #expect(hops == 0 && loop.isCurrent)
            }
        }
    }
}

/// Stands in for the shared pool.
private final class CountingPool: TaskExecutor {
    let jobs = Atomic(0)

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        jobs.add(1, ordering: .relaxed)
        DispatchQueue.global().async {
            unsafe job.runSynchronously(on: self.asUnownedTaskExecutor())
        }
    }
}
