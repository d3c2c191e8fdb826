import StoreFixtures
import LockLease
import TestSupport
import Testing
import Vocabulary

/// The same calls to the model and to a back end, which must answer alike.
@Suite struct `Random calls` {
    @Test(.tags(.randomized), arguments: BackEnd.real)
    func `return the same results as the model`(_ backEnd: BackEnd) async throws {
        for seed: UInt64 in 1...12 {
            var pair = try Pair(seed: seed, backEnd)
            for step in 0..<250 {
                let (call, model, real) = try await pair.step()
                guard model == real else {
                    Issue.record("seed \(seed), step \(step), \(call):\n\(model)\n\(real)")
                    return
                }
                guard step % 10 == 9 else { continue }
                let (modelEvents, realEvents) = try await pair.events()
                #expect(modelEvents == realEvents, "seed \(seed), step \(step)")
            }
            let (model, real) = try await pair.everything()
            #expect(model == real, "seed \(seed)")
            #expect(pair.won.count > 15, "seed \(seed) won too little to say anything")
        }
    }
}

/// Two stores, the clock both read, and what a random caller remembers of their answers.
private struct Pair {
    typealias Call = @Sendable (any LeaseStore) async throws -> String

    let clock = ManualClock(at: StoreFixture.start)
    let model: InMemoryLeaseStore
    let stores: StorePair
    /// The back end's process for this step, chosen at random to expose stale caches.
    var real: any LeaseStore
    var random: SeededGenerator
    var idCount = 0
    /// Every run that was ever open between two calls.
    var won: Set<RunID> = []

    var jobs: [ObjectRecord] = []
    var calendars: [ObjectRecord] = []
    var sessions: [SessionID] = []
    var grants: [(session: SessionID, grant: Grant)] = []
    /// How far the events of both were read.
    var seen: (model: EventPosition?, real: EventPosition?)
    /// Maps the model's ids of pending starts to the back end's, since each numbers its own.
    var startIDs: [PendingStartID: PendingStartID] = [:]
    /// Sent again now and then, as after a lost answer.
    var lastCall: (name: String, call: Call)?

    static let names = ["a", "b", "c", "d"]

    init(seed: UInt64, _ backEnd: BackEnd) throws {
        random = SeededGenerator(seed: seed)
        let clock = clock
        stores = try backEnd.open(clock, requestMemory: .seconds(300))
        real = stores.store
        model = InMemoryLeaseStore(requestMemory: .seconds(300)) { clock.now }
    }

    /// Makes one random call to both; answers what was called and what they said.
    mutating func step() async throws -> (call: String, model: String, real: String) {
        real = Bool.random(using: &random) ? stores.store : stores.other
        clock.advance(by: .milliseconds(Int64.random(in: 0...20_000, using: &random)))
        if Int.random(in: 0..<15, using: &random) == 0, let (name, call) = lastCall {
            return try await make(call, as: "again \(name)")
        }
        let (name, call) = try await next()
        lastCall = (name, call)
        let outcomes = try await make(call, as: name)
        try await learn()
        return outcomes
    }

    private mutating func make(
        _ call: Call,
        as name: String
    ) async throws -> (call: String, model: String, real: String) {
        let expected = await answer(model, call)
        let found = await answer(real, call)
        let waiting = await model.pendingStarts(in: nil, limit: 1_000)
        // The call has made new pending starts, whose ids in both stores must be paired.
        if waiting.contains(where: { startIDs[$0.id] == nil }) {
            // Both stores number a call's new starts in the same order, so sorting pairs them.
            let known = Set(startIDs.values)
            let theirs = try await real.pendingStarts(.tenant(nil), limit: 1_000).pendingStarts.map(
                \.id
            )
            let ours = waiting.map(\.id).filter { startIDs[$0] == nil }
            startIDs.merge(zip(ours.sorted(), theirs.filter { !known.contains($0) }.sorted())) {
                $1
            }
        }
        return (name, expected, inModelIDs(found))
    }

    /// Replaces the back end's ids of pending starts in `text` by those of the model.
    private func inModelIDs(_ text: String) -> String {
        let models = Dictionary(uniqueKeysWithValues: startIDs.map { ($1.rawValue, $0.rawValue) })
        guard models.contains(where: { $0 != $1 }) else { return text }
        let digits = UInt8(ascii: "0")...UInt8(ascii: "9")
        return text.utf8.split(separator: UInt8(ascii: " "), omittingEmptySubsequences: false).map {
            word in
            let number = word.prefix(while: digits.contains)
            let id = Int64(String(decoding: number, as: UTF8.self)).flatMap { models[$0] }
            let rest = String(decoding: id == nil ? word : word[number.endIndex...], as: UTF8.self)
            return (id.map(String.init) ?? "") + rest
        }.joined(separator: " ")
    }

    /// The id by which a store knows the model's pending start `id`.
    private func idInStore(of id: PendingStartID) -> @Sendable (any LeaseStore) -> PendingStartID {
        let theirs = startIDs[id] ?? id
        return { $0 is InMemoryLeaseStore ? id : theirs }
    }

    private func answer(_ store: any LeaseStore, _ call: Call) async -> String {
        do {
            return try await call(store)
        } catch {
            return "throws \(error)"
        }
    }

    /// Updates what the caller knows from the model; one time in four a part is left stale.
    private mutating func learn() async throws {
        if Int.random(in: 0..<4, using: &random) > 0 {
            let records = await model.snapshot(after: nil, limit: 100).records
            jobs = records.filter { $0.key.kind == .job }
            calendars = records.filter { $0.key.kind == .calendar }
        }
        let live = await model.sessions()
        if Int.random(in: 0..<4, using: &random) > 0 { sessions = live.map(\.id) }
        var filter = RunFilter()
        filter.states = [.open]
        grants = await model.runs(filter).map { run in
            let grant = Grant(
                run: run.id,
                key: run.key,
                cause: run.cause,
                fence: run.fence,
                digest: .zero
            )
            return (run.session, grant)
        }
        won.formUnion(grants.map(\.grant.run))
    }

    private mutating func id(_ prefix: String) -> String {
        idCount += 1
        return prefix + String(repeating: "0", count: 6 - "\(idCount)".count) + "\(idCount)"
    }

    /// Chooses the next call; the width of each range is its probability in percent.
    private mutating func next() async throws -> (String, Call) {
        switch Int.random(in: 0..<100, using: &random) {
        case ..<11: commit()
        case ..<23: openSession()
        case ..<26: renew()
        case ..<28: try await expire()
        case ..<29: close()
        case ..<34: takeOver()
        case ..<68: try await claimInstants()
        case ..<78: try await claimStart()
        case ..<90: finish()
        case ..<93: pendingStart()
        case ..<95: backfill()
        case ..<97: kill()
        case ..<98: await cancel()
        case ..<99 where Int.random(in: 0..<6, using: &random) == 0:
            ("acceptHistory", { "\(try await $0.acceptHistory().head)" })
        default: ("prune", { store in "\(try await store.prune(Self.retention))" })
        }
    }

    private mutating func cancel() async -> (String, Call) {
        let job = jobs.randomElement(using: &random)?.uid ?? UID("none")
        let waiting = await model.pendingStarts(of: job).randomElement(using: &random)
        let id = waiting?.id ?? PendingStartID(1)
        let startID = idInStore(of: id)
        return (
            "cancel \(id)",
            { "\(try await $0.cancel(startID($0), of: job, by: "ann").map { "\($0)" } ?? "none")" }
        )
    }

    private static var retention: StoreRetention {
        var retention = StoreRetention()
        retention.skips = .seconds(600)
        retention.tombstones = .seconds(400)
        retention.batches = 10
        return retention
    }

    private mutating func anyPolicy() -> ClaimPolicy {
        let overlaps: [OverlapPolicy] = [
            .forbid, .queue, .replace, .allow(limit: 2), .allow(limit: nil),
        ]
        let losses: [NodeLossPolicy] = [.lost, .retry(limit: 1)]
        return StoreFixture.policy(
            overlaps.randomElement(using: &random) ?? .forbid,
            retries: Int.random(in: 0...2, using: &random),
            nodeLoss: losses.randomElement(using: &random) ?? .lost,
            isEnabled: Int.random(in: 0..<7, using: &random) > 0,
            keep: 30
        )
    }

    private mutating func commit() -> (String, Call) {
        let count = Int.random(in: 1...2, using: &random)
        var edits = (0..<count).map { _ in
            let name = Self.names.randomElement(using: &random) ?? "a"
            let version = Version(Int64.random(in: 1...4, using: &random))
            let expectations: [EditExpectation] = [.any, .any, .any, .absent, .version(version)]
            let isDeleting = Int.random(in: 0..<8, using: &random) == 0
            let body = Array("\(idCount)".utf8)
            return ObjectEdit(
                key: StoreFixture.key(name),
                expecting: expectations.randomElement(using: &random) ?? .any,
                uid: UID(id("uid-")),
                change: isDeleting ? .delete : .put(body: body, policy: anyPolicy())
            )
        }
        if Int.random(in: 0..<4, using: &random) == 0 {
            let isDeleting = Int.random(in: 0..<4, using: &random) == 0 && !calendars.isEmpty
            let body = Array("\(Int.random(in: 0...2, using: &random))".utf8)
            edits.append(
                ObjectEdit(
                    key: ObjectKey(tenant: "default", kind: .calendar, name: "c"),
                    expecting: .any,
                    uid: UID(id("uid-")),
                    change: isDeleting ? .delete : .put(body: body, policy: nil)
                )
            )
        }
        let request = RequestID(id("request-"))
        return (
            "commit",
            { [edits] in "\(try await $0.commit(edits, id: request, author: "ann"))" }
        )
    }

    private mutating func openSession() -> (String, Call) {
        let node = StoreFixture.node(Self.names.randomElement(using: &random) ?? "a")
        return ("openSession", { "\(try await $0.openSession(node, term: .seconds(10)))" })
    }

    private mutating func anySession() -> SessionID {
        sessions.randomElement(using: &random) ?? SessionID(77)  // Any id will do if none is known.
    }

    private mutating func renew() -> (String, Call) {
        let session = anySession()
        return (
            "renew",
            {
                // How writes are counted is each back end's own.
                let renewal = try await $0.renew(session)
                return "\(renewal.beat) \(renewal.head) \(renewal.kills)"
            }
        )
    }

    private mutating func expire() async throws -> (String, Call) {
        let session = anySession()
        let seen = await model.sessions().first { $0.id == session }?.beat ?? Beat(0)
        // Half of the calls pass an outdated beat.
        let beat = Beat(seen.rawValue - Int64.random(in: 0...1, using: &random))
        return ("expire", { "\(try await $0.expire(session, observed: beat))" })
    }

    private mutating func close() -> (String, Call) {
        let session = anySession()
        return ("close", { "\(try await $0.closeSession(session))" })
    }

    private mutating func takeOver() -> (String, Call) {
        let (dead, taker) = (anySession(), anySession())
        let limit = Int.random(in: 1...3, using: &random)
        return ("takeOver", { "\(try await $0.takeOver(dead, by: taker, limit: limit))" })
    }

    private mutating func claimInstants() async throws -> (String, Call) {
        var items: [ClaimItem] = []
        for job in jobs.shuffled(using: &random).prefix(2) {
            let at = await model.cursors(of: [job.uid])[job.uid] ?? StoreFixture.start
            // One claim in nine deliberately begins a second after the job's cursor.
            let from = at.advanced(by: .seconds(Int.random(in: 0..<9, using: &random) == 0 ? 1 : 0))
            let count = Int64.random(in: 0...3, using: &random)
            let cause: Cause = Bool.random(using: &random) ? .catchUp : .schedule
            let runs = (0..<count).map { index in
                PlannedRun(
                    scheduledTime: from.advanced(by: .seconds(index + 1)),
                    run: RunID(id("run-")),
                    cause: cause
                )
            }
            let end = from.advanced(by: .seconds(count + 2))
            // Each claim has `count` runs, one a second, and then skips two more seconds.
            let skip = SkipRange(
                from: from.advanced(by: .seconds(count)),
                through: end,
                count: 2,
                reason: .misfire
            )
            let subject = ClaimItem.Subject.scheduledTimes(
                from: from,
                to: end,
                runs: runs,
                skips: [skip]
            )
            let namesCalendars = Int.random(in: 0..<3, using: &random) == 0
            let marks = calendars.map { CalendarVersion(name: $0.key.name, digest: $0.digest) }
            items.append(
                ClaimItem(
                    job: job.uid,
                    revision: job.revision,
                    subject: subject,
                    calendars: namesCalendars ? marks : []
                )
            )
        }
        return claim(items)
    }

    private mutating func claimStart() async throws -> (String, Call) {
        let all = await model.startOutlook(perJob: 100).due
        // This arbitrary id is claimed only if no start is due.
        let id = PendingStartID(Int64.random(in: 1...30, using: &random))
        let chosen = all.randomElement(using: &random)
        guard let job = jobs.first(where: { $0.uid == chosen?.key.job }) ?? jobs.first else {
            return claim([])
        }
        let run = RunID(self.id("run-"))
        let startID = idInStore(of: chosen?.id ?? id)
        return claim { store in
            [
                ClaimItem(
                    job: job.uid,
                    revision: job.revision,
                    subject: .pendingStart(startID(store), run: run)
                )
            ]
        }
    }

    private mutating func claim(_ items: [ClaimItem]) -> (String, Call) { claim { _ in items } }

    private mutating func claim(
        items: @escaping @Sendable (any LeaseStore) -> [ClaimItem]
    ) -> (String, Call) {
        let session = anySession()
        let request = RequestID(id("request-"))
        return ("claim", { "\(try await $0.claim(session, id: request, items: items($0)))" })
    }

    private mutating func finish() -> (String, Call) {
        let states: [RunState] = [.succeeded, .failed, .failed, .timedOut, .killed]
        var session = anySession()
        let completions = grants.shuffled(using: &random).prefix(2).map { owner, grant in
            // The call uses the last run's session, which may not own the other run.
            session = owner
            let wrong = Int.random(in: 0..<10, using: &random) == 0
            return Completion(
                run: grant.run,
                fence: wrong ? FencingToken(0) : grant.fence,
                state: states.randomElement(using: &random) ?? .failed,
                exit: .signal(9),
                ending: RunEnding(Reasons.endings.exited(3).adding(note: .relaying("because"))),
                retryDelay: .seconds(Int64.random(in: 0...30, using: &random))
            )
        }
        let owner = session
        return ("finish", { "\(try await $0.finish(owner, completions: completions))" })
    }

    private mutating func pendingStart() -> (String, Call) {
        let key = StoreFixture.key(Self.names.randomElement(using: &random) ?? "a")
        let request = RequestID(id("request-"))
        return ("trigger", { "\(try await $0.addManualStart(key, id: request, author: "bob"))" })
    }

    private mutating func backfill() -> (String, Call) {
        let key = StoreFixture.key(Self.names.randomElement(using: &random) ?? "a")
        let request = RequestID(id("request-"))
        let start = clock.now.advanced(by: .seconds(Int64.random(in: -60...5, using: &random)))
        let order = BackfillOrder(
            job: key,
            scheduledTimes: (0..<4).map { start.advanced(by: .seconds($0)) },
            isRerun: Bool.random(using: &random),
            isDryRun: Int.random(in: 0..<4, using: &random) == 0
        )
        return ("backfill", { "\(try await $0.backfill(order, id: request, author: "eve"))" })
    }

    private mutating func kill() -> (String, Call) {
        // If no run is open, an id is guessed, which is that of an ended run or of none.
        let number = Int.random(in: 0...max(1, idCount), using: &random)
        let zeros = String(repeating: "0", count: 6 - "\(number)".count)
        let run = grants.randomElement(using: &random)?.grant.run ?? RunID("run-\(zeros)\(number)")
        let order = KillOrder(run: run, author: "eve", grace: nil, requestedAt: clock.now)
        return ("kill", { "\(String(describing: try await $0.kill(order)))" })
    }

    /// The run events of either store since the last call; those of one commit in any order.
    mutating func events() async throws -> ([String], [String]) {
        let told = try await Self.events(of: model, after: &seen.model)
        return (told, try await Self.events(of: real, after: &seen.real))
    }

    private static func events(
        of store: any LeaseStore,
        after position: inout EventPosition?
    ) async throws -> [String] {
        // On the first call, or if the events are gone, reading starts at the present position.
        guard let start = position,
            let batches = try await store.events(after: start, limit: 10_000)
        else {
            position = try await store.eventHead()
            return []
        }
        position = batches.last?.position ?? start
        return batches.flatMap(\.events).map { "\($0)" }.sorted()
    }

    /// All that can be read from both.
    func everything() async throws -> (String, String) {
        let call: Call = { store in
            var parts: [String] = []
            let list = try await store.snapshot(after: nil, limit: 1_000)
            parts.append("\(list)")
            for record in list.records {
                let at = try await store.cursors(of: [record.uid])
                let skips = try await store.skips(
                    of: record.uid,
                    from: .epoch,
                    through: StoreFixture.at(10_000_000),
                    limit: 10_000
                )
                parts.append("\(at) \(skips)")
            }
            parts.append("\(try await store.sessions())")
            var filter = RunFilter()
            filter.limit = 10_000
            parts.append("\(try await store.runs(filter))")
            parts.append("\(try await store.lastFailures(in: "default"))")
            var outlook = try await store.startOutlook(perJob: 1_000)
            // A dictionary prints in no fixed order, so it is printed apart, sorted.
            let counts = outlook.waiting.sorted { $0.key < $1.key }
            outlook.waiting = [:]
            parts.append("\(outlook) \(counts)")
            parts.append("\(try await store.pulse())")
            let head = list.position.revision
            // Pruning keeps the last 10 commits, so both stores still have those after `floor`.
            let floor = Revision(epoch: head.epoch, sequence: max(10, head.sequence) - 10)
            parts.append("\(try await store.changes(after: floor, limit: 100))")
            return parts.joined(separator: "\n")
        }
        return (await answer(model, call), inModelIDs(await answer(real, call)))
    }
}
