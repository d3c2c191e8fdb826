internal import CLinux
internal import Glibc

/// All processes of one run: a session leader, its session and its descendants, even detached ones.
///
/// A process is a member if it is in the leader's session, is a member's child, is an orphan with
/// the run's mark, or was a member before. The first two rules cover ordinary programs, and the
/// others find a daemon that forked twice. Only a cgroup finds a process that also reset its limits
/// and environment, and was orphaned, before any snapshot saw it.
package struct ProcessTree: Equatable, Sendable {
    /// The process id of the session's leader, whether or not that still lives.
    package let session: Int32
    /// The mark that the run's processes inherit, which identifies them after they detach.
    package let marker: ProcessMarker?
    /// The start times, by pid, of the live members seen in earlier snapshots.
    private var known: [Int32: UInt64] = [:]
    /// Whether the leader is alive or unreaped, so that the session id cannot have been reused.
    private var isSessionOurs = true

    package init(session: Int32, marker: ProcessMarker? = nil) {
        precondition(session > 1, "session \(session) is not one that we started")
        self.session = session
        self.marker = marker
    }

    /// Returns the run's processes in `snapshot`, zombies too, and records them for later calls.
    ///
    /// - Complexity: O(members), once `snapshot` has been taken.
    package mutating func allProcesses(in snapshot: ProcessSnapshot) -> [ProcessEntry] {
        let all = snapshot.withDescendants(
            of: (isSessionOurs ? snapshot.session(session) : [])
                + (marker.map(snapshot.strays(marked:)) ?? [])
                + known.compactMap { snapshot.entry($0.key, startTime: $0.value) }
        )
        // Do not forget known members because an incomplete snapshot lacks them.
        guard snapshot.isComplete || known.isEmpty else { return all }
        known = [:]
        for entry in all where !entry.isZombie { known[entry.processID] = entry.startTime }
        return all
    }

    /// The processes from ``allProcesses(in:)`` that have not exited.
    package mutating func members(in snapshot: ProcessSnapshot) -> [ProcessEntry] {
        allProcesses(in: snapshot).filter { !$0.isZombie }
    }

    /// Records that the leader has been reaped, so its pid may have been reused.
    mutating func loseSession() {
        isSessionOurs = false
    }

    /// Signals the leader's process group.
    ///
    /// Does nothing unless the leader is known to be unreaped, since its pid may have been reused.
    func signalGroup(_ signal: EndSignal) {
        guard isSessionOurs else { return }
        for number in signal.numbers { kill(-session, number) }
    }

    /// Deduplicates `members` and puts parents first, so that a shell cannot run its next command
    /// when its child is killed.
    package static func signalOrder(of members: [ProcessEntry]) -> [ProcessEntry] {
        Dictionary(members.map { ($0.processID, $0) }) { $0.startTime > $1.startTime ? $0 : $1 }
            .values.sorted { ($0.startTime, $0.processID) < ($1.startTime, $1.processID) }
    }

    /// Signals `members`, each only if it is still the same process.
    package static func signal(_ signal: EndSignal, _ members: [ProcessEntry]) {
        for member in signalOrder(of: members) {
            // Pin the process with a pidfd first, and only then check that it is the same one.
            // Without one, its id would have to be reused between the check and the signal.
            let pidfd = clinux_pidfd_open(member.processID, 0)
            defer { if pidfd >= 0 { close(pidfd) } }
            guard let now = ProcessTable.entry(of: member.processID),
                now.startTime == member.startTime
            else { continue }
            for number in signal.numbers {
                // A seccomp profile may allow a pidfd, but no signal through it.
                let isDone =
                    pidfd >= 0 && (clinux_pidfd_signal(pidfd, number) == 0 || errno == ESRCH)
                if !isDone { kill(member.processID, number) }
            }
        }
    }
}
