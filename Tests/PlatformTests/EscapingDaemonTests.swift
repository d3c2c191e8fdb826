// Daemons that try to escape detection.

import Foundation
import Platform
import TestSupport
import Testing
import Vocabulary

@Suite(.reapsLeftovers, .tags(.integration), .serialized)
final class StrayTests: Sendable {
    /// Forks twice into sessions of its own, without environment and output, and ignores TERM.
    static let daemon = """
        trap '' TERM
        setsid sh -c 'setsid env -i /bin/sh -c "
            echo \\$\\$
            exec <&- >&- 2>&-
            while :; do /bin/sleep 0.02; done" &
        exit 0' &
        wait
        """

    let loop = EventLoop(name: "strays")

    deinit {
        loop.stop()
    }

    @Test func `a daemon that was never seen before is ended with its run, and reaped`()
        async throws
    {
        // In a process of its own, which may take in orphans without disturbing other tests.
        await #expect(processExitsWith: .success) {
            try ChildReaper.adoptOrphans()
            let fixture = StrayTests()
            let watch = Watch()
            var command = ChildCommand.shell(StrayTests.daemon)
            command.marker = ProcessMarker("01STRAY")
            let child = try ChildProcess.spawn(command, on: fixture.loop) { watch.add($0) }
            try await requireEventually { watch.result.exit == .code(0) }
            // Both outputs close once the daemon has printed its pid.
            try await requireEventually { watch.result.closed.count == 2 }
            let daemon = try #require(Int32(watch.result.text(.out).dropLast()))
            try await requireEventually { ProcessTable.entry(of: daemon)?.parent == getpid() }
            // The daemon has dropped the marker, but still counts as part of the run.
            try #require(ProcessTable.variable(ProcessMarker.variable, of: daemon) == nil)
            try #require(!child.isTreeGone())
            child.endTree(.terminate)  // The daemon ignores this.
            try #require(!child.isTreeGone())
            child.endTree(.kill)
            try await requireEventually { child.isTreeGone() }
            try await requireEventually {
                // The call also reaps the daemon, which stays in the table as a zombie until then.
                _ = child.isTreeGone()
                return ProcessTable.entry(of: daemon) == nil
            }
            child.release()
        }
    }

    @Test func `reaping orphans never consumes the exit of a leader`() async throws {
        await #expect(processExitsWith: .success) {
            try ChildReaper.adoptOrphans()
            let fixture = StrayTests()
            let watches = (0..<20).map { _ in Watch() }
            var children: [ChildProcess] = []
            for (number, watch) in watches.enumerated() {
                // Each leader leaves an orphaned `sleep`, and exits with its own number.
                let script = "sh -c 'sleep 0.05 & exit 0'; exit \(number)"
                var command = ChildCommand.shell(script)
                command.marker = ProcessMarker("01LEADER\(number)")
                children.append(try ChildProcess.spawn(command, on: fixture.loop) { watch.add($0) })
            }
            let leaders = Set(children.map(\.processID))
            try await requireEventually {
                ChildReaper.reapStrays(in: ProcessSnapshot(), sparing: leaders)
                return watches.enumerated().allSatisfy { $1.result.exit == .code(Int32($0)) }
            }
            try await requireEventually { children.allSatisfy { $0.isTreeGone() } }
            for child in children { child.release() }
            try await requireEventually {
                ChildReaper.reapStrays(in: ProcessSnapshot(), sparing: [])
                return ProcessResources.children().isEmpty
            }
        }
    }
}
