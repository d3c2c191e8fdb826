// A master with a simulated user, who creates, edits, pauses and deletes jobs, and starts and kills
// runs.

internal import StoreFixtures
internal import LockLease
internal import Manifests
internal import Membership
internal import Vocabulary

/// One master, which timestamps edits as the product does: by the majority of clocks.
final class SimulatedMaster {
    unowned let world: World
    var clock = NodeClock(bootBase: 0)
    private var requestCount = 0
    private(set) var names: [String] = []
    /// While this is set, the user edits nothing.
    var isIdle = false
    /// The time from which each edit claims to be in force.
    ///
    /// A new job has none, since it is in force from its commit.
    private(set) var declaredAt: [RequestID: Instant] = [:]
    /// When each edit was first sent, in true time: it may take several tries.
    private(set) var begunAt: [RequestID: Int64] = [:]

    init(_ world: World) { self.world = world }

    static let tenant = "t"

    func key(_ name: String) -> ObjectKey { ObjectKey(tenant: Self.tenant, kind: .job, name: name) }

    private func request() -> RequestID {
        requestCount += 1
        return RequestID("edit \(requestCount)")
    }

    /// Makes a job; it is there at once.
    func create(_ name: String, _ job: Job, uid: UID) {
        names.append(name)
        put(job, key(name), expecting: .absent, uid: uid, declaredAt: nil)
    }

    func create(_ name: String, _ calendar: CalendarSpec) {
        let edit = ObjectEdit(
            key: ObjectKey(tenant: Self.tenant, kind: .calendar, name: name),
            expecting: .absent,
            uid: UID(name),
            change: .put(
                body: CalendarDocument.encodeBody(CalendarBody(spec: calendar)),
                policy: nil
            )
        )
        commit([edit], declaredAt: nil)
    }

    /// Makes the jobs of a graph in one commit; they are not among ``names``.
    func create(_ graph: JobGraph?) {
        put(graph, expecting: (graph?.members ?? [:]).mapValues { _ in .absent })
    }

    /// Commits the jobs of `graph` that `expected` names, each with its expectation.
    func put(_ graph: JobGraph?, expecting expected: [String: EditExpectation]) {
        let members = (graph?.members ?? [:]).sorted { $0.key < $1.key }
        let edits = members.compactMap { name, member -> ObjectEdit? in
            guard let expectation = expected[name] else { return nil }
            let body = JobDocument.encodeBody(member.job)
            world.bodies[ChainDigest.digest(ofBody: body)] = member.job
            return ObjectEdit(
                key: key(name),
                expecting: expectation,
                uid: member.uid,
                change: .put(body: body, policy: ClaimPolicy(member.job))
            )
        }
        commit(edits, declaredAt: nil)
    }

    /// The timestamp for an edit: the master's clock, corrected by those of the nodes.
    private var moment: Instant {
        let ours = clock.wall(at: world.now)
        let others = world.nodes.filter(\.isUp).map { node in
            Duration.milliseconds(node.clock.wall(at: world.now) - ours)
        }
        let correction = ClockWatch.correction(among: others)
        return world.instant(ours)
            .advanced(by: world.mutant == .masterClockBelieved ? .zero : correction)
    }

    /// Whether most clocks, counting this one, are within 450 ms of true time.
    ///
    /// Otherwise ``moment`` could be wrong, so the simulated user makes no edit.
    private var isTimeKnown: Bool {
        let errors =
            world.nodes.filter(\.isUp).map { $0.clock.error(at: world.now) }
            + [clock.error(at: world.now)]
        return 2 * errors.count { abs($0) <= 450 } > errors.count
    }

    /// Reads a job, edits it, and commits if nobody was faster; a `nil` from `change` deletes it.
    func edit(_ name: String, _ change: @escaping (Job, Instant) -> Job?) {
        guard !isIdle else { return }
        world.send(.object(key(name)), from: World.masterIndex) { [unowned self] reply in
            guard case .object(let record?) = reply, !record.isDeleted,
                let job = world.job(of: record), isTimeKnown
            else { return }
            let now = moment
            guard let edited = change(job, now) else {
                return commit([delete(record)], declaredAt: now)
            }
            put(
                world.mutant == .editWithoutEras ? edited.withoutEras : edited,
                record.key,
                expecting: .version(record.version),
                uid: record.uid,
                declaredAt: now
            )
        }
    }

    private func delete(_ record: ObjectRecord) -> ObjectEdit {
        ObjectEdit(
            key: record.key,
            expecting: .version(record.version),
            uid: record.uid,
            change: .delete
        )
    }

    private func put(
        _ job: Job,
        _ key: ObjectKey,
        expecting: EditExpectation,
        uid: UID,
        declaredAt: Instant?
    ) {
        let body = JobDocument.encodeBody(job)
        world.bodies[ChainDigest.digest(ofBody: body)] = job
        let edit = ObjectEdit(
            key: key,
            expecting: expecting,
            uid: uid,
            change: .put(body: body, policy: ClaimPolicy(job))
        )
        commit([edit], declaredAt: declaredAt)
    }

    private func commit(_ edits: [ObjectEdit], declaredAt: Instant?) {
        send(edits, request(), declaredAt, tries: 12)
    }

    /// Commits `edits` and sends the batch to the nodes; retries each second if the store is away.
    private func send(
        _ edits: [ObjectEdit],
        _ id: RequestID,
        _ declaredAt: Instant?,
        tries: Int
    ) {
        if let declaredAt { self.declaredAt[id] = declaredAt }
        if begunAt[id] == nil { begunAt[id] = world.now }
        world.send(.commit(edits, id), from: World.masterIndex) { [unowned self] reply in
            switch reply {
            case .committed(let batch):
                for record in batch.records {
                    world.inspector.acknowledged(record.uid, record.revision, at: world.now)
                }
                world.logLine("edit of \(edits[0].key.name): \(batch.position.revision)")
                for node in world.nodes where node.isUp {
                    world.carry(from: World.masterIndex, to: node, "batch") { [unowned node] in
                        node.receive(batch)
                    }
                }
            case .failed(let error) where error.isConnectivityFailure && tries > 0:
                world.after(1_000, "again") { [unowned self] in
                    send(edits, id, declaredAt, tries: tries - 1)
                }
            default: break
            }
        }
    }

    func startByHand(_ name: String) {
        let id = request()
        world.send(.pendingStart(key(name), id), from: World.masterIndex) { _ in }
    }

    /// Kills a run that is open now: recorded, and sent ahead to its node.
    func killAny() {
        let open = world.store.model.openRuns
        guard !open.isEmpty else { return }
        let run = world.pick(open)
        let order = KillOrder(
            run: run.id,
            author: "somebody",
            grace: world.draw(0...1) == 0 ? nil : .seconds(1),
            requestedAt: world.instant(world.now)
        )
        world.send(.kill(order), from: World.masterIndex) { [unowned self] reply in
            guard case .runs = reply else { return }
            for node in world.nodes where node.isUp && node.name == run.node {
                world.carry(from: World.masterIndex, to: node, "kill") { [unowned node] in
                    node.kill(order)
                }
            }
        }
    }
}

extension Job {
    var withoutEras: Job {
        var job = self
        job.eras = []
        return job
    }
}
