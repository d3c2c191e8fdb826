import Foundation
import Glibc
import Platform
import Synchronization
import Testing

@Suite struct `A file lock` {
    let path = FileManager.default.temporaryDirectory.path + "/lock-" + UUID().uuidString

    @Test
    func `excludes others until it is released`() throws {
        defer { FileStore.discard(path) }
        let (first, second) = (try FileLock(path: path), try FileLock(path: path))
        #expect(try FileLock.isHeld(path: path) == false)
        #expect(try first.tryLock())
        #expect(try FileLock.isHeld(path: path) == true)
        #expect(try !second.tryLock())
        #expect(second.holder()?.processID == ProcessInfo.processInfo.processIdentifier)
        #expect(try !second.lock(within: .milliseconds(20)))
        first.unlock()
        // The wait given up above has left the kernel's queue.
        #expect(try second.tryLock())
        #expect(try !first.tryLock())
        second.unlock()
        #expect(try first.tryLock())
    }

    @Test
    func `is acquired by a waiting thread, whatever signals the thread has blocked`() throws {
        defer { FileStore.discard(path) }
        let (holder, path) = (try FileLock(path: path), path)
        #expect(try holder.tryLock())
        let waits = Mutex<[Result<Bool, any Error>]>([])
        let threads = [Duration.milliseconds(30), .seconds(30)].map { limit in
            let thread = Thread {
                var every = sigset_t()
                unsafe sigfillset(&every)
                unsafe pthread_sigmask(SIG_SETMASK, &every, nil)
                let wait = Result { try FileLock(path: path).lock(within: limit) }
                waits.withLock { $0.append(wait) }
            }
            thread.start()
            return thread
        }
        // Unlock only after the wait of 30 ms has timed out, so that the other wait succeeds.
        while waits.withLock(\.isEmpty) { sched_yield() }
        holder.unlock()
        while threads.contains(where: { !$0.isFinished }) { sched_yield() }
        #expect(try waits.withLock(\.self).map { try $0.get() } == [false, true])
    }

    @Test func `is released with its object`() throws {
        defer { FileStore.discard(path) }
        do {
            let lock = try FileLock(path: path)
            #expect(try lock.tryLock())
            #expect(try FileLock.isHeld(path: path) == true)
        }
        #expect(try FileLock.isHeld(path: path) == false)
    }

    @Test func `on a missing file is not reported as held`() throws {
        #expect(try FileLock.isHeld(path: path) == nil)
    }
}
