// The feed of several topics, without HTTP.

import StoreFixtures
import API
import Documents
import HTTPService
import JobList
import LockLease
import Manifests
import Platform
import TestSupport
import Testing
import Vocabulary

@testable import Gossip
@testable import ListFixtures
@testable import MemberAPI

@Suite struct `The feed of topics` {
    let folder: ListFolder
    let replica: Replica
    let store = InMemoryLeaseStore { SystemClock.wall }

    init() throws {
        folder = try ListFolder()
        replica = try Replica(ReplicaSettings(path: folder.database))
    }

    /// What a member answers, and the events that it sends until `isEnough`.
    private func follow(
        _ topics: String,
        since place: String? = nil,
        tenant: String = "*",
        members: [Member] = [],
        until isEnough: ([Value]) -> Bool
    ) async throws -> [Value] {
        var query = [(name: "topics", value: topics)]
        if let place { query.append((name: "since", value: place)) }
        let request = HTTPRequest(method: "GET", path: "/v1/events", query: query, headers: [])
        let principal = Principal(name: "test", tenant: tenant, role: .admin)
        let call = Call(request: request, principal: principal, tenant: "default", captures: [:])
        let feed = TopicFeed(feed: ChangeFeed(replica), store: store) { members }
        let response = try await feed.respond(call, topics: call.values("topics"))
        guard case .stream(let body) = response.body else { return [] }
        defer { body.cancel() }
        var events: [Value] = []
        while !isEnough(events), let bytes = try await body.next() {
            events += try bytes.split(separator: 0x0A).map { try JSON.parse(Array($0)) }
        }
        return events
    }

    /// The events other than bookmarks, each as its kind, name and state.
    private func summaries(_ events: [Value]) -> [String] {
        events.filter { $0["type"]?.string != "bookmark" }.map { event in
            let object = event["object"]
            let name = object?["job"]?.string ?? object?["name"]?.string ?? ""
            return "\(event["kind"]?.string ?? "") \(name) \(object?["state"]?.string ?? "")"
        }
    }

    private func position(of event: Value?) -> String? { event?["rev"]?.string }

    @Test func `begins with a bookmark, and resumes from the position of any event`() async throws {
        let start = try await follow("runs") { !$0.isEmpty }
        #expect(start.map { $0["type"]?.string } == ["bookmark"])
        try await run("a", "b")
        let events = try await follow("runs", since: position(of: start[0])) {
            summaries($0).count == 4
        }
        #expect(
            summaries(events).sorted() == [
                "run a running", "run a succeeded", "run b running", "run b succeeded",
            ]
        )
        // A client that resumes after any of the four events gets exactly the remaining ones.
        for cut in 0..<3 {
            let told = events.filter { $0["type"]?.string != "bookmark" }
            let rest = try await follow("runs", since: position(of: told[cut])) {
                summaries($0).count == 3 - cut
            }
            #expect(summaries(rest) == Array(summaries(told)[(cut + 1)...]))
        }
    }

    @Test(arguments: ManifestKind.allCases)
    func `has a topic for each kind of object`(kind: ManifestKind) throws {
        #expect(try FeedTopics([kind.plural]).kinds == [kind.objectKind])
    }

    @Test func `tells each tenant of its own runs only`() async throws {
        let start = try await follow("runs") { !$0.isEmpty }
        try await run("theirs", tenant: "other")
        try await run("ours")
        let events = try await follow("runs", since: position(of: start[0]), tenant: "default") {
            summaries($0).count == 2
        }
        #expect(summaries(events) == ["run ours running", "run ours succeeded"])
    }

    @Test func `closes when one of its parts cannot go on, rather than keep silent about it`()
        async throws
    {
        let topics = try FeedTopics(["jobs", "nodes"])
        let start = FeedPosition(list: .zero)
        let body = TopicBody(topics, tenants: nil, from: start, form: .lines)
        _ = await body.next()  // The opening bookmark.
        // A part that ends as broken must end the whole stream.
        body.follow { .broken }
        #expect(await body.next() == nil)
    }

    @Test func `sends every node once, and then only changes`() async throws {
        let node = Member(
            name: NodeName("n1"),
            role: .node,
            address: PeerAddress("127.0.0.1:1"),
            version: MemberVersion(bootEpoch: 1, incarnation: 1, state: .alive)
        )
        let events = try await follow("nodes", members: [node]) { summaries($0).count == 1 }
        #expect(summaries(events) == ["node n1 alive"])
        // A node is reported when it is new, when it changes, and without a view when it is gone.
        var changes = NodeChanges(showing: TagFilter(for: .anonymous))
        #expect(changes.next([node]).count == 1)
        #expect(changes.next([node]).isEmpty)
        var draining = node
        draining.flags = .draining
        #expect(changes.next([draining]).map(\.view?.isDraining) == [true])
        #expect(changes.next([]).map(\.view) == [nil])
    }

    @Test(
        arguments: [
            // Each row has a tenant, the app tags that it sees, and its view of `rota.tenants`.
            ("shop", ["app.shop:cart", "gone.shop:old"], "shop"),
            ("shop/eu", ["app.shop/eu:cart"], ""),
            ("default", ["app.mail", "gone.fax"], "default"),
            ("bank", ["app.bank:pay"], "bank"),
        ] as [(String, [String], String)]
    )
    func `hides the node tags that are about other tenants`(
        tenant: String,
        apps: [String],
        served: String
    ) async throws {
        var node = Member(
            name: NodeName("n1"),
            role: .node,
            address: PeerAddress("127.0.0.1:1"),
            version: MemberVersion(bootEpoch: 1, incarnation: 1, state: .alive)
        )
        let gone = "\(Instant(unixMilliseconds: 1_700_000_000_123))"
        // An app's tag is `app.TENANT:APP` or `gone.TENANT:APP`. Without a tenant, it belongs to
        // `default` if its value is a build number or a time, as that of `app.mail` is. So
        // `app.tier` is a user's own tag, which every tenant sees.
        node.tags = [
            "app.shop:cart": "1", "gone.shop:old": gone, "app.shop/eu:cart": "2", "app.mail": "0",
            "gone.fax": gone, "app.bank:pay": "3", "rota.tenants": "bank,default,shop",
            "app.tier": "web", "disk.count": "2",
        ]
        func tags(seenIn tenant: String) async throws -> [String: String] {
            let events = try await follow("nodes", tenant: tenant, members: [node]) {
                summaries($0).count == 1
            }
            return (events.last?["object"]?["tags"]?.object ?? [:]).compactMapValues(\.string)
        }
        let seen = try await tags(seenIn: tenant)
        #expect(Set(seen.keys) == Set(apps + ["app.tier", "disk.count", "rota.tenants"]))
        #expect(seen["rota.tenants"] == served)
        #expect(try await tags(seenIn: "*") == node.tags)
    }

    @Test func `refuses an unknown topic and an expired position`() async throws {
        let wrong = await #expect(throws: Problem.self) {
            try await follow("runs,job") { _ in true }
        }
        #expect(wrong?.hint == "Did you mean jobs?")
        let old = await #expect(throws: Problem.self) {
            // This position is in epoch 7 of the run events, which the store does not have.
            try await follow("runs", since: "1.1~7.3") { _ in true }
        }
        #expect(old?.kind == .revisionExpired)
    }

    @Test func `waits until the last old member has gone`() async throws {
        var node = Member(
            name: NodeName("n3"),
            role: .node,
            address: PeerAddress("127.0.0.1:1"),
            version: MemberVersion(bootEpoch: 1, incarnation: 1, state: .alive),
            release: "0.1.0"
        )
        // Release 0.1.0 does not report run events, so the topic `runs` would be incomplete.
        let refused = await #expect(throws: Problem.self) {
            try await follow("runs", members: [node]) { _ in true }
        }
        #expect(refused?.hint == "Update n3 first")
        // The rest works as before, and so does this once the node is updated, or gone.
        _ = try await follow("nodes", members: [node]) { !$0.isEmpty }
        node.release = rotaVersion
        _ = try await follow("runs", members: [node]) { !$0.isEmpty }
        node.release = "0.1.0"
        node.version.state = .left
        _ = try await follow("runs", members: [node]) { !$0.isEmpty }
    }

    /// A position is the job list's revision, then optionally `~EPOCH.COMMIT` of the run events.
    ///
    /// A third number counts the events of that commit that were delivered; it is never 0.
    @Test(arguments: ["1.4172", "1.4172~1.88231", "1.4172~2.88231.5"])
    func `parses and prints its positions`(_ text: String) {
        #expect(FeedPosition(text)?.description == text)
    }

    @Test(arguments: ["", "1", "1.2~", "1.2~3", "1.2~3.4.0", "1.2~3.4.5.6", "1.2~x.1", "~1.2"])
    func `refuses a malformed position`(_ text: String) {
        #expect(FeedPosition(text) == nil)
    }

    // MARK: Runs

    /// Claims one run of each job in one commit, and ends them in another.
    private func run(_ names: String..., tenant: String = "default") async throws {
        let policy = ClaimPolicy(
            isEnabled: true,
            overlap: .allow(limit: nil),
            retries: RetryPolicy(),
            nodeLoss: .lost,
            keep: Retention()
        )
        let edits = names.map { name in
            ObjectEdit(
                key: ObjectKey(tenant: tenant, kind: .job, name: name),
                expecting: .any,
                uid: UID("uid-\(name)"),
                change: .put(body: [], policy: policy)
            )
        }
        let id = RequestID(names.joined())
        let jobs = try await store.commit(edits, id: id, author: "ann").records
        let node = NodeIdentity(name: NodeName(id.text), bootID: "", processID: 1, address: "")
        let session = try await store.openSession(node, term: .seconds(10))
        let items = jobs.map { job in
            let next = job.createdAt.advanced(by: .milliseconds(1))
            let run = PlannedRun(
                scheduledTime: next,
                run: RunID("run-\(job.key.name)"),
                cause: .schedule
            )
            return ClaimItem(
                job: job.uid,
                revision: job.revision,
                subject: .scheduledTimes(from: job.createdAt, to: next, runs: [run], skips: [])
            )
        }
        let outcomes = try await store.claim(session, id: id, items: items)
        let completions = outcomes.flatMap { outcome -> [Completion] in
            guard case .won(let grants) = outcome else { return [] }
            return grants.map {
                Completion(
                    run: $0.run,
                    fence: $0.fence,
                    state: .succeeded,
                    exit: .code(0),
                    ending: .unexplained,
                    retryDelay: .zero
                )
            }
        }
        #expect(completions.count == names.count)
        _ = await store.finish(session, completions: completions)
    }
}
