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
internal import StoreOpening
internal import Vocabulary

/// A running `rota-master` process: its API server, gossip and background loops.
///
/// It edits the job list and issues kills; nodes keep running without it.
package struct Master: Sendable {
    /// The timeout of a long poll of the store.
    private static let pollTimeout = Duration.seconds(1)

    let context: MasterContext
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
        let context = try await make(settings, api, server: server, log: log) { queue.yield($0) }
        // Tokens are in the job list, so sign-in needs an up-to-date replica.
        _ = await context.tailer.catchUp()
        server.router.open(
            MasterAPI.router(context),
            onOversized: context.operations.oversizedReader
        )
        return Master(context: context, server: server, positions: positions)
    }

    private static func make(
        _ settings: MasterSettings,
        _ api: APISettings,
        server: MemberServer,
        log: DaemonLog,
        onPositionChange: @escaping @Sendable (Position) -> Void
    ) async throws -> MasterContext {
        let ownURL = "\(settings.tls == nil ? "http" : "https")://\(server.address)"
        let origin = AlertOrigin(name: api.clusterName, console: api.publicURL ?? ownURL)
        let plan = MemberServices.Plan(
            settings,
            role: .master,
            httpAddress: server.address,
            tags: origin.tags.merging(settings.pingTags) { $1 }
        )
        let services = try await MemberServices.open(plan, openStore: SharedStore.open, log: log)
        services.replica.observe { onPositionChange($0) }
        let zones = ZoneCatalog(release: ZoneInfoFiles.version, load: ZoneInfoFiles.bytes(named:))
        let gossip = services.gossip
        let clock = EditClock(gossip)
        let operations = Operations(services, zones: zones, clock: clock)
        let schedules = JobSchedules(calendars: operations.calendarCache, zones: zones)
        let sessions = Sessions(
            site: .init(master: settings.name.text, ownURL: ownURL, publicURL: api.publicURL),
            operations: operations,
            authorizer: Authorizer(
                replica: services.replica,
                keys: services.keys.keys,
                store: services.store
            ),
            provider: api.provider,
            log: log
        ) {
            // Session cookies may be limited to a path once all masters support that.
            !gossip.members.lacking(.scopedCookies).contains { $0.role == .master }
        }
        let client = MemberClient(certificates: server.certificates) {
            services.keys.keys.memberToken
        }
        let limiter = RateLimiter(api)
        let logs = try settings.logProxy(services, client)
        return MasterContext(
            settings: settings,
            api: api,
            sessions: sessions,
            lastRuns: LastRuns(store: services.store),
            address: server.address,
            log: log,
            services: services,
            events: TopicFeed(feed: services.feed, store: services.store) { gossip.members },
            client: client,
            logs: logs,
            operations: operations,
            clock: clock,
            schedules: schedules,
            upcoming: UpcomingJobs(
                feed: services.feed,
                replica: services.replica,
                schedules: schedules
            ),
            limiter: limiter,
            compat: CompatAPI(settings, services, operations, logs: logs) {
                try limiter.admit($0, .role(.reader))
            }
        )
    }

    /// The port of the HTTP API.
    package var port: Int { server.port }
    package var gossipPort: Int { context.gossip.boundPort }

    /// Serves until `stopping` yields, or this master was removed from the cluster.
    package func run(until stopping: AsyncStream<Void>) async {
        await context.keys.syncAtStart()
        await context.gossip.start()
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await runBackgroundLoops() }
            group.addTask { await context.keys.run(under: context.monitor) }
            group.addTask { for await _ in stopping { break } }
            await group.next()
            group.cancelAll()
        }
        ServiceManager.reportStopping(within: .seconds(10))
        context.log.info("master.stopping")
        await context.gossip.leave()
        server.stop()
    }

    /// Runs the master's background loops until cancelled.
    private func runBackgroundLoops() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await followStore() }
            group.addTask { await watchTimeZones() }
            // Doing this before the first job is added spares a new cluster an entry for each job.
            group.addTask {
                do { try await context.operations.payloadForms.recordDefault() } catch {
                    // Whoever needs the default next records it.
                    context.log.warning("payload-form.unrecorded", ["error": "\(error)"])
                }
            }
            group.addTask { await context.nodeWatch.run(context) }
            group.addTask { await ProblemReporter(master: context).run() }
            group.addTask {
                await context.doctor.keepChecking {
                    await DoctorRoutes(master: context).checkOtherMembers()
                }
            }
            group.addTask {
                await context.operations.rejections.saveRefusals(under: context.monitor)
            }
            group.addTask { await context.operations.deliveries.run(under: context.monitor) }
            group.addTask { await pruneLedger() }
            group.addTask { await EphemeralNodeCleanup(master: context).run() }
            group.addTask { await context.compat.watchPings(under: context.monitor) }
            group.addTask {
                await context.monitor.loop(.drains, every: Self.pollTimeout) {
                    try await context.operations.drains.enforceDrainDeadlines()
                }
            }
            group.addTask {
                await server.renewCertificates(
                    by: context.client,
                    context.gossip,
                    under: context.monitor
                )
            }
            group.addTask {
                await ServiceManager.report {
                    "serving at \(server.address), \(await context.gossip.statusLine)"
                }
            }
            for await position in positions { context.gossip.listMoved(to: position) }
        }
    }

    /// Creates the first user at a cluster's first start, and returns their sign-in link.
    func createFirstUser() async -> String? {
        let source = AuditSource(name: "rota-master", master: context.name.text)
        do {
            return try await context.operations.accounts.createFirstUser(by: source).map {
                context.sessions.site.link($0)
            }
        } catch {
            context.log.warning("welcome.failed", ["error": "\(error)"])
            return nil
        }
    }

    /// Periodically deletes expired store records, old audit entries and removed tenants' data.
    private func pruneLedger() async {
        await context.monitor.loop(.prune, every: .seconds(300)) {
            // The time that most members agree on: one wrong clock must not empty the log.
            let now = context.clock.now
            let steps: [() async throws -> Void] = [
                { try await context.store.pruneLedger(at: now) },
                { try await context.store.pruneAudit(before: now - context.api.auditAge) },
                { try await context.editor.tenancy.finishRemovals() },
                { try await context.operations.rejections.pruneRefusals() },
                { try await context.operations.deliveries.prune() },
            ]
            try await steps.attemptEach { try await $0() }
        }
    }

    /// Applies time zone data that is installed while this master runs.
    private func watchTimeZones() async {
        var manager = ZoneManager(context.zones)
        await context.monitor.loop(.timeZones, every: Self.pollTimeout, startsAtOnce: true) {
            let former = context.zones.release
            if manager.update(found: ZoneInfoFiles.version, at: SystemClock.monotonic) {
                await context.upcoming.renewZones()
                context.log.info("tzdata.renewed", ["from": former, "to": context.zones.release])
            }
        }
    }

    /// Long-polls the store for changes that other masters committed and gossip has not delivered.
    private func followStore() async {
        var last: StorePulse?
        await context.monitor.loop(.storeWatch, every: .zero) {
            let pulse =
                if let last {
                    try await context.store.pulse(after: last, within: Self.pollTimeout)
                } else { try await context.store.pulse() }
            last = pulse
            if await context.replica.position() != pulse.head,
                case .replicaFailed(let error) = await context.tailer.catchUp()
            {
                throw error
            }
        }
    }
}
