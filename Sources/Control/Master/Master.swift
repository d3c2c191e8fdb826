// A running master, which edits the job list and issues kills, and holds nothing a node needs.

internal import JobIndex
internal import Compat
internal import Messages
internal import SignIn
internal import CronEval
internal import Gossip
internal import JobList
internal import LockLease
internal import MemberAPI
internal import Membership
internal import Operations
package import Platform
internal import Sealing
internal import StoreOpening
internal import Vocabulary

/// One `rota-master`.
package struct Master: Sendable {
    /// The timeout of a long poll of the store.
    private static let patience = Duration.seconds(1)

    let parts: MasterParts
    private let server: MemberServer
    /// The replica's positions, to be announced by gossip.
    private let positions: AsyncStream<Position>

    /// Opens files and sockets.
    ///
    /// - Throws: The first thing that could not be opened, as a sentence.
    package static func make(
        _ settings: MasterSettings,
        api: APISettings = APISettings(),
        log: DaemonLog
    ) async throws -> Master {
        let server = try await MemberServer(settings, log: log)
        let (positions, queue) = AsyncStream.makeStream(
            of: Position.self,
            bufferingPolicy: .bufferingNewest(1)
        )
        let parts = try await make(settings, api, server: server, log: log) { queue.yield($0) }
        // Tokens are in the job list, so sign-in needs an up-to-date replica.
        _ = await parts.tailer.catchUp()
        server.gate.open(MasterAPI.router(parts))
        return Master(parts: parts, server: server, positions: positions)
    }

    private static func make(
        _ settings: MasterSettings,
        _ api: APISettings,
        server: MemberServer,
        log: DaemonLog,
        moved: @escaping @Sendable (Position) -> Void
    ) async throws -> MasterParts {
        let ownURL = "\(settings.tls == nil ? "http" : "https")://\(server.address)"
        let origin = AlertOrigin(name: api.clusterName, console: api.publicURL ?? ownURL)
        let plan = MemberServices.Plan(
            settings,
            role: .master,
            httpAddress: server.address,
            tags: origin.tags.merging(settings.pingTags) { $1 }
        )
        let services = try await MemberServices.open(plan, openStore: SharedStore.open, log: log) {
            _ in
        }
        services.replica.observe { moved($0) }
        let zones = ZoneCatalog(release: ZoneInfoFiles.version, load: ZoneInfoFiles.bytes(named:))
        let clock = EditClock(services.gossip)
        let operations = Operations(services, zones: zones, clock: clock)
        let schedules = JobSchedules(calendars: operations.calendars, zones: zones)
        let sessions = Sessions(
            site: .init(
                master: settings.name.text,
                ownURL: ownURL,
                publicURL: api.publicURL
            ),
            operations: operations,
            authorizer: Authorizer(
                replica: services.replica,
                keys: services.keys.keys,
                store: services.store
            ),
            provider: api.provider,
            log: log
        )
        let client = MemberClient(certificates: server.certificates) {
            services.keys.keys.memberToken
        }
        let limiter = RateLimiter(api)
        return MasterParts(
            settings: settings,
            api: api,
            sessions: sessions,
            lastRuns: LastRuns(store: services.store),
            address: server.address,
            log: log,
            services: services,
            events: TopicFeed(feed: services.feed, store: services.store) {
                [gossip = services.gossip] in
                gossip.members
            },
            client: client,
            operations: operations,
            clock: clock,
            requests: RequestCounters(),
            schedules: schedules,
            upcoming: UpcomingJobs(
                feed: services.feed,
                replica: services.replica,
                schedules: schedules
            ),
            limiter: limiter,
            compat: CompatAPI(settings, services, operations, client: client) {
                call throws(Problem) in
                try limiter.admit(call, .role(.reader))
            }
        )
    }

    /// Where the API is served.
    package var port: Int { server.port }
    package var gossipPort: Int { parts.gossip.boundPort }

    /// Serves until `stopping` yields, or this master was removed from the cluster.
    package func run(until stopping: AsyncStream<Void>) async {
        await parts.keys.lookAtStart()
        await parts.gossip.start()
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await work() }
            group.addTask { await parts.keys.run(under: parts.monitor) }
            group.addTask { for await _ in stopping { break } }
            await group.next()
            group.cancelAll()
        }
        ServiceManager.reportStopping(within: .seconds(10))
        parts.log.info("master.stopping")
        await parts.gossip.leave()
        server.stop()
    }

    /// Runs the master's background loops until cancelled.
    private func work() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await follow() }
            group.addTask { await keepZones() }
            group.addTask { await parts.nodeWatch.run(parts) }
            group.addTask {
                await parts.doctor.keepChecking {
                    await DoctorRoutes(master: parts).findingsOfOthers()
                }
            }
            group.addTask { await parts.operations.saveRefusals(under: parts.monitor) }
            group.addTask { await pruneLedger() }
            group.addTask { await parts.compat.watchPings(under: parts.monitor) }
            group.addTask { await enforceDrainDeadlines() }
            group.addTask {
                await server.renewCertificates(by: parts.client, parts.gossip, under: parts.monitor)
            }
            group.addTask {
                await ServiceManager.report {
                    "serves at \(server.address), \(await parts.gossip.statusLine)"
                }
            }
            for await position in positions { parts.gossip.listMoved(to: position) }
        }
    }

    /// Creates the first user at a cluster's first start, and returns their sign-in link.
    func welcome() async -> String? {
        let source = AuditSource(name: "rota-master", master: parts.settings.name.text)
        do {
            return try await parts.operations.accounts.welcome(by: source).map {
                parts.sessions.site.link($0)
            }
        } catch {
            parts.log.warning("welcome.failed", ["error": "\(error)"])
            return nil
        }
    }

    private func enforceDrainDeadlines() async {
        await parts.monitor.loop("drains", every: Self.patience) {
            try await parts.operations.enforceDrainDeadlines()
        }
    }

    private func pruneLedger() async {
        await parts.monitor.loop("prune", every: .seconds(300), isSlow: true) {
            // The time that most members agree on: one wrong clock must not empty the log.
            let now = parts.clock.now
            let steps: [() async throws -> Void] = [
                { try await parts.store.pruneLedger(at: now) },
                {
                    try await parts.store.pruneAudit(
                        before: now.advanced(by: .zero - parts.api.auditAge)
                    )
                },
                { try await parts.operations.tenancy.finishRemovals() },
                { try await parts.operations.pruneRefusals() },
            ]
            try await steps.attemptEach { try await $0() }
        }
    }

    /// Applies time zone data that is installed while this master runs.
    private func keepZones() async {
        var manager = ZoneManager(parts.zones)
        await parts.monitor.loop(
            "time-zones",
            every: Self.patience,
            isSlow: true,
            startsAtOnce: true
        ) {
            let former = parts.zones.release
            if manager.look(found: ZoneInfoFiles.version, at: SystemClock.monotonic) {
                await parts.upcoming.renewZones()
                parts.log.info("tzdata.renewed", ["from": former, "to": parts.zones.release])
            }
        }
    }

    /// Fetches changes that other masters have committed and gossip has not delivered.
    private func follow() async {
        var last: StorePulse?
        await parts.monitor.loop("store-watch", every: .zero) {
            let pulse =
                if let last {
                    try await parts.store.pulse(after: last, within: Self.patience)
                } else { try await parts.store.pulse() }
            last = pulse
            if await parts.replica.position() != pulse.head,
                case .replicaFailed(let error) = await parts.tailer.catchUp()
            {
                throw error
            }
        }
    }
}
