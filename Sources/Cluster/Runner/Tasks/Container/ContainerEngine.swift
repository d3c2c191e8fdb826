internal import Platform
internal import Synchronization
internal import Vocabulary

/// Runs podman for all runs and leaves no container behind; called only on the runner's loop.
///
/// Podman's processes have a cgroup separate from the runs', so killing a run never hits the
/// process that records a container's exit, or the one that a user's containers share. A marker
/// file in the data folder names each container and its user, so that the next runner process can
/// remove leftovers.
final class ContainerEngine: Sendable {
    /// The number of trailing bytes kept from each output stream of a call.
    private static let keptBytes = 8_192
    /// The number of removal attempts; a container whose monitor was killed may need a second.
    private static let removalTries = 4

    private struct Call {
        let child: ChildProcess
        var printed: [ChildStream: [UInt8]] = [:]
        /// The timeout that the call exceeded, if it did.
        var overrun: Duration?
    }

    private struct Repair {
        var end: MonotonicInstant?  // When the last repair finished.
        var waiting: [@Sendable () -> Void] = []  // The callers of the repair in progress.
    }

    let cgroups: CgroupRoot?
    private let repairs = Mutex<[String: Repair]>([:])  // Keyed by user name.
    private let markerFolder: String
    private let loop: EventLoop
    private let log: DaemonLog
    private let calls = Mutex<[Int: Call]>([:])
    private let lastNumber = Atomic(0)

    init(dataFolder: String, cgroups: CgroupRoot?, on loop: EventLoop, log: DaemonLog) {
        markerFolder = dataFolder + "/containers"
        self.cgroups = cgroups
        self.loop = loop
        self.log = log
    }

    var processIDs: [Int32] { calls.withLock { $0.values.map(\.child.processID) } }

    /// The cgroup of podman's own processes, which may not exist.
    var cgroup: CgroupFolder? { cgroups.map { CgroupFolder(path: $0.path + "/podman") } }

    /// Starts `command`; `completion` is called once, after this returns.
    ///
    /// If `forward` is set, it receives all output as it arrives.
    @discardableResult
    func call(
        _ command: ChildCommand,
        within timeout: Duration?,
        forward: (@Sendable (ChildStream, [UInt8]) -> Void)? = nil,
        completion: @escaping @Sendable (Podman.Response) -> Void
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
                    if let forward { return forward(stream, bytes) }
                    calls.withLock { calls in
                        let all = (calls[number]?.printed[stream] ?? []) + bytes
                        calls[number]?.printed[stream] = Array(all.suffix(Self.keptBytes))
                    }
                case .closed: break
                case .exited(let exit): finish(number, with: exit).map(completion)
                }
            }
            calls.withLock { $0[number] = Call(child: child) }
            if let timeout { scheduleTimeout(number, to: timeout) }
            return child
        } catch {
            loop.call { completion(.failed("\(error)")) }
            return nil
        }
    }

    /// Writes a container's marker file before the container is created.
    func writeMarker(_ plan: ContainerPlan) throws(SystemError) {
        try FileStore.makeFolder(markerFolder, mode: 0o700)
        try FileStore.rewrite("\(markerFolder)/\(plan.name)", with: Array(plan.user.name.utf8))
    }

    /// Removes a container's marker file; a leftover one only costs the next runner one call.
    func forget(_ name: String) { FileStore.discard("\(markerFolder)/\(name)") }

    /// Removes a container; on failure its marker file stays, and removal is retried every minute.
    func remove(
        _ name: String,
        of user: HostUser,
        tries: Int = removalTries,
        then done: @escaping @Sendable () -> Void
    ) {
        let startedAt = SystemClock.monotonic
        call(Podman.removal(of: name, as: user), within: Podman.timeout) { [self] completion in
            switch completion {
            case .done: forget(name)
            case .failed(let why) where tries > 1 && Podman.needsRepair(why):
                return repair(for: user, brokenAt: startedAt) { [self] in
                    remove(name, of: user, tries: tries - 1, then: done)
                }
            case .failed where tries > 1:
                return remove(name, of: user, tries: tries - 1, then: done)
            case .failed(let why):
                log.warning("run.container-left", ["name": name, "error": why])
                loop.call(at: SystemClock.monotonic + .seconds(60)) { [weak self] in
                    self?.remove(name, of: user) {}
                }
            }
            done()
        }
    }

    /// Resets podman's record of `user`'s container processes, unless done since `brokenAt`.
    ///
    /// Concurrent callers share one call: a second would stop the containers started since.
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
        call(Podman.command(["system", "migrate"], as: user), within: Podman.timeout) { [self] _ in
            let over = repairs.withLock {
                $0.updateValue(Repair(end: SystemClock.monotonic), forKey: user.name)
            }
            for next in over?.waiting ?? [] { next() }
        }
    }

    /// Removes the previous process's containers one by one; call it before the first run.
    func removeLeftovers() { remove(inTurn: (FileStore.names(in: markerFolder) ?? [])[...]) }

    private func remove(inTurn names: ArraySlice<String>) {
        guard let name = names.first else { return }
        let next: @Sendable () -> Void = { [self] in remove(inTurn: names.dropFirst()) }
        do throws(SystemError) {
            let marker = try FileStore.read("\(markerFolder)/\(name)")
            if let user = try HostUser.named(String(decoding: marker, as: UTF8.self)) {
                return remove(name, of: user, then: next)
            }
            forget(name)
        } catch {
            log.warning("run.container-left", ["name": name, "error": "\(error)"])
        }
        loop.call(next)
    }

    private func scheduleTimeout(_ number: Int, to timeout: Duration) {
        loop.call(at: SystemClock.monotonic + timeout) { [weak self] in
            self?.calls.withLock { calls in
                calls[number]?.overrun = timeout
                calls[number]?.child.end(.kill)
            }
        }
    }

    private func finish(_ number: Int, with exit: ChildExit) -> Podman.Response? {
        // Processes that podman started may keep the pipes open for much longer.
        calls.withLock { $0[number]?.child }?.closeOutput()
        guard let call = calls.withLock({ $0.removeValue(forKey: number) }) else { return nil }
        call.child.release()
        if let overrun = call.overrun {
            return .failed("podman took longer than \(DurationText.format(overrun))")
        }
        return .init(exit, output: call.printed[.out] ?? [], errors: call.printed[.err] ?? [])
    }
}
