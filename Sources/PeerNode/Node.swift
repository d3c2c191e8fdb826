// A running node, which starts its components, routes events between them, and stops them
// gracefully.

internal import Compat
internal import Notifier
internal import Gossip
internal import JobList
internal import LockLease
internal import LogSink
internal import MemberAPI
internal import Messages
internal import Operations
internal import Membership
package import Platform
internal import Runner
internal import Scheduler
internal import Vocabulary
internal import Workers

/// One `rota-node`, from startup to shutdown.
package struct Node: Sendable {
    let parts: NodeParts
    let server: MemberServer

    /// Opens files and sockets; nothing is claimed before ``run(until:)``.
    ///
    /// - Throws: The first thing that could not be opened, as a sentence.
    package static func make(_ settings: NodeSettings, log: DaemonLog) async throws -> Node {
        let server = try await MemberServer(settings.member, log: log)
        let parts = try await NodeParts.make(settings, server: server, log: log)
        let authorizer = Authorizer(
            replica: parts.replica,
            keys: parts.keys.keys,
            store: parts.store
        )
        var router = NodeAPI(node: parts).router { request async throws(Problem) in
            try await authorizer.principal(of: request)
        }
        router.compatHandler = parts.compat.respond
        router.tenancy = parts.operations.tenancy
        server.gate.open(router)
        return Node(parts: parts, server: server)
    }

    /// The node's HTTP port.
    package var port: Int { server.port }
    package var gossipPort: Int { parts.gossip.boundPort }

    /// Takes part in the cluster until `stopping` yields, then shuts down gracefully.
    ///
    /// The steps are: stop claiming, let runs finish for `grace`, end the rest, record every
    /// outcome, close the session, leave gossip.
    package func run(until stopping: AsyncStream<Void>, grace: Duration) async {
        await withTaskGroup(of: Bool.self) { group in
            group.addTask {
                for await _ in stopping { break }
                await parts.runner.stopWaiting()
                return true
            }
            if await parts.runner.open() {
                await parts.keys.syncAtStart()
                await parts.gossip.start()
                group.addTask {
                    await parts.keys.run(under: parts.monitor)
                    return parts.keys.isRemoved
                }
                for job in work {
                    group.addTask {
                        await job()
                        return false
                    }
                }
                for await isToldToStop in group where isToldToStop { break }
                await parts.stop(grace: grace)
            } else {
                // Nothing was started, and a runner that is still starting exits by itself.
                await parts.runner.close()
            }
            group.cancelAll()
        }
        await parts.broker.close()
        server.stop()
        parts.log.info("node.stopped")
    }

    private var work: [@Sendable () async -> Void] {
        let parts = parts
        return [
            { await parts.completions.run() },
            { await parts.dispatcher.run() },
            { await parts.keepSession() },
            { await parts.routeEvents() },
            { await parts.follower.run(under: parts.monitor) },
            { await parts.watch.run(under: parts.monitor) },
            {
                await server.renewCertificates(by: parts.client, parts.gossip, under: parts.monitor)
            },
            { await ServiceManager.report { await parts.statusLine() } },
            { await parts.keepStanding() },
            { await parts.doctor.keepChecking { await parts.findings() } },
            { await parts.operations.saveRefusals(under: parts.monitor) },
            { await parts.publishProfile() },
            { await parts.pruneLogs() },
            { await parts.pruneStore() },
            { await parts.copier?.run(under: parts.monitor) },
            { await parts.examineStore() },
            { await Notifier(parts).run(listeningTo: parts.notifierWakeUp) },
            { await parts.compat.watchPings(under: parts.monitor) },
            { await parts.catchUpWindows() },
            { await parts.spans?.run(under: parts.monitor) },
            { await PodController(parts).run() },
        ]
    }
}

extension NodeParts {
    var follower: ListFollower {
        ListFollower(
            replica: replica,
            feed: feed,
            holder: dispatcher,
            me: settings.member.name,
            log: log
        )
    }

    var watch: StoreWatch {
        let parts = self
        return StoreWatch(
            store: store,
            tailer: tailer,
            replica: replica,
            isTailer: {
                TailerChoice.includes(
                    parts.settings.member.name,
                    among: parts.gossip.members.filter { $0.state == .alive }.map(\.name)
                )
            }
        ) { news in
            switch news {
            case .triggers: parts.triggerWatch.refresh()
            case .kills: await parts.sessions.hurry()
            case .stale(let isStale): await parts.noteStale(isStale)
            }
        }
    }

    /// Routes each event to its consumers, one at a time and in order.
    ///
    /// Store calls run in separate tasks, because a slow store must not delay unrelated events: the
    /// runner starts nothing without updates of the session's trust.
    func routeEvents() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await loop.run { await watchTriggers() } }
            group.addTask { await noteTask.run { await noteSession($0) } }
            group.addTask { await listTask.run { _ = await tailer.catchUp() } }
            // Most consumers run on the loop.
            await loop.run { for await item in eventQueue { await carry(item) } }
            triggerWatch.end()
            noteTask.end()
            listTask.end()
        }
    }

    private func carry(_ news: NodeEvent) async {
        switch news {
        case .gossip(let news): await carry(news)
        case .apps:
            await tellTags()
            await enter(gossip.members)
        case .post: await wakeNotifier()
        case .timersEnded(let job, let hint):
            await dispatcher.timers(.recorded(job))
            if let hint { await gossip.send(.timers(hint), to: nil) }
        case .session(let news): await carry(news)
        case .runner(.known(let orders)):
            for order in orders { copier?.track(order) }
            await dispatcher.adopt(orders)
        case .runner(.messages(let messages, let order)): send(messages, of: order)
        case .runner(.output(let report, let job)): mailOutput(of: report, job)
        case .runner(.report(let report)):
            counters.record(report.state)
            copier?.ended(report)
            mailings.ended(report)
            await broker.ended(report.run)
            await dispatcher.ended(report)
        case .dispatcher(let news): await carry(news)
        }
    }

    private func carry(_ news: Dispatcher.Update) async {
        switch news {
        case .settle(let notes):
            await gossip.send(
                .settled(notes.map { SettledShard(shard: $0.shard, through: $0.through) }),
                to: nil
            )
        case .pass(let notes):
            await gossip.send(
                .passed(notes.map { SettledShard(shard: $0.shard, through: $0.through) }),
                to: nil
            )
        case .place(let lastNodes): await gossip.send(.ran(lastNodes), to: nil)
        case .finish(let item): await completions.add(item)
        case .triggered:
            triggerWatch.refresh()
            await gossip.send(.triggers, to: nil)
        case .refresh: listTask.request(())
        case .kill(let order): await runner.kill(order)
        case .successor(let run, let time): await runner.expectSuccessor(of: run, at: time)
        // Starts bypass the event queue.
        case .start: break
        }
    }

    private func carry(_ news: GossipUpdate) async {
        switch news {
        case .members(let members): await enter(members)
        case .signal(.kill(let order), from: _):
            await runner.kill(order)
        case .signal(.settled(let shards), from: _):
            await dispatcher.settled(
                shards.map { SettledNote(shard: $0.shard, through: $0.through) }
            )
        case .signal(.passed(let shards), from: let name):
            await dispatcher.passed(
                shards.map { SettledNote(shard: $0.shard, through: $0.through) },
                by: name
            )
        case .signal(.ran(let lastNodes), from: _): await dispatcher.ran(lastNodes)
        case .signal(.triggers, from: _): triggerWatch.refresh()
        case .signal(.notifier, from: _): notifierWakeUp.signal()
        case .signal(.timers(let hint), from: _): await dispatcher.timers(.hint(hint))
        }
    }

    private func watchTriggers() async {
        await triggerWatch.run(asking: store, on: loop, log: log) {
            await dispatcher.triggers($0, waiting: $1)
        }
    }

    private func carry(_ news: SessionManager.Update) async {
        switch news {
        case .trusted(let session, let until):
            await runner.rely(on: trust(in: session, until: until))
            await dispatcher.trusted(session, until: until)
            if let session { noteTask.request(session) }
        case .renewal(let renewal):
            for order in renewal.kills { await runner.kill(order) }
        case .tookOver(let lost):
            spans?.add(lost.map(RunSpan.init))
            for run in lost {
                log.warning(
                    "run.lost",
                    ["run": run.id.text, "job": run.name.name, "node": run.node.text]
                )
            }
        case .nameInUse(let error):
            log.error("node.name-in-use", ["error": "\(error)"])
        }
    }

    private func trust(in session: SessionID?, until: MonotonicInstant?) -> SessionTrust? {
        guard let session, let until else { return nil }
        return SessionTrust(session: session, until: until, term: settings.session.term)
    }
}
