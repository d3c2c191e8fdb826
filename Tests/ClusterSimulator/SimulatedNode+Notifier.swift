// A node's notifier: the real machine, and what `Notifier` and `NotifierReader` do around it.

internal import StoreFixtures
internal import Notifier
internal import Documents
internal import Gossip
internal import LockLease
internal import Manifests
internal import Messages
internal import Operations
internal import PeerNode
internal import Vocabulary
import API

extension SimulatedNode {
    func beginNotifier() {
        // The closure gives every time zone an offset of 0 from UTC.
        notifier = NotifierMachine(name, instanceID: "\(name).\(life)", at: monotonic) { _, _ in 0 }
        notifierWake = nil
        sendToNotifier(.woke(world.gossipMembers, world.alerting?.rules))
    }

    private func sendToNotifier(_ event: NotifierMachine.Event) {
        for action in notifier?.handle(event, at: moment) ?? [] { perform(action) }
        guard let due = notifier?.wakeAt, due != notifierWake else { return }
        notifierWake = due
        world.after(delay(until: due), on: self, "courier") { [unowned self] in
            guard notifierWake == due else { return }
            notifierWake = nil
            sendToNotifier(.woke(world.gossipMembers, world.alerting?.rules))
        }
    }

    private func perform(_ action: NotifierMachine.Action) {
        switch action {
        case .readLeadership: read { [world] in .leadership(world.leadership) }
        case .load: read { [world] in .recoveredState(world.recoveredState) }
        case .readRound(let request): read { [world] in .input(world.input(for: request)) }
        case .commit(let writes): commit(writes)
        case .send(let delivery, _, let sender): send(delivery, by: sender)
        case .log(let note):
            guard case .began = note else { return }
            world.logLine("\(name) is the courier")
            world.alerting?.notifierStarts.append(world.now)
        }
    }

    /// Sends the notifier the result of `question`, as of the first time that the store runs it.
    private func read(_ question: @escaping () -> NotifierMachine.Event) {
        var answer: NotifierMachine.Event?
        ask(.work(isWriting: false) { answer = answer ?? question() }) { [unowned self] reply in
            guard case .done = reply, let answer else {
                return sendToNotifier(.readFailed("\(reply)"))
            }
            sendToNotifier(answer)
        }
    }

    private func commit(_ writes: [LedgerWrite]) {
        var result = CommitResult.done
        // The first write is the condition that this node is still the notifier, and the second is
        // its record. The mutant drops the condition from commits that have further writes.
        let dropsFence = world.mutant == .notifierUnfenced && writes.count > 2
        let kept = dropsFence ? Array(writes.dropFirst()) : writes
        let request = StoreRequest.work(isWriting: true) { [world] () throws(StoreError) in
            do throws(StoreError) { try world.store.model.post(kept, at: world.storeClock) } catch {
                guard case .ledgerChanged = error else { throw error }
                result = .changed(to: world.store.model.ledger[MessageKeys.notifier])
            }
        }
        ask(request) { [unowned self] reply in
            if case .failed(let error) = reply { result = .failed(error) }
            sendToNotifier(.committed(result))
        }
    }

    private func send(_ delivery: MessageDelivery, by sender: NotifierMachine.Sender) {
        let message = delivery.message
        // This is scheduled before the crash point below, so that a crash there drops it.
        world.after(world.draw(1...20), on: self, "deliver") { [unowned self] in
            // A late delivery is not sent; its result is "too late". `wait` is the response time.
            let isLate = delivery.deadline.map { $0 < monotonic } == true
            let (attempt, wait) =
                if !isLate || world.mutant == .deadlineIgnored, let alerting = world.alerting {
                    alerting.request(message, from: index)
                } else { (Attempt(.later, "too late"), Int64(1)) }
            world.after(wait, on: self, "tried") { [unowned self] in
                sendToNotifier(.responded(sender, channel: message.channelKey, attempt))
            }
            mayCrashOrFreeze(.afterDelivery, oneIn: 60)
        }
        world.after(0, on: self, "hand") { [unowned self] in
            mayCrashOrFreeze(.beforeDelivery, oneIn: 60)
        }
    }
}

extension World {
    var gossipMembers: [Member] {
        nodes.map { node in
            let state: MemberState = node.isUp && !node.isFrozen ? .alive : .failed
            var member = Member(
                name: node.name,
                role: .node,
                address: PeerAddress(""),
                tags: node.tags,
                version: MemberVersion(bootEpoch: 1, incarnation: 0, state: state)
            )
            let status = node.dispatch.status
            member.load = MemberLoad(running: UInt32(status.openRuns), slots: UInt32(status.slots))
            return member
        }
    }

    fileprivate var leadership: Leadership {
        let living = store.model.sessions.filter { $0.isLive && !$0.isGone }.map(\.node.name.text)
        return Leadership(record: store.model.ledger[MessageKeys.notifier], liveNodes: Set(living))
    }

    var storedIncidents: [Incident] {
        stored(under: MessageKeys.incidents).compactMap { Incident(document(at: $0)) }
    }

    private func stored(under prefix: String) -> [String] {
        store.model.ledger.keys.filter { $0.utf8.starts(with: prefix.utf8) }.sorted()
    }

    private func document(at key: String) -> Value {
        store.model.ledger[key].flatMap { try? JSON.parse($0) } ?? .null
    }

    var recoveredState: RecoveredState {
        var recoveredState = RecoveredState()
        recoveredState.incidents = storedIncidents
        recoveredState.messages = stored(under: MessageKeys.outbox).map { key in
            let id = String(key.dropFirst(MessageKeys.outbox.count))
            var message = Message(
                document(at: MessageKeys.state(id)),
                document: document(at: MessageKeys.document(id))
            )
            if mutant == .sendingForgotten { message.state = .waiting }
            return message
        }
        return recoveredState
    }

    fileprivate func input(for request: RoundRequest) -> RoundInput {
        var input = RoundInput(rules: alerting?.rules ?? MessageRules())
        let events = alerting?.events ?? []
        let lastSeen = request.checkpoint.position.flatMap { seen in
            events.lastIndex { $0.position <= seen }
        }
        let firstUnseen = lastSeen.map { $0 + 1 } ?? 0
        input.batches = events[firstUnseen...].prefix(RoundInput.batchLimit).map { batch in
            RoundInput.Batch(
                batch.events.map { fact($0, at: batch.at) },
                position: batch.position,
                at: batch.at
            )
        }
        // The rest is read only in a round that includes a scan.
        guard let incidents = request.scanned else { return input }
        var snapshot = ScanSnapshot()
        for incident in incidents {
            guard let key = incident.topic.job else { continue }
            snapshot.subjects[incident.id] =
                job(key).map {
                    .job($0.uid, isPaused: $0.job.isPaused(at: storeClock), ended: nil)
                } ?? .gone
        }
        let starts = waitingStarts
        if judge != nil {
            // As on a real node, a self-check is reported once it has failed twice in a row.
            input.failedChecks = nodes.filter { $0.isUp && $0.failedSelfChecks > 1 }.map {
                FailedCheck(of: $0.name, check: .background, reason: .relaying("a call fails"))
            }
            if setup.listsOverdueWork { snapshot.obligations = obligations }
            snapshot.jobs = timerSnapshots
        }
        let watched = request.watched.union(starts.keys).sorted()
        snapshot.jobs += snapshots(of: watched.filter { job($0)?.job.spec.timers == nil })
        input.snapshot = snapshot
        return input
    }

    var waitingStarts: [ObjectKey: [PendingStart]] {
        Dictionary(grouping: store.model.waiting, by: \.name)
    }

    func job(_ key: ObjectKey) -> (uid: UID, job: Job)? {
        guard let record = store.model.object(key), !record.isDeleted else { return nil }
        if bodies[record.digest] == nil {
            bodies[record.digest] = try? JobDocument.decodeBody(record.body)
        }
        return bodies[record.digest].map { (record.uid, $0) }
    }

    private func fact(_ event: RunEvent, at time: Instant) -> RunFact {
        let spec = job(event.name).flatMap { $0.uid == event.job ? $0.job.spec : nil }
        switch event {
        case .claimed(let run): return .started(run)
        case .skipped(let uid, let name, let range):
            return .skipped(SkippedTimes(range, of: name, uid: uid, job: spec, at: time))
        case .ended(let run, var consequence):
            if mutant == .retryGuessed, !run.cause.isShard { consequence = .unrecorded }
            if mutant == .partForWhole, consequence == .shardsPending {
                consequence = .finished(run.state)
            }
            return .ended(RunEnd(run, consequence, job: spec))
        }
    }
}
