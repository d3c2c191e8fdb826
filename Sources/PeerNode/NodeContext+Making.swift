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
        let builder = NodeBuilder(settings: settings, address: server.address, log: log)
        return try await builder.build(for: server)
    }
}

/// Creates a node's components from what they all share.
private struct NodeBuilder {
    let settings: NodeSettings
    let address: String
    let log: DaemonLog
    let loop = EventLoop(name: "rota-node")
    let eventQueue = Mailbox<NodeEvent>()
    let mailings = PendingSends()
    let zones = ZoneCatalog(release: ZoneInfoFiles.version, load: ZoneInfoFiles.bytes(named:))
    let podWatches = PodWatches(through: HTTPClient())

    func build(for server: MemberServer) async throws -> NodeContext {
        let tenants = await probedTenants()
        let services = try await openServices(offering: tenants.capabilities)
        let (store, gossip) = (services.store, services.gossip)
        services.replica.observe { [weak gossip] in gossip?.listMoved(to: $0) }
        let logs = try openLogs()
        let client = MemberClient(certificates: server.certificates) {
            services.keys.keys.memberToken
        }
        let copier = logCopier(logs, gossip, client)
        let proxy = logProxy(logs, services, client)
        let runner = runnerConnection(tenants)
        let spans = settings.collector.map { SpanExporter(to: $0, from: store, log: log) }
        let completions = completions(store, runner, spans)
        let operations = Operations(services, zones: zones, clock: EditClock(gossip))
        let broker = WorkerBroker(loop: loop, runner: runner, registry: operations.apps.registry) {
            eventQueue.post(.apps)
        }
        let sessions = try sessionManager(store)
        let dispatcher = dispatcher(services, operations, sessions) { update in
            // These actors all run on this loop, so a start waits for nothing else. Completions
            // bypass the event queue too, because a stopping node would miss them there.
            switch update {
            case .start(let orders):
                runner.assumeIsolated { $0.start(orders) }
                broker.assumeIsolated { for order in orders { $0.offer(order) } }
                for order in orders { copier?.track(order) }
            case .finish(let end): completions.assumeIsolated { $0.add(end) }
            case .claimingTimers: completions.assumeIsolated { $0.flushTimers() }
            default: eventQueue.post(.dispatcher(update))
            }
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
            logProxy: proxy,
            holder: LogHolder(settings, log: log),
            copier: copier,
            runner: runner,
            completions: completions,
            spans: spans,
            dispatcher: dispatcher,
            zones: zones,
            sessions: sessions,
            eventQueue: eventQueue,
            client: client,
            broker: broker,
            operations: operations,
            compat: CompatAPI(settings.member, services, operations, logs: proxy),
            tenants: tenants,
            mailings: mailings,
            podWatches: podWatches
        )
    }

    /// Reads the host rule, and finds out which of its Kubernetes clusters respond.
    private func probedTenants() async -> TenantWatch {
        let tenants = TenantWatch(settings.host)
        if let rule = tenants.currentRule() {
            await PodAccess(rule, watches: podWatches, log: log).probeAtStart(for: tenants)
        }
        return tenants
    }

    private func openServices(offering offer: HostCapabilities) async throws -> MemberServices {
        let plan = MemberServices.Plan(
            settings.member,
            role: .node,
            httpAddress: address,
            tags: settings.ownTags(offering: offer)
        )
        return try await MemberServices.open(plan, openStore: SharedStore.open, log: log) {
            eventQueue.post(.gossip($0))
        }
    }

    private func completions(
        _ store: any LeaseStore,
        _ runner: RunnerConnection,
        _ spans: SpanExporter?
    ) -> Completions {
        Completions(loop: loop, store: store, log: log) { update in
            switch update {
            case .recorded(let runs):
                runner.assumeIsolated { $0.acknowledge(mailings.forgettable(runs)) }
            case .triggered: eventQueue.post(.dispatcher(.triggered))
            case .failed: eventQueue.post(.failuresPosted)
            case .spanEnded(let run): spans?.add(ended: run)
            case .timersEnded(let job, let outcome, let runs):
                spans?.add(outcome.spans)
                eventQueue.post(.timersEnded(job, TimerHint(outcome.dueSoon, of: job), runs: runs))
            }
        }
    }

    private func runnerConnection(_ tenants: TenantWatch) -> RunnerConnection {
        let arguments = RunnerCommand.arguments(for: settings, log: log)
        var requirements = RunnerConnection.Requirements()
        requirements.ruleFile = settings.host.ruleFile
        requirements.isolatesTenants = { tenants.mayRequireIsolation }
        requirements.replacesOlderRelease = settings.startsRunner
        return RunnerConnection(
            loop: loop,
            dataFolder: settings.member.dataFolder,
            address: settings.callbackBase(ownAddress: address),
            log: log,
            requirements: requirements,
            launch: { ended throws(SystemError) in
                guard settings.startsRunner else { return nil }
                return try DetachedProcess(arguments: arguments, on: loop, ended: ended)
            },
            notify: { eventQueue.post(.runner($0)) }
        )
    }

    private func sessionManager(_ store: any LeaseStore) throws -> SessionManager {
        var timing = settings.session
        // SQLite has no failover, and sees at once when a node is gone.
        timing.extendsInOutages =
            if case .sqlite = try StoreURL(settings.member.storeURL) { false } else { true }
        return SessionManager(
            loop: loop,
            store: store,
            identity: NodeIdentity(
                name: settings.member.name,
                bootID: BootIdentity.current,
                processID: Machine.processID,
                address: address
            ),
            settings: timing,
            log: log,
            notify: { eventQueue.post(.session($0)) }
        )
    }

    /// Opens the logs for reading, and writes the runner's log store and host settings to files.
    private func openLogs() throws -> any LogReader {
        let data = settings.member.dataFolder
        try FileStore.makeFolder(RunnerFile.folder(in: data), mode: 0o700)
        func writePrivate(_ text: String?, to file: RunnerFile) throws {
            try FileStore.rewrite(file.path(in: data), with: Array((text ?? "").utf8), mode: 0o600)
        }
        try writePrivate(settings.logStore?.text, to: .logStore)
        try FileStore.rewrite(settings.path(of: .host), with: settings.host.fileBytes)
        try writePrivate(settings.logStorePath, to: .logStoreSource)
        let url = settings.logStore ?? .local(in: data)
        let setting = FileSetting(url.text, path: settings.logStorePath)
        return try url.reader(dataFolder: data, currentURL: setting.current)
    }

    private func logProxy(
        _ logs: any LogReader,
        _ services: MemberServices,
        _ client: MemberClient
    ) -> LogProxy {
        LogProxy(
            store: services.store,
            members: { [gossip = services.gossip] in gossip.members },
            client: client,
            shared: settings.sharesLogs ? logs : nil
        )
    }

    /// Creates the copier for this node's logs; `nil` if all nodes share one log store.
    private func logCopier(
        _ logs: any LogReader,
        _ gossip: GossipDriver,
        _ client: MemberClient
    ) -> LogCopier? {
        if settings.sharesLogs { return nil }
        let me = settings.member.name
        return LogCopier(
            origin: me,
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
    }

    private func dispatcher(
        _ services: MemberServices,
        _ operations: Operations,
        _ sessions: SessionManager,
        notify: @escaping @Sendable (Dispatcher.Update) -> Void
    ) -> Dispatcher {
        let (me, slots) = (settings.member.name, settings.slots)
        let scheduler = SchedulerMachine(
            me: me,
            settings: settings.scheduling,
            zones: operations.editor.zones,
            seed: SecureRandom.seed()
        )
        return Dispatcher(
            loop: loop,
            // The dispatcher identifies jobs by uid, so its reads need not resolve names.
            store: services.store.namingJobs(by: .stored),
            machine: .init(
                me: me,
                scheduler: scheduler,
                slots: slots,
                slowCallLimit: settings.slowCallLimit,
                seed: SecureRandom.seed()
            ),
            log: log,
            protectedSessions: { try await sessions.protected(among: $0) },
            definitions: {
                var jobs = await definitions(of: $0, in: services.replica)
                do throws(StoreError) { try await addStoreOnlyNodes(to: &jobs, services) } catch {
                    // Jobs with `shards: nodes` are retried later, so as not to delay the others.
                    log.warning("sessions.unavailable", ["error": "\(error)"])
                    jobs = jobs.filter { $1.spec.flow.shards != .nodes }
                }
                jobs = try await operations.apps.registry.addingExecutors(jobs)
                return try await operations.secrets.withSecrets(
                    jobs,
                    renewKeys: services.keys.fetch
                )
            },
            notify: notify
        )
    }

    /// Adds to jobs with `shards: nodes` the nodes that have a session but are missing from gossip.
    private func addStoreOnlyNodes(
        to jobs: inout [UID: JobDefinition],
        _ services: MemberServices
    ) async throws(StoreError) {
        let onAllNodes = jobs.filter { $1.spec.flow.shards == .nodes }
        guard !onAllNodes.isEmpty else { return }
        let members = services.gossip.members
        let missing = try await services.store.nodesMissingFromGossip(besides: members)
        // Without a node's tags, it is unknown which tenants it serves.
        let nodes = missing.filter { !$0.tags.isEmpty }.map { Candidate($0) }
        for (uid, job) in onAllNodes {
            let requirements = Eligibility.Requirements(of: job.spec, in: job.name.tenant)
            jobs[uid]?.unreachableNodes = Eligibility(of: requirements, among: nodes).selected
        }
    }

    /// Returns the readable definitions of these jobs, and logs the failures.
    private func definitions(of uids: [UID], in replica: Replica) async -> [UID: JobDefinition] {
        do throws(ReplicaError) {
            let found = try await replica.definitions(of: uids)
            for case .failure(let error) in found.values {
                log.error("job.unreadable", ["error": "\(error)"])
            }
            return found.compactMapValues { result in ifValid { try result.get() } }
        } catch {
            log.warning("list.unreadable", ["jobs": "\(uids.count)", "error": "\(error)"])
            return [:]
        }
    }
}
