internal import Gossip
internal import JobList
package import LockLease
package import Platform
internal import Sealing
internal import Synchronization
internal import Vocabulary

/// Registers this member in the store, and installs every newer key ring encrypted for it.
///
/// Keys travel only through the store, encrypted for each member's identity (its own key pair), so
/// a member that was offline still gets them. Gossip merely signals a change, because a holder of
/// an old key can still gossip.
package final class KeyManager: Sendable {
    /// This member's name, data folder and key pair.
    struct LocalMember: Sendable {
        let name: NodeName
        let folder: String
        let identity: Identity
    }

    /// The retry interval while this member is isolated or its last attempt failed.
    static let retryPeriod = Duration.seconds(10)
    private static let memberPage = 500
    private static let memberLimit = 20_000

    let local: LocalMember
    let store: any LeaseStore
    let replica: Replica
    let feed: ChangeFeed
    package let keys: GossipKeys
    let gossip: GossipDriver
    let log: DaemonLog
    private let warningLimiter = Mutex(WarningLimiter())
    private let isSynced = Mutex(false)
    private let removalFlag = Mutex(false)

    init(
        local: LocalMember,
        store: any LeaseStore,
        replica: Replica,
        feed: ChangeFeed,
        keys: GossipKeys,
        gossip: GossipDriver,
        log: DaemonLog
    ) {
        self.local = local
        self.store = store
        self.replica = replica
        self.feed = feed
        self.keys = keys
        self.gossip = gossip
        self.log = log
    }

    /// Whether this member has found out that it was removed from the cluster; it must stop then.
    package var isRemoved: Bool { removalFlag.withLock(\.self) }

    private var me: Member? { gossip.members.first { $0.name == local.name } }
    private var isMaster: Bool { me?.role == .master }

    // Synchronizing with the store.

    /// Fetches the ring, registers this member, and gives gossip the other members' addresses.
    ///
    /// This is best effort: ``run()`` retries whatever fails in the store.
    package func sync() async {
        do throws(StoreError) {
            try await fetch()
            try await register()
            guard !isRemoved else { return }
            if isAlone { await addContacts(try await registered()) }
            if isMaster { try await encryptForNewMembers() }
            isSynced.withLock { $0 = true }
        } catch {
            isSynced.withLock { $0 = false }
            log.debug("keys.store-away", ["why": "\(error)"])
            await addContactsFromReplica()
        }
    }

    /// Runs the first ``sync()``, but waits for it no longer than ``retryPeriod``.
    ///
    /// A member that is stuck in startup could not report a hung store call.
    package func syncAtStart() async {
        let timeout = Task { await Task.pause(for: Self.retryPeriod) }
        Task {
            await sync()
            timeout.cancel()
        }
        if await timeout.value { await addContactsFromReplica() }  // The time ran out.
    }

    /// Calls ``sync()`` on each relevant change in the replica, until cancelled or removed.
    package func run(under monitor: ActivityMonitor) async {
        while !Task.isCancelled, !isRemoved {
            let cursor = feed.cursor(since: nil, filter: FeedFilter(kinds: [.keyring, .member]))
            await withTaskCancellationHandler {
                await follow(cursor, monitor)
            } onCancel: {
                cursor.cancel()
            }
        }
    }

    private func follow(_ cursor: FeedCursor, _ monitor: ActivityMonitor) async {
        do throws(FeedError) {
            while !isRemoved {
                let items = try await cursor.next(timeout: Self.retryPeriod)
                let hasChanges = items.contains { item in
                    switch item {
                    case .put(let record), .delete(let record):
                        requiresSync(record)
                    case .bookmark, .lagging: false
                    }
                }
                await monitor.attempt(.keys) {
                    if hasChanges || isAlone || !isSynced.withLock(\.self) { await sync() }
                }
            }
        } catch .cancelled {
            return
        } catch {
            log.debug("keys.list-restarted", ["why": "\(error)"])  // `run` opens a new cursor.
        }
    }

    /// Whether `change` calls for a sync; only masters react to the records of other members.
    private func requiresSync(_ change: ObjectRecord) -> Bool {
        guard change.key == MemberDocument.key(of: local.name) else {
            return isMaster || change.key.kind == .keyring
        }
        // This is our own record. Register again only if it is gone or invalid, since two hosts
        // with the same name must not keep overwriting each other.
        return MemberDocument(change.body) == nil
    }

    private var isAlone: Bool { gossip.members.count(where: \.isPresent) <= 1 }

    func ringRecord() async throws(StoreError) -> ObjectRecord? {
        try await store.object(EncryptedRing.key).flatMap { $0.isDeleted ? nil : $0 }
    }

    /// Installs the store's ring if it is newer than ours and was encrypted for us.
    package func fetch() async throws(StoreError) {
        guard let record = try await ringRecord() else { return }
        do throws(KeyRingError) {
            let encrypted = try EncryptedRing(body: record.body)
            guard encrypted.cluster == keys.ring.clusterFingerprint else {
                throw .otherCluster(theirs: keys.ring.clusterFingerprint, ours: encrypted.cluster)
            }
            guard encrypted.version > keys.ring.version else { return }
            guard let ring = try encrypted.decrypted(by: local.identity, of: local.name) else {
                return logMissingKeys(encrypted)
            }
            install(ring)
        } catch {
            guard shouldWarn("ring") else { return }
            log.error("keys.refused", ["why": "\(error)"])
        }
    }

    /// Switches to `ring`, and saves it for the next start.
    func install(_ ring: KeyRing) {
        guard keys.install(ring) else { return }
        do throws(SystemError) { try KeyFiles.save(ring, in: local.folder) } catch {
            log.warning("keys.not-kept", ["why": "\(error)"])
        }
        let ids = ring.entries.map(\.id.description).joined(separator: ",")
        log.info(
            "keys.changed",
            ["version": "\(ring.version)", "keys": ids, "use": "\(ring.used)"]
        )
    }

    private func logMissingKeys(_ encrypted: EncryptedRing) {
        guard shouldWarn("letter") else { return }
        let lacking = encrypted.labels.map(\.id).filter { keys.ring[$0] == nil }
        log.error(
            "keys.lacking",
            [
                "lacks": lacking.map(\.description).joined(separator: ","),
                "use": "\(encrypted.used)",
                "fix":
                    "a running master shares the keys with this member within seconds. If none is "
                    + "running, start one, or start this member with another member's file "
                    + "`keys` as --cluster-key-file",
            ]
        )
    }

    private func shouldWarn(_ kind: String) -> Bool {
        warningLimiter.withLock { $0.shouldWarn(kind, of: "", at: SystemClock.monotonic) }
    }

    // Registering.

    /// Ensures that the store has this member's gossip address and public key.
    ///
    /// If the store says that this member was removed, sets ``isRemoved`` instead.
    private func register() async throws(StoreError) {
        guard let me else { return }
        let document = MemberDocument(
            role: me.role,
            gossip: me.address.text,
            identity: local.identity.publicKey,
            cluster: keys.ring.clusterFingerprint,
            isEphemeral: me.isEphemeral
        )
        let key = MemberDocument.key(of: local.name)
        let record = try await store.object(key)
        let isCurrent = record?.isDeleted == false && record?.body == document.body
        // A new process commits even if nothing has changed, to prove to others which store it has.
        if isCurrent, !gossip.needsRegistration { return }
        if let removal = MemberRemoval(record), removal.bars(keys.ring) {
            log.error("member.removed", ["why": "\(MemberRemoval.removedError(of: local.name))"])
            return removalFlag.withLock { $0 = true }
        }
        // Expect this version, so that a concurrent removal is not overwritten.
        let edit = Self.edit(key, document.body, expecting: Self.unchanged(record))
        await gossip.recordRegistration(at: try await commit([edit]))
    }

    /// Commits `edits` as this member, and gossips the batch at once, and returns its revision.
    @discardableResult
    func commit(
        _ edits: [ObjectEdit],
        audit: AuditEntry? = nil
    ) async throws(StoreError) -> Revision {
        let id = RequestID(Self.randomID())
        let batch = try await store.commit(
            edits,
            id: id,
            author: local.name.text,
            posting: audit.map { [.audit($0)] } ?? []
        )
        // A lagging replica gets the batch when it catches up from the store's log.
        let outcome = await ifSuccessful { try await replica.apply([batch]) }
        if case .applied(batch.position)? = outcome { gossip.publish(batch) }
        return batch.position.revision
    }

    private static func randomID() -> String { Hashing.digest(SecureRandom.bytes(16)).description }

    /// An edit that writes `body`, or deletes the object if that is `nil`.
    static func edit(_ key: ObjectKey, _ body: [UInt8]?, expecting: EditExpectation) -> ObjectEdit {
        let change: ObjectEdit.Change = body.map { .put(body: $0, policy: nil) } ?? .delete
        return ObjectEdit(key: key, expecting: expecting, uid: UID(randomID()), change: change)
    }

    /// The condition that the stored object is still `record`, or is still absent.
    static func unchanged(_ record: ObjectRecord?) -> EditExpectation {
        guard let record, !record.isDeleted else { return .absent }
        return .version(record.version)
    }

    // Finding other members.

    /// All members of this cluster that are registered in the store.
    func registered() async throws(StoreError) -> [NodeName: MemberDocument] {
        var found: [NodeName: MemberDocument] = [:]
        let first = ObjectKey(tenant: "system", kind: .member, name: "")
        var last = first
        while found.count < Self.memberLimit {
            let (records, _) = try await store.snapshot(after: last, limit: Self.memberPage)
            for record in records {
                guard record.key.tenant == first.tenant, record.key.kind == first.kind else {
                    return found
                }
                collect(record, into: &found)
            }
            guard let end = records.last?.key else { break }
            last = end
        }
        return found
    }

    /// Adds the member that `record` registers, or warns if it belongs to another cluster.
    private func collect(_ record: ObjectRecord, into found: inout [NodeName: MemberDocument]) {
        guard !record.isDeleted, let document = MemberDocument(record.body) else { return }
        guard document.cluster == keys.ring.clusterFingerprint else {
            guard shouldWarn("cluster of \(record.key.name)") else { return }
            log.warning(
                "gossip.other-cluster",
                [
                    "peer": record.key.name, "theirs": document.cluster,
                    "ours": keys.ring.clusterFingerprint,
                    "fix":
                        "the two members share a store but have different keys: give both the same "
                        + "--cluster-key-file",
                ]
            )
            return
        }
        found[NodeName(record.key.name)] = document
    }

    /// Gives gossip the members' addresses from the local replica, during a store outage.
    private func addContactsFromReplica() async {
        var found: [NodeName: MemberDocument] = [:]
        do throws(ReplicaError) {
            let records = try await replica.records(
                kind: .member,
                tenant: "system",
                after: nil,
                limit: Self.memberPage
            )
            for record in records { collect(record, into: &found) }
        } catch {
            if shouldWarn("list") { log.warning("keys.list-unreadable", ["why": "\(error)"]) }
        }
        await addContacts(found)
    }

    private func addContacts(_ members: [NodeName: MemberDocument]) async {
        let addresses = members.filter { $0.key != local.name }.map(\.value.gossip).sorted()
        if !addresses.isEmpty { await gossip.addContacts(addresses) }
    }

    // For masters.

    /// Everybody for whom the ring is encrypted: the members, and the holder of the recovery file.
    func recipients() async throws(StoreError) -> [NodeName: PublicIdentity] {
        var found = try await registered().mapValues(\.identity)
        found[RecoveryRecord.recipient] = try await RecoveryRecord.read(from: store)?.identity
        return found
    }

    /// Encrypts the current ring for members that have since joined or changed their identity.
    private func encryptForNewMembers() async throws(StoreError) {
        guard let record = try await ringRecord(),
            let encrypted = ifValid({ try EncryptedRing(body: record.body) }),
            encrypted.version == keys.ring.version,
            encrypted.cluster == keys.ring.clusterFingerprint
        else { return }
        let wanted = try await recipients()
        let lacksRecipient = wanted.contains { encrypted.recipients[$0.key] != $0.value }
        guard lacksRecipient else { return }
        do throws(StoreError) {
            try await commit([edit(keys.ring, to: wanted, over: record)])
        } catch .conflict {
            // Another master made the same change first.
        }
    }

    /// An edit that stores `ring`, encrypted for `recipients` and this member, over `record` only.
    func edit(
        _ ring: KeyRing,
        to recipients: [NodeName: PublicIdentity],
        over record: ObjectRecord?
    ) -> ObjectEdit {
        var recipients = recipients
        recipients[local.name] = local.identity.publicKey
        let body = EncryptedRing(ring, to: recipients).body
        return Self.edit(EncryptedRing.key, body, expecting: Self.unchanged(record))
    }
}
