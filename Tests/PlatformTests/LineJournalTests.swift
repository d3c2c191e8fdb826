import Foundation
import Platform
import TestSupport
import Testing

@Suite(.reapsLeftovers) struct `A journal on a full disk` {
    // In a process of its own: the limit holds for all of its files.
    @Test func `says why a line was cut short, whatever has failed before`() async {
        await #expect(processExitsWith: .success) {
            let path = NSTemporaryDirectory() + "journal-" + UUID().uuidString
            let journal = try LineJournal(path: path)
            defer { try? FileStore.remove(path) }
            signal(SIGXFSZ, SIG_IGN)  // Otherwise exceeding the limit kills the process.
            var limit = rlimit(rlim_cur: 1 << 20, rlim_max: 1 << 20)
            try #require(unsafe setrlimit(Int32(RLIMIT_FSIZE.rawValue), &limit) == 0)
            let line = String(repeating: "x", count: 2 << 20)
            let error = #expect(throws: SystemError.self) {
                errno = ENOENT  // A stale error, which must not be reported.
                try journal.append(line)
            }
            #expect(error?.code == EFBIG)
            #expect(journal.size == 1 << 20)
        }
    }
}
