// Calls podman for all runs of a runner, and sees that no container stays.

internal import Platform
internal import Synchronization
internal import Vocabulary

/// Owns podman's processes; called on the manager's loop only.
///
/// They live in a cgroup beside those of runs. So no kill hits the process that records a
/// container's exit, or the one that all containers of a user share. A note in the data folder
/// names each container with its user, so that the next life removes what this one leaves.
final class ContainerEngine: Sendable {
    /// What is kept of each stream of a call, from its end.
    private static let keptBytes = 8_192
    /// After its monitor was killed, a container may need a second one.
    private static let removalTries = 4

    private struct Call {
        let child: ChildProcess
        var printed: [ChildStream: [UInt8]] = [:]
        /// The time that it has overrun.
        var overrun: Duration?
    }

    private struct Repair {
        var end: MonotonicInstant?
        var waiting: [@Sendable () -> Void] = []
    }

    let cgroups: CgroupRoot?
    /// By user.
    private let repairs = Mutex<[String: Repair]>([:])
    private let notes: String
    private let loop: EventLoop
    private let log: DaemonLog
    private let calls = Mutex<[Int: Call]>([:])
    private let lastNumber = Atomic(0)

    init(dataFolder: String, cgroups: CgroupRoot?, on loop: EventLoop, log: DaemonLog) {
        notes = dataFolder + "/containers"
        self.cgroups = cgroups
        self.loop = loop
        self.log = log
    }

    /// Of the calls under way.
    var processIDs: [Int32] { calls.withLock { $0.values.map(\.child.processID) } }

    /// Where podman's own processes are; it need not exist.
    var cgroup: CgroupFolder? { cgroups.map { CgroupFolder(path: $0.path + "/podman") } }

    /// Starts `command`, and ends it after `patience`; it answers once, after this has returned.
    ///
    /// With `forward`, all that it prints goes there as it comes.
    @discardableResult
    func call(
        _ command: ChildCommand,
        within patience: Duration?,
        forward: (@Sendable (ChildStream, [UInt8]) -> Void)? = nil,
        answer: @escaping @Sendable (Podman.Answer) -> Void
    ) -> ChildProcess? {
        let number = lastNumber.add(1, ordering: .relaxed).newValue
        do {
            var command = command
            if command.cgroup == nil, let cgroup {
                command.cgroup = try cgroups?.makeFolder(named: cgroup.name)
            }
            let child = try ChildProcess.spawn(command, on: loop) { [self] event in
                switch event {
                case .output(let stream, let bytes):
                    if let forward {
                        forward(stream, bytes)
                    } else {
                        keep(bytes, stream, of: number)
                    }
                case .closed: break
                case .exited(let exit): finish(number, with: exit).map(answer)
                }
            }
            calls.withLock { $0[number] = Call(child: child) }
            if let patience { limit(number, to: patience) }
            return child
        } catch {
            loop.call { answer(.failed("\(error)")) }
            return nil
        }
    }

    /// Notes a container before it is created.
    func intend(_ plan: ContainerPlan) throws(SystemError) {
        try FileStore.makeFolder(notes, mode: 0o700)
        try FileStore.rewrite("\(notes)/\(plan.name)", with: Array(plan.user.name.utf8))
    }

    /// A note that stays costs the next life one call.
    func forget(_ name: String) { FileStore.discard("\(notes)/\(name)") }

    /// Removes a container; one that stays keeps its note, and is tried again every minute.
    func remove(
        _ name: String,
        of user: HostUser,
        tries: Int = removalTries,
        then done: @escaping @Sendable () -> Void
    ) {
        let asked = SystemClock.monotonic
        call(Podman.removal(of: name, as: user), within: Podman.patience) { [self] answer in
            switch answer {
            case .done: forget(name)
            case .failed(let why) where tries > 1 && Podman.needsRepair(why):
                return repair(for: user, brokenAt: asked) { [self] in
                    remove(name, of: user, tries: tries - 1, then: done)
                }
            case .failed where tries > 1:
                return remove(name, of: user, tries: tries - 1, then: done)
            case .failed(let why):
                log.warning("run.container-left", ["name": name, "error": why])
                loop.call(at: SystemClock.monotonic.advanced(by: .seconds(60))) { [weak self] in
                    self?.remove(name, of: user) {}
                }
            }
            done()
        }
    }

    /// Has podman forget the processes of `user`'s containers, unless it has since `brokenAt`.
    ///
    /// All who ask share one call: a second would stop the containers that have started since.
    func repair(
        for user: HostUser,
        brokenAt: MonotonicInstant,
        then done: @escaping @Sendable () -> Void
    ) {
        if let last = repairs.withLock({ $0[user.name]?.end }), last > brokenAt {
            return loop.call(done)
        }
        let isFirst = repairs.withLock {
            $0[user.name, default: Repair()].waiting.append(done)
            return $0[user.name]?.waiting.count == 1
        }
        guard isFirst else { return }
        call(Podman.command(["system", "migrate"], as: user), within: Podman.patience) { [self] _ in
            let over = repairs.withLock {
                $0.updateValue(Repair(end: SystemClock.monotonic), forKey: user.name)
            }
            for next in over?.waiting ?? [] { next() }
        }
    }

    /// Removes, one by one, all that a previous life has noted; call it before the first run.
    func removeLeftovers() { remove(inTurn: (FileStore.names(in: notes) ?? [])[...]) }

    private func remove(inTurn names: ArraySlice<String>) {
        guard let name = names.first else { return }
        let next: @Sendable () -> Void = { [self] in remove(inTurn: names.dropFirst()) }
        do throws(SystemError) {
            let note = try FileStore.read("\(notes)/\(name)")
            if let user = try HostUser.named(String(decoding: note, as: UTF8.self)) {
                return remove(name, of: user, then: next)
            }
            forget(name)
        } catch {
            log.warning("run.container-left", ["name": name, "error": "\(error)"])
        }
        loop.call(next)
    }

    private func keep(_ bytes: [UInt8], _ stream: ChildStream, of number: Int) {
        calls.withLock { calls in
            let all = (calls[number]?.printed[stream] ?? []) + bytes
            calls[number]?.printed[stream] = Array(all.suffix(Self.keptBytes))
        }
    }

    private func limit(_ number: Int, to patience: Duration) {
        loop.call(at: SystemClock.monotonic.advanced(by: patience)) { [weak self] in
            self?.calls.withLock { calls in
                calls[number]?.overrun = patience
                calls[number]?.child.end(.kill)
            }
        }
    }

    private func finish(_ number: Int, with exit: ChildExit) -> Podman.Answer? {
        // What podman has started may hold the pipes for much longer.
        calls.withLock { $0[number]?.child }?.closeOutput()
        guard let call = calls.withLock({ $0.removeValue(forKey: number) }) else { return nil }
        call.child.release()
        if let overrun = call.overrun {
            return .failed("podman took longer than \(DurationText.format(overrun))")
        }
        return Podman.Answer(
            exit,
            output: call.printed[.out] ?? [],
            errors: call.printed[.err] ?? []
        )
    }
}
