import Foundation
import Synchronization
import TestSupport
import Testing

@testable import RotaWorker

/// Each test has a process of its own, since signals are the whole process's.
@Suite(.reapsLeftovers) struct `The signals of a worker` {
    @Test func `stop it each time that it runs`() async {
        await #expect(processExitsWith: .success) {
            for number in [SIGTERM, SIGINT, SIGTERM] {
                let wasSignalled = Atomic(false)
                let listener = StopSignals([SIGTERM, SIGINT]) {
                    wasSignalled.store(true, ordering: .relaxed)
                }
                kill(getpid(), number)
                try await requireEventually { wasSignalled.load(ordering: .relaxed) }
                listener.end()
            }
        }
    }

    @Test func `stay caught until the last worker has ended, and then are as before`() async {
        await #expect(processExitsWith: .signal(SIGTERM)) {
            signal(SIGINT, SIG_IGN)
            signal(SIGTERM, SIG_DFL)
            let wasSignalled = Atomic(false)
            let first = StopSignals([SIGTERM, SIGINT]) {}
            let second = StopSignals([SIGTERM, SIGINT]) {
                wasSignalled.store(true, ordering: .relaxed)
            }
            first.end()
            kill(getpid(), SIGINT)
            try await requireEventually { wasSignalled.load(ordering: .relaxed) }
            second.end()
            StopSignals.unblocking([SIGTERM, SIGINT]) {
                // SIGINT is ignored again, so it is SIGTERM that ends the process.
                raise(SIGINT)
                raise(SIGTERM)
            }
        }
    }

    @Test func `still end the programs that a handler starts`() async {
        await #expect(processExitsWith: .success) {
            let listener = StopSignals([SIGTERM, SIGINT]) {}
            defer { listener.end() }
            // A child inherits its thread's blocked signals, so handlers' threads unblock these.
            let threads = HandlerThreads(unblocking: [SIGTERM, SIGINT])
            for number in [SIGTERM, SIGINT] {
                let child = try await Task.detached(executorPreference: threads) {
                    await Task.yield()
                    return try Process.run(URL(filePath: "/bin/sleep"), arguments: ["30"])
                }.value
                kill(child.processIdentifier, number)
                try await requireEventually { !child.isRunning }
                #expect(child.terminationStatus == number)
            }
        }
    }
}
