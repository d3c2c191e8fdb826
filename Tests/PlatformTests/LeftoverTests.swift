import Platform
import TestSupport
import Testing

@Suite(.reapsLeftovers, .tags(.integration)) struct `An exit test` {
    @Test func `ends though an earlier test has left a zombie`() async throws {
        let loop = EventLoop(name: "leftover")
        defer { loop.stop() }
        let child = try ChildProcess.spawn(ChildCommand(program: "/bin/true"), on: loop) { _ in }
        try await requireEventually { ProcessTable.entry(of: child.processID)?.isZombie == true }
        try await Leftovers.reaping {
            // Released in any case, so that a failure here does not wait for ever.
            async let isReaped = Self.release(onceReaped: child)
            await #expect(processExitsWith: .success) {}
            #expect(await isReaped)
        }
    }

    private static func release(onceReaped child: ChildProcess) async -> Bool {
        defer { child.release() }
        return await eventually("it is reaped") { ProcessTable.entry(of: child.processID) == nil }
    }
}
