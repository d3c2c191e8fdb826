// Building a node from its settings: folders, files, threads, sockets, in that order.

internal import Compat
internal import CronEval
internal import Gossip
internal import HTTPClient
internal import JobList
internal import LockLease
internal import LogSink
internal import MemberAPI
internal import Membership
internal import Platform
internal import Runner
internal import Scheduler
internal import Sealing
internal import StoreOpening
internal import Vocabulary
internal import Operations

extension NodeContext {
    /// Opens everything a node needs; nothing runs yet.
    static func make(
        _ settings: NodeSettings,
        server: MemberServer,
        log: DaemonLog
    ) async throws -> NodeContext {
        let address = server.address
        let loop = EventLoop(name: "rota-node")
        let eventQueue = Mailbox<NodeEvent>()
        let tenants = TenantWatch(settings.host)
        let plan = plan(settings, address: address, offering: tenants.capabilities)
        let services = try await MemberServices.open(plan, openStore: SharedStore.open, log: log) {
            eventQueue.post(.gossip($0))
        }
        let (store, gossip) = (services.store, services.gossip)
        services.replica.observe { [weak gossip] in gossip?.listMoved(to: $0) }
        let logs = try openLogs(settings)
        let client = MemberClient(certificates: server.certificates) {
            services.keys.keys.memberToken
        }
        let (copies, copier) = openCopies(settings, logs, gossip, client, log)
        let runner = runnerConnection(settings, address, tenants, loop, eventQueue, log)
        let spans = settings.collector.map { SpanExporter(to: $0, from: store, log: log) }
        let completions = completions(store, runner, spans, loop, eventQueue, log)
        let zones = ZoneCatalog(release: ZoneInfoFiles.version, load: ZoneInfoFiles.bytes(named:))
        let operations = Operations(services, zones: zones, clock: EditClock(gossip))
        let broker = WorkerBroker(loop: loop, runner: runner, registry: operations.apps.registry) {
            eventQueue.post(.apps)
        }
        let dispatcher = dispatcher(settings, services, operations, loop, log) { update in
            // Completions bypass the event queue, where a stopping node would miss them.
            if case .finish(let end) = update { return completions.assumeIsolated { $0.add(end) } }
            guard case .start(let order) = update else {
                return eventQueue.post(.dispatcher(update))
            }
            // These actors all run on this loop, so a start waits for nothing else.
            runner.assumeIsolated { $0.start(order) }
            broker.assumeIsolated { $0.offer(order) }
            copier?.track(order)
        }
        await broker.reportSlots(to: dispatcher)
        await broker.serve(tenants.served, as: settings.member.name)
        return NodeContext(
            settings: settings,
            log: log,
            loop: loop,
            services: services,
            events: TopicFeed(feed: services.feed, store: store) { gossip.members },
            logs: logs,
            copies: copies,
            copier: copier,
            runner: runner,
            completions: completions,
            spans: spans,
            dispatcher: dispatcher,
            zones: zones,
            sessions: sessionManager(settings, address, loop, store, eventQueue, log),
            counters: RunCounters(),
            eventQueue: eventQueue,
            client: client,
            broker: broker,
            operations: operations,
            compat: CompatAPI(settings.member, services, operations, client: client),
            tenants: tenants
        )
    }

    private static func completions(
        _ store: any LeaseStore,
        _ runner: RunnerConnection,
        _ spans: SpanExporter?,
        _ loop: EventLoop,
        _ eventQueue: Mailbox<NodeEvent>,
        _ log: DaemonLog
    ) -> Completions {
        Completions(
            loop: loop,
            store: store,
            log: log,
            onTriggered: { eventQueue.post(.dispatcher(.triggered)) },
            onFailed: { eventQueue.post(.failuresPosted) },
            onTimersEnded: { job, outcome in
                spans?.add(outcome.spans)
                eventQueue.post(.timersEnded(job, TimerHint(outcome.dueSoon, of: job)))
            },
            onRunEnded: { spans?.add(ended: $0) },
            onRecorded: { run in runner.assumeIsolated { $0.acknowledge(run) } }
        )
    }

    private static func runnerConnection(
        _ settings: NodeSettings,
        _ address: String,
        _ tenants: TenantWatch,
        _ loop: EventLoop,
        _ eventQueue: Mailbox<NodeEvent>,
        _ log: DaemonLog
    ) -> RunnerConnection {
        var runner = RunnerSettings(
            name: settings.member.name,
            dataFolder: settings.member.dataFolder
        )
        runner.host = settings.host
        let arguments = RunnerCommand.arguments(runner, log: log)
        var demands = RunnerConnection.Requirements()
        demands.ruleFile = settings.host.ruleFile
        demands.isolatesTenants = { tenants.mayRequireIsolation }
        demands.replacesOlderRelease = settings.startsRunner
        return RunnerConnection(
            loop: loop,
            dataFolder: settings.member.dataFolder,
            address: settings.member.tls == nil ? address : "https://" + address,
            log: log,
            requirements: demands,
            launch: { ended throws(SystemError) in
                guard settings.startsRunner else { return nil }
                return try DetachedProcess(arguments: arguments, on: loop, ended: ended)
            },
            notify: { eventQueue.post(.runner($0)) }
        )
    }

    private static func sessionManager(
        _ settings: NodeSettings,
        _ address: String,
        _ loop: EventLoop,
        _ store: any LeaseStore,
        _ eventQueue: Mailbox<NodeEvent>,
        _ log: DaemonLog
    ) -> SessionManager {
        SessionManager(
            loop: loop,
            store: store,
            identity: NodeIdentity(
                name: settings.member.name,
                bootID: BootIdentity.current,
                processID: Machine.processID,
                address: address
            ),
            settings: settings.session,
            log: log,
            notify: { eventQueue.post(.session($0)) }
        )
    }

    /// Opens the logs for reading, and writes the files that give the runner its log store and host
    /// settings.
    private static func openLogs(_ settings: NodeSettings) throws -> any LogReader {
        let folder = RunnerFile.folder(in: settings.member.dataFolder)
        try FileStore.makeFolder(folder, mode: 0o700)
        func writePrivate(_ text: String?, to file: RunnerFile) throws {
            try FileStore.rewrite(
                settings.path(of: file),
                with: Array((text ?? "").utf8),
                mode: 0o600
            )
        }
        try writePrivate(settings.logStore?.text, to: .logStore)
        try FileStore.rewrite(settings.path(of: .host), with: settings.host.fileBytes)
        try writePrivate(settings.logStorePath, to: .logStoreSource)
        let url = settings.logStore ?? .local(in: settings.member.dataFolder)
        return try url.reader(reread: FileSetting(url.text, path: settings.logStorePath).current)
    }

    /// Opens the storage for other nodes' log copies and the copier for this node's; both are `nil`
    /// if all nodes share one log store.
    private static func openCopies(
        _ settings: NodeSettings,
        _ logs: any LogReader,
        _ gossip: GossipDriver,
        _ client: MemberClient,
        _ log: DaemonLog
    ) -> (LogCopies?, LogCopier?) {
        if case .postgres = settings.logStore { return (nil, nil) }
        let me = settings.member.name
        let copier = LogCopier(
            logs: logs,
            client: client,
            neighbour: {
                let nodes = gossip.members.aliveNodes.filter { !$0.httpAddress.isEmpty }
                let chosen = LogCopyPlacement.ranked(nodes.map(\.name), for: me).first
                return nodes.first { $0.name == chosen }
                    .map { LogCopier.Neighbour(name: $0.name, address: $0.httpAddress) }
            },
            log: log
        )
        do throws(LogError) {
            return (try LogCopies(dataFolder: settings.member.dataFolder), copier)
        } catch {
            // This is not fatal: the node just keeps no copies for others.
            log.error("copies.not-opened", ["error": "\(error)"])
            return (nil, copier)
        }
    }

    private static func plan(
        _ settings: NodeSettings,
        address: String,
        offering capabilities: HostCapabilities
    ) -> MemberServices.Plan {
        MemberServices.Plan(
            settings.member,
            role: .node,
            httpAddress: address,
            tags: settings.ownTags(offering: capabilities)
        )
    }

    private static func dispatcher(
        _ settings: NodeSettings,
        _ services: MemberServices,
        _ operations: Operations,
        _ loop: EventLoop,
        _ log: DaemonLog,
        notify: @escaping @Sendable (Dispatcher.Update) -> Void
    ) -> Dispatcher {
        let me = settings.member.name
        let scheduler = SchedulerMachine(
            me: me,
            settings: settings.scheduling,
            zones: operations.editor.zones,
            seed: SecureRandom.seed()
        )
        return Dispatcher(
            loop: loop,
            // The dispatcher identifies jobs by uid, so its reads need not wait for name
            // resolution.
            store: services.store.namingJobs(by: .stored),
            machine: DispatchMachine(
                me: me,
                scheduler: scheduler,
                slots: settings.slots,
                seed: SecureRandom.seed()
            ),
            log: log,
            definitions: {
                var jobs = await definitions(of: $0, in: services.replica, log)
                do throws(StoreError) { try await addStoreOnlyNodes(to: &jobs, services) } catch {
                    // Jobs with `shards: nodes` are retried later, so that they do not delay the
                    // others.
                    log.warning("sessions.unavailable", ["error": "\(error)"])
                    jobs = jobs.filter { $1.spec.flow.shards != .nodes }
                }
                let completed = try await operations.apps.registry.addingExecutors(jobs)
                return try await operations.secrets.withSecrets(
                    completed,
                    renewKeys: services.keys.fetch
                )
            },
            notify: notify
        )
    }

    private static func addStoreOnlyNodes(
        to jobs: inout [UID: JobDefinition],
        _ services: MemberServices
    ) async throws(StoreError) {
        let onAllNodes = jobs.filter { $1.spec.flow.shards == .nodes }
        guard !onAllNodes.isEmpty else { return }
        // Without a node's tags, it is unknown which tenants it serves.
        let nodes = try await services.store.unheardNodes(besides: services.gossip.members).filter {
            !$0.tags.isEmpty
        }.map { Candidate($0) }
        for (uid, job) in onAllNodes {
            let requirements = Eligibility.Requirements(of: job.spec, in: job.name.tenant)
            jobs[uid]?.unreachableNodes = Eligibility(of: requirements, among: nodes).selected
        }
    }

    /// Returns the readable definitions of these jobs, and logs the failures.
    private static func definitions(
        of uids: [UID],
        in replica: Replica,
        _ log: DaemonLog
    ) async -> [UID: JobDefinition] {
        do throws(ReplicaError) {
            let found = try await replica.definitions(of: uids)
            return found.compactMapValues { result -> JobDefinition? in
                switch result {
                case .success(let definition): return definition
                case .failure(let error):
                    log.error("job.unreadable", ["error": "\(error)"])
                    return nil
                }
            }
        } catch {
            log.warning("list.unreadable", ["jobs": "\(uids.count)", "error": "\(error)"])
            return [:]
        }
    }
}
