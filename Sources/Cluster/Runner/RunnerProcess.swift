internal import LogSink
internal import HTTPClient
package import Platform
internal import Vocabulary

/// The main routine of a runner process, which outlives its node and is found again by the next.
///
/// It is a separate process so that tasks survive when the node crashes, is updated or is killed.
/// The runner keeps reading their output, enforces their deadlines, and holds their outcomes until
/// a node has passed them on. It also ends them by itself once the node's store session may have
/// expired.
package enum RunnerProcess {
    /// Serves until it is stopped or no longer needed, and returns the exit code.
    ///
    /// Does nothing if another runner already serves the same folder.
    ///
    /// - Throws: ``SystemError`` or the log store's error, if its folder cannot be used.
    package static func run(_ settings: RunnerSettings, log: DaemonLog) async throws -> Int32 {
        try FileStore.makeFolder(settings.socketFolder, mode: 0o700)
        let lock = try FileLock(path: settings.path(of: .lock))
        guard try lock.tryLock() else { return 0 }
        defer { lock.unlock() }
        try FileStore.rewrite(settings.path(of: .pid), with: Array("\(Machine.processID)\n".utf8))
        try FileStore.remove(settings.path(of: .outdated))
        let stopping = StopSignals()
        let loop = EventLoop(name: "rota-runner")
        defer { loop.stop() }
        let sink = try settings.logStore.sink(
            dataFolder: settings.dataFolder,
            currentURL: settings.logStoreSetting().current
        )
        let host = try host(settings, log)
        defer { host.cgroups?.remove() }
        let server = RunnerServer(loop: loop, settings: settings, cgroups: host.cgroups, log: log)
        try ChildReaper.adoptOrphans()
        let manager = try RunManager(
            loop: loop,
            sink: sink,
            http: HTTPClient(),
            host: host,
            dataFolder: settings.dataFolder,
            reapsStrays: true,
            log: log,
            report: { [weak server] report in server?.assumeIsolated { $0.send(report) } }
        )
        log.info("runner.started", ["pid": "\(Machine.processID)"])
        await manager.adoptOrphans()
        await manager.checkHost()
        try await server.open(manager)
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await server.ended() }
            group.addTask {
                for await _ in stopping.requests { break }
                guard !Task.isCancelled else { return }
                await server.refuseStarts()
                if let service = settings.service { await reportStopping(service, manager) }
                await manager.stopAll(grace: settings.service?.grace ?? .zero)
            }
            let status: @Sendable () async -> String = { "\(await manager.active.count) running" }
            // A runner that is a service sends watchdog pings to systemd until this scope ends.
            async let _ = settings.service == nil ? () : ServiceManager.report(status)
            await group.next()
            group.cancelAll()
        }
        await server.close()
        await manager.stopSpares()
        await manager.stopPodman()
        await manager.awaitRemovals()
        log.info("runner.stopped", ["unrecorded": "\(await manager.reported.count)"])
        return 0
    }

    /// Asks systemd for the time that the runs may need to end, plus a minute for their logs.
    private static func reportStopping(_ service: RunnerService, _ manager: RunManager) async {
        let killGrace = await manager.activeOrders.map(\.spec.killGrace).max() ?? .zero
        ServiceManager.reportStopping(within: service.grace + killGrace + .seconds(60))
    }

    private static func host(_ settings: RunnerSettings, _ log: DaemonLog) throws -> TaskHost {
        var host = TaskHost()
        // Read the rule now, so that an invalid one fails at startup rather than in the first run.
        _ = try settings.host.readRule()
        host.rules = .host(settings.host)
        if !settings.host.secretFolders.isEmpty {
            host.secrets = SecretResolver(folders: settings.host.secretFolders)
        }
        host.addresses = try AddressRule(settings.host.addresses)
        host.proxy = settings.proxy
        host.taskUser = settings.host.taskUser
        do throws(SystemError) {
            let occupancy: CgroupRoot.Occupancy = settings.service == nil ? .shared : .alone
            let cgroups = try CgroupRoot(
                named: "rota-\(settings.name)",
                of: settings.dataFolder,
                occupancy
            )
            host.cgroups = cgroups
            try FileStore.rewrite(settings.path(of: .cgroup), with: Array("\(cgroups.path)\n".utf8))
        } catch {
            FileStore.discard(settings.path(of: .cgroup))
            log.info("runner.no-cgroups", ["error": "\(error)"])
        }
        return host
    }
}
