internal import API
internal import Gossip
internal import LockLease
internal import MemberAPI
internal import Membership
internal import Operations
internal import Platform
internal import Vocabulary

/// Closes a member's runs and unregisters it for good, with or without a rotation of the keys.
///
/// Every step is idempotent, so an interrupted removal is finished by repeating the request.
struct MemberRemover: Sendable {
    /// Why a member is forgotten.
    enum Cause {
        case requested(AuditEntry)
        /// It is an ephemeral node that has gone.
        case automatic
    }

    /// How long to wait for the other members at each step of the key rotation.
    private static let timeout = Duration.seconds(20)
    private static let interval = Duration.milliseconds(200)
    /// How long to wait for a live session, in multiples of its term; 0.2 allows for clock drift.
    private static let termsToWait = 1.2

    let master: MasterContext
    let name: NodeName

    /// Unregisters a member that is still trusted, and returns the number of its lost runs.
    func forget(_ cause: Cause) async throws -> Int {
        let record = try await requireGone().record
        let isConfirmed = if case .requested = cause { true } else { false }
        let lost = try await closeRuns(isConfirmedGone: isConfirmed)
        // Clear the failed checks that the member has reported.
        try await master.store.report([], by: name, at: master.clock.now)
        switch cause {
        case .requested(let audit):
            try await master.keys.forget(name, registeredAs: record, audit: audit)
        case .automatic where record?.isDeleted != true:
            try await master.keys.forget(name, registeredAs: record, audit: nil)
        case .automatic: break  // Its registration is already deleted.
        }
        master.log.info("member.forgotten", ["name": name.text])
        return lost
    }

    /// Removes a member whose host may be in the wrong hands, and returns what was done.
    func remove(audit: AuditEntry) async throws -> RemovedMemberView {
        let author = audit.source.name
        let role = try await requireGone().role
        let lost = try await closeRuns(isConfirmedGone: true)
        let ring = try await master.withKeys { keys async throws(KeyChangeError) in
            try await keys.remove(name, at: master.clock.now, by: author, audit: audit)
        }
        await master.gossip.dismiss(name)
        let key = ring.entries[ring.entries.count - 1].id  // The last entry is the new key.
        try await retire(ring.entries.dropLast().map(\.id), for: key)
        master.log.info("member.removed", ["name": name.text, "by": author, "key": "\(key)"])
        var view = RemovedMemberView()
        view.name = name
        view.lostRuns = lost
        view.key = Int(key.rawValue)
        view.sameHostMembers = await stoppedMembersOnHost()
        view.hadAuthorityKey = role == .master && master.settings.tls?.authorityKeyFile != nil
        view.joinTokens = try await JoinTokens(master.store).all()
            .filter { !$0.hasExpired(at: master.clock.now) }.map(\.name)
        return view
    }

    /// Throws unless the member is known and gone; returns what is still known of it.
    private func requireGone() async throws -> (role: MemberRole?, record: ObjectRecord?) {
        let member = master.members.first { $0.name == name }
        guard member?.isPresent != true else { throw Problems.hosts.memberStillActive(name, true) }
        let record = try await master.store.object(MemberDocument.key(of: name))
        guard member != nil || record != nil else {
            let near = name.text.nearest(among: master.members.map(\.name.text))
            throw Problems.edits.noSuchNode(name, near)
        }
        return (member?.role ?? record.flatMap { MemberDocument($0.body)?.role }, record)
    }

    /// The member that `init` or `join` set up on the same host, if it is gone as well.
    private func stoppedMembersOnHost() async -> [NodeName] {
        await master.listedMembers().filter { !$0.isPresent }.map(\.name).filter {
            $0.text == "\(name)-master" || "\($0)-master" == name.text
        }
    }

    // MARK: Runs

    /// Expires the node's sessions, records its open runs as lost, and returns their number.
    ///
    /// Another node would normally do this, but the cluster may have none left. Unless a person has
    /// confirmed that the node is gone, runs that it may be continuing in an outage are left to
    /// other nodes.
    private func closeRuns(isConfirmedGone: Bool) async throws -> Int {
        for session in try await sessions() where session.isLive {
            // Wait until the node must consider its session expired, and starts nothing more.
            if !session.isGone { try await pause(session.term * Self.termsToWait) }
            _ = try await master.store.expire(session.id, observed: session.beat)
        }
        let remaining = try await sessions()
        guard !remaining.contains(where: \.isLive) else {
            throw Problems.hosts.memberStillActive(name, false)
        }
        var toTakeOver: [SessionID] = []
        for session in remaining.filter({ $0.openRuns > 0 }).map(\.id) {
            let peerList = try await master.store.peerList(of: session)
            // Only a node with a peer list can continue its runs during an outage.
            if isConfirmedGone || peerList == nil { toTakeOver.append(session) }
        }
        guard !toTakeOver.isEmpty else { return 0 }
        return try await takeOver(toTakeOver, in: master.store)
    }

    private func sessions() async throws -> [LockLease.SessionView] {
        try await master.store.sessions()
            .filter { $0.node.name == name }
    }

    /// Takes over the runs of `dead` sessions, which requires opening a session.
    ///
    /// The session has the removed node's name, so that a retry ends it if this master dies.
    private func takeOver(
        _ dead: [SessionID],
        in store: any LeaseStore
    ) async throws(StoreError) -> Int {
        let identity = NodeIdentity(
            name: name,
            bootID: BootIdentity.current,
            processID: Machine.processID,
            address: master.address
        )
        let own = try await store.openSession(identity, term: .seconds(10))
        var count = 0
        for session in dead {
            // Runs with an outage grace may still be alive. Any node takes them over when it ends.
            let open = try await store.openRuns(of: session)
            let spared = Set(open.filter { $0.values.outageGrace > .zero }.map(\.id))
            while true {
                let lost = try await store.takeOver(session, by: own, limit: 100, sparing: spared)
                if lost.isEmpty { break }
                count += lost.count
            }
        }
        try await store.closeSession(own)
        return count
    }

    // MARK: Keys

    /// Switches to the `new` key and deletes the `old` ones, waiting for all members at each step.
    private func retire(_ old: [KeyID], for new: KeyID) async throws {
        try await waitForAll { $0.lacking(new) }
        _ = try await master.changeKeys { ring throws(KeyRingError) in try ring.using(new) }
        for id in old {
            try await waitForAll { $0.mayEncrypt(with: id) }
            _ = try await master.changeKeys { ring throws(KeyRingError) in
                ring[id] == nil ? ring : try ring.removing(id)
            }
        }
    }

    /// Polls the members for their keys until `late` returns no names; throws after `timeout`.
    private func waitForAll(_ late: (KeyHolders) -> [NodeName]) async throws {
        let deadline = SystemClock.monotonic + Self.timeout
        while case let holders = await KeyHolders.fetch(master), !late(holders).isEmpty {
            guard SystemClock.monotonic < deadline else {
                throw Problems.hosts.removedKeyStillValid(name, holders.describe(late(holders)))
            }
            try await pause(Self.interval)
        }
    }

    private func pause(_ time: Duration) async throws {
        guard await Task.pause(for: time) else {
            throw Problems.hosts.removalInterrupted(name)
        }
    }
}
