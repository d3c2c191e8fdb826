// Starting, reading, watching, killing and reaping a child process and its descendants.

internal import CLinux
internal import Glibc
internal import Synchronization

/// Where a child's output came from.
package enum ChildStream: CaseIterable, Sendable, Hashable {
    case out
    case err
}

/// How a child's main process ended.
package enum ChildExit: Equatable, Sendable {
    case code(Int32)
    case signal(Int32)
    /// The process has exited, but its status is no longer available.
    case unknown(SystemError)
}

/// An event from a child process.
package enum ChildEvent: Equatable, Sendable {
    /// Up to 64 KB of output, as read from the pipe.
    case output(ChildStream, [UInt8])
    /// All writers have closed the pipe, or ``ChildProcess/closeOutput()`` was called.
    case closed(ChildStream)
    /// The child exited, reported once.
    ///
    /// Output may follow; the process stays unreaped until ``ChildProcess/release()``.
    case exited(ChildExit)
}

/// A signal that ends processes.
package enum EndSignal: Sendable, Hashable {
    /// SIGTERM, plus SIGCONT so that a stopped process receives it.
    case terminate
    case kill

    /// The signal number, as it appears in an exit status.
    package var number: Int32 { self == .kill ? SIGKILL : SIGTERM }
    var numbers: [Int32] { self == .kill ? [SIGKILL] : [SIGTERM, SIGCONT] }
}

/// A running child and everything it starts.
///
/// The child leads its own session and process group, with all signals at their defaults and
/// unblocked, only descriptors 0, 1 and 2, and no terminal. Events arrive in order on the loop's
/// thread. An exited child stays unreaped until ``release()``, so that its pid, which is also the
/// session id, cannot be reused while the session is being killed.
package final class ChildProcess: Sendable {
    private struct State {
        var pipes: [ChildStream: Int32]
        var exitDescriptor: Int32?
        var isPaused = false
        var hasExited = false
        var isReleased = false
        /// Whether the child's descendants are left running, with their output discarded.
        var isDetached = false
        var tree: ProcessTree
    }

    /// The process id, which also names its group and its session.
    package let processID: Int32
    private let loop: EventLoop
    private let cgroup: CgroupFolder?
    private let state: Mutex<State>
    private let receive: @Sendable (ChildEvent) -> Void

    /// Starts `command` and watches it on `loop`.
    ///
    /// Call it on the loop's thread, so that no event comes before this returns. It blocks that
    /// thread until the kernel has loaded the program, about half a millisecond.
    ///
    /// - Throws: ``SpawnError`` if nothing was started.
    package static func spawn(
        _ command: ChildCommand,
        on loop: EventLoop,
        receive: @escaping @Sendable (ChildEvent) -> Void
    ) throws(SpawnError) -> ChildProcess {
        ChildProcess(try SpawnedChild(command), on: loop, receive: receive)
    }

    /// Watches a child that any thread has started; call it on the thread of `loop`.
    package init(
        _ spawned: SpawnedChild,
        on loop: EventLoop,
        receive: @escaping @Sendable (ChildEvent) -> Void
    ) {
        processID = spawned.processID
        self.loop = loop
        self.receive = receive
        let pipes = [ChildStream.out: spawned.output, .err: spawned.errors]
        cgroup = spawned.cgroup
        let tree = ProcessTree(session: spawned.processID, marker: spawned.marker)
        state = Mutex(State(pipes: pipes, exitDescriptor: spawned.exitDescriptor, tree: tree))
        // The loop keeps this object alive until the pipes are closed and the child has exited.
        loop.watch(spawned.exitDescriptor) { self.checkForExit() }
        watch(pipes)
    }

    /// Watches the pipes, stdout first in case both have data, since an error usually comes last.
    private func watch(_ pipes: [ChildStream: Int32]) {
        for stream in ChildStream.allCases {
            guard let pipe = pipes[stream] else { continue }
            loop.watch(pipe) { self.readOnce(stream) }
        }
    }

    /// Stops reading output, so that a child that prints too much is held up by its full pipe.
    package func pauseOutput() {
        state.withLock { state in
            guard !state.isPaused else { return }
            state.isPaused = true
            for pipe in state.pipes.values { loop.unwatch(pipe) }
        }
    }

    package func resumeOutput() {
        state.withLock { state in
            guard state.isPaused else { return }
            state.isPaused = false
            watch(state.pipes)
        }
    }

    /// Drains and closes the pipes, even if other processes still hold their write ends.
    package func closeOutput() {
        for stream in ChildStream.allCases {
            // A pipe holds at most 1 MB, which takes 16 reads of 64 KB.
            for _ in 0..<16 { readOnce(stream) }
            if close(stream) { receive(.closed(stream)) }
        }
    }

    /// Signals only the child, not its descendants; does nothing once it has exited.
    package func end(_ signal: EndSignal) {
        state.withLock { state in
            guard state.exitDescriptor != nil, !state.hasExited else { return }
            // The child is not reaped yet, so its pid cannot have been reused.
            for number in signal.numbers { kill(processID, number) }
        }
    }

    /// Signals the child and all its descendants; does nothing after ``release()``.
    ///
    /// A process forked meanwhile may be missed, so repeat the call until ``isTreeGone(in:)``.
    ///
    /// `snapshot` must be from this loop iteration, and is used only if there is no cgroup.
    package func endTree(_ signal: EndSignal, in snapshot: ProcessSnapshot = ProcessSnapshot()) {
        let members: [ProcessEntry] = state.withLock { state in
            guard !state.isReleased else { return [] }
            if signal == .kill { cgroup?.kill() }  // Only KILL can be sent to a whole cgroup.
            let cgroupMembers = signal == .terminate ? cgroup?.members : nil
            state.tree.signalGroup(signal)
            if cgroup == nil { return state.tree.members(in: snapshot) }
            return cgroupMembers ?? []
        }
        // The child's process group was just signalled, and a second TERM would kill its cleanup.
        ProcessTree.signal(signal, members.filter { $0.group != processID })
    }

    /// Whether all of the child's processes are gone, not counting the unreaped child itself.
    ///
    /// Exited descendants that this process has adopted are reaped.
    ///
    /// - Parameter snapshot: A shareable snapshot taken after the child exited, used only if there
    ///   is no cgroup.
    /// - Returns: `true` is final once the child has exited, since only the tree's processes can
    ///   add to it. The result is also `false` if no descriptors are left for the check.
    package func isTreeGone(in snapshot: ProcessSnapshot = ProcessSnapshot()) -> Bool {
        if let cgroup, cgroup.isPopulated { return false }
        let processes = state.withLock { state in
            cgroup == nil ? state.tree.allProcesses(in: snapshot) : []
        }
        guard cgroup != nil || snapshot.isComplete else { return false }
        ChildReaper.reap(processes.filter { $0.processID != processID })
        return processes.allSatisfy(\.isZombie)  // The list is empty if there is a cgroup.
    }

    /// The program names of the child's descendants.
    package func members(in snapshot: ProcessSnapshot = ProcessSnapshot()) -> [String] {
        let members: [Int32] = state.withLock { state in
            cgroup?.processIDs ?? state.tree.members(in: snapshot).map(\.processID)
        }
        return members.filter { $0 != processID }.compactMap(ProcessTable.name(of:))
    }

    /// Makes ``release()`` leave the child's descendants running.
    ///
    /// Their output is read and discarded for as long as this process lives, since they would
    /// otherwise be killed by SIGPIPE.
    package func detach() {
        resumeOutput()
        state.withLock { $0.isDetached = true }
    }

    /// Closes the pipes and reaps the child, at once or as soon as it has exited; no more events.
    package func release() {
        if !state.withLock(\.isDetached) { for stream in ChildStream.allCases { close(stream) } }
        state.withLock { state in
            guard !state.isReleased else { return }
            state.isReleased = true
            // Check for an exit that the loop has not seen yet, since it may never get to it.
            if !state.hasExited, let exitDescriptor = state.exitDescriptor, kernelReportsExit {
                loop.unwatch(exitDescriptor)
                state.hasExited = true
            }
            if state.hasExited { reap(&state) }
        }
    }

    /// Reads at most 64 KB.
    private func readOnce(_ stream: ChildStream) {
        guard let pipe = state.withLock({ $0.pipes[stream] }) else { return }
        var failure: Int32 = 0
        let bytes = unsafe [UInt8](unsafeUninitializedCapacity: 65_536) { buffer, count in
            let result = unsafe read(pipe, buffer.baseAddress, buffer.count)
            failure = result < 0 ? errno : 0
            count = max(0, result)
        }
        if failure == EAGAIN || failure == EINTR { return }
        let isDetached = state.withLock(\.isDetached)
        if bytes.isEmpty {
            if close(stream), !isDetached { receive(.closed(stream)) }
            return
        }
        if !isDetached { receive(.output(stream, bytes)) }
    }

    /// Closes `stream`, and returns whether it was open.
    @discardableResult
    private func close(_ stream: ChildStream) -> Bool {
        state.withLock { state in
            guard let pipe = state.pipes.removeValue(forKey: stream) else { return false }
            loop.unwatch(pipe)
            Glibc.close(pipe)
            return true
        }
    }

    private func checkForExit() {
        let exit: ChildExit? = state.withLock { state in
            guard let exitDescriptor = state.exitDescriptor, !state.hasExited else { return nil }
            var code: Int32 = 0
            var isSignal: Int32 = 0
            let found = unsafe clinux_peek_exit(processID, &code, &isSignal)
            let (isRunning, wasInterrupted) = (found == 0, found < 0 && errno == EINTR)
            if isRunning || wasInterrupted { return nil }
            let work = "get the exit status of process \(processID)"
            let failure = found < 0 ? SystemError.last(while: work) : nil
            loop.unwatch(exitDescriptor)
            state.hasExited = true
            if failure != nil { state.tree.loseSession() }  // Its pid may have been reused.
            guard !state.isReleased else {
                reap(&state)
                return nil
            }
            if let failure { return .unknown(failure) }
            return isSignal != 0 ? .signal(code) : .code(code)
        }
        if let exit { receive(.exited(exit)) }
    }

    private var kernelReportsExit: Bool {
        var code: Int32 = 0
        var isSignal: Int32 = 0
        return unsafe clinux_peek_exit(processID, &code, &isSignal) != 0  // An error counts too.
    }

    private func reap(_ state: inout State) {
        guard let exitDescriptor = state.exitDescriptor.take() else { return }
        ChildReaper.wait(for: processID)
        Glibc.close(exitDescriptor)
    }
}
