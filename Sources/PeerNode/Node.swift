// A running node, which starts its components, routes their events, and stops them gracefully.

internal import Compat
internal import Notifier
internal import Gossip
internal import JobList
internal import LockLease
internal import MemberAPI
internal import Operations
internal import Membership
package import Platform
internal import Runner
internal import Scheduler
internal import Synchronization
internal import Vocabulary

/// One `rota-node`, from startup to shutdown.
///
/// Its dispatcher claims due runs in the store, its runner executes them, and its broker offers
/// runs to workers.
package struct Node: Sendable {
    let context: NodeContext
    let server: MemberServer

    /// Opens files and sockets; nothing is claimed before ``run(until:)``.
    ///
    /// - Throws: The first thing that could not be opened, as a sentence.
    package static func make(_ settings: NodeSettings, log: DaemonLog) async throws -> Node {
        let server = try await MemberServer(settings.member, log: log)
        let context = try await NodeContext.make(settings, server: server, log: log)
        let authorizer = Authorizer(
            replica: context.replica,
            keys: context.keys.keys,
            store: context.store
        )
        var router = NodeAPI(node: context).router { request async throws in
            try await authorizer.principal(of: request)
        }
        if settings.member.tls != nil {
            router.masters = { await context.replica.masterAddresses(among: context.members) }
        }
        router.compatHandler = context.compat.respond
        router.tenancy = context.operations.editor.tenancy
        server.router.open(router, onOversized: context.operations.oversizedReader)
        return Node(context: context, server: server)
    }

    /// The node's HTTP port.
    package var port: Int { server.port }
    package var gossipPort: Int { context.gossip.boundPort }

    /// Takes part in the cluster until `stopping` yields, then shuts down gracefully.
    ///
    /// The steps are: stop claiming, let runs finish for `grace`, end the rest, record every
    /// outcome, close the session, leave gossip.
    package func run(until stopping: AsyncStream<Void>, grace: Duration) async {
        // Each task returns whether its end should stop the node.
        await withTaskGroup(of: Bool.self) { group in
            group.addTask {
                for await _ in stopping { break }
                await context.runner.stopWaiting()
                return true
            }
            if await context.runner.open() {
                await context.dispatcher.handle(.held(true))  // `followHold` lifts this.
                await context.keys.syncAtStart()
                await context.gossip.start()
                group.addTask {
                    await context.keys.run(under: context.monitor)
                    return context.keys.isRemoved
                }
                for job in context.backgroundLoops(with: server) {
                    group.addTask {
                        await job()
                        return false
                    }
                }
                for await shouldStop in group where shouldStop { break }
                await context.stop(grace: grace)
            } else {
                // Nothing was started, and a runner that is still starting exits by itself.
                await context.runner.close()
            }
            group.cancelAll()
        }
        await context.broker.close()
        server.stop()
        context.log.info("node.stopped")
    }
}

extension NodeContext {
    fileprivate func backgroundLoops(with server: MemberServer) -> [@Sendable () async -> Void] {
        [
            { await completions.run() },
            { await dispatcher.run() },
            { await maintainSession() },
            { await routeEvents() },
            { await followHold() },
            { await follower.run(under: monitor) },
            { await watch.run(under: monitor) },
            { await server.renewCertificates(by: client, gossip, under: monitor) },
            { await ServiceManager.report { await statusLine() } },
            { await maintainStatus() },
            { await doctor.keepChecking { await checkResults() } },
            { await operations.rejections.saveRefusals(under: monitor) },
            { await operations.deliveries.run(under: monitor) },
            { await publishProfile() },
            { await pruneLogs() },
            { await pruneStore() },
            { await copier?.run(under: monitor) },
            { await logRepair.run(grace: timings.absentHolder, under: monitor) },
            { await checkStoreHealth() },
            { await Notifier(self).run(listeningTo: notifierWakeUp) },
            { await compat.watchPings(under: monitor) },
            { await catchUpWindows() },
            { await spans?.run(under: monitor) },
            { await PodController(self).run() },
        ]
    }

    /// Feeds this node's copy of the job list to the dispatcher.
    var follower: JobListFollower {
        JobListFollower(replica: replica, feed: feed, consumer: dispatcher, me: name, log: log)
    }

    /// Polls the store for job edits, kill orders and pending starts.
    var watch: StoreWatch {
        let isTailer: @Sendable () -> Bool = {
            TailerChoice.includes(name, among: members.filter { $0.state == .alive }.map(\.name))
        }
        return StoreWatch(store: store, tailer: tailer, replica: replica, isTailer: isTailer) {
            switch $0 {
            case .pendingStarts: startWatch.refresh()
            case .kills: await sessions.handle(.renewNow)
            case .stale(let isStale): await recordStale(isStale)
            }
        }
    }

    /// Routes each event to its consumers, one at a time and in order.
    ///
    /// Store calls run in separate tasks, because a slow store must not delay unrelated events: the
    /// runner starts nothing unless it keeps learning that the session was renewed.
    func routeEvents() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await loop.run { await watchStarts() } }
            group.addTask { await saveSessions() }
            group.addTask { await listTask.run { _ = await tailer.catchUp() } }
            // Most consumers run on the loop.
            await loop.run { for await item in eventQueue { await route(item) } }
            startWatch.end()
            saveSessionTask.end()
            listTask.end()
        }
    }

    private func route(_ update: NodeEvent) async {
        switch update {
        case .gossip(let update): await route(update)
        case .apps:
            await publishTags()
            await updateCandidates(gossip.members)
        case .failuresPosted: await wakeNotifier()
        case .timersEnded(let job, let hint, let runs):
            await dispatcher.handle(.timers(.recorded(job, runs: runs)))
            if let hint { await gossip.announce(.timers(hint)) }
        case .session(let update): await route(update)
        case .runner(.known(let orders)):
            for order in orders { copier?.track(order) }
            await dispatcher.handle(.adopted(orders))
        case .runner(.slowCalls(let runs)): await dispatcher.handle(.slowCalls(runs))
        case .runner(.hostError(let error)): await record(hostError: error)
        case .runner(.messages(let messages, let order)): send(messages, of: order)
        case .runner(.outbox(let batch, let job)):
            Task {
                let rows = (batch.items.array ?? []).map(OutboxRow.init)
                let results = await operations.timers.apply(rows, from: job)
                await runner.answer(batch.with(.array(results.map(\.value))))
            }
        case .runner(.output(let report, let job)): mailOutput(of: report, job)
        case .runner(.reports(let reports)):
            for report in reports {
                counters.byState.withLock { $0[report.state, default: 0] += 1 }
                mailings.recordEnd(report)
                copier?.recordEnd(report)
            }
            await broker.runsEnded(reports.map(\.run))
            await dispatcher.recordEnds(reports)
        case .dispatcher(let update): await route(update)
        }
    }

    private func route(_ update: Dispatcher.Update) async {
        switch update {
        case .settle(let notes): await gossip.send(.settled(notes.map(\.gossiped)), to: nil)
        case .pass(let notes): await gossip.send(.passed(notes.map(\.gossiped)), to: nil)
        case .placement(let lastNodes): await gossip.send(.ran(lastNodes), to: nil)
        case .finish(let item): await completions.add(item)
        case .triggered: await gossip.announce(.pendingStarts)
        case .refresh: listTask.request(())
        case .kill(let order): await runner.kill(order)
        case .successor(let run, let time): await runner.expectSuccessor(of: run, at: time)
        // These bypass the event queue.
        case .start, .claimingTimers: break
        }
    }

    private func route(_ update: GossipUpdate) async {
        switch update {
        case .members(let members):
            await updateCandidates(members)
            await sessions.observeNow(
                ifNewAmong: members.aliveNodes.filter { !$0.flags[.sessionLost] }.map(\.name)
            )
        case .signal(.outageQuestion(let question), from: let node):
            await sessions.handle(.asked(question, by: node))
        case .signal(.outagePromise(let question, let peer), from: _):
            await sessions.handle(.promised(question, by: peer))
        case .signal(.kill(let order), from: _):
            await runner.kill(order)
        case .signal(.settled(let shards), from: _):
            await dispatcher.update(.settled(shards.map(\.note)))
        case .signal(.passed(let shards), from: let name):
            await dispatcher.update(.passed(shards.map(\.note), by: name))
        case .signal(.ran(let lastNodes), from: _): await dispatcher.update(.ran(lastNodes))
        case .signal(.pendingStarts, from: _): startWatch.refresh()
        case .signal(.notifier, from: _): notifierWakeUp.signal()
        case .signal(.timers(let hint), from: _): await dispatcher.handle(.timers(.hint(hint)))
        }
    }

    private func watchStarts() async {
        await startWatch.run(polling: store, on: loop, log: log) {
            await dispatcher.handle(.pendingStarts($0, waiting: $1))
        }
    }

    private func route(_ update: SessionManager.Update) async {
        switch update {
        case .signal(let signal, let node): await gossip.send(signal, to: node)
        case .tasksTrusted(let session, let until):
            guard let session, let until else { return await runner.rely(on: nil) }
            let term = settings.session.term
            await runner.rely(on: SessionTrust(session: session, until: until, term: term))
        case .trusted(let session, let until):
            await dispatcher.handle(.trusted(session, until: until))
            if let session { saveSessionTask.request(session) }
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
}

extension VirtualShardProgressReport {
    fileprivate var gossiped: SettledShard { SettledShard(shard: shard, through: through) }
}

extension SettledShard {
    fileprivate var note: VirtualShardProgressReport {
        VirtualShardProgressReport(shard: shard, through: through)
    }
}
