package import Gossip
package import JobList
package import LockLease
package import Platform
package import Vocabulary

/// The components that nodes and masters have in common, opened but not yet running.
package struct MemberServices: Sendable {
    package struct Plan: Sendable {
        package var member: MemberSettings
        package var role: MemberRole
        package var httpAddress: String
        package var tags: [String: String]

        package init(
            _ member: MemberSettings,
            role: MemberRole,
            httpAddress: String,
            tags: [String: String] = [:]
        ) {
            self.member = member
            self.role = role
            self.httpAddress = httpAddress
            self.tags = tags
        }

        package init(
            name: NodeName,
            role: MemberRole,
            folder: String,
            storeURL: String,
            keyRing: KeyRing,
            gossip: String,
            join: [String],
            advertise: String?,
            httpAddress: String
        ) {
            member = MemberSettings(
                name: name,
                dataFolder: folder,
                storeURL: storeURL,
                keyRing: keyRing
            )
            (member.gossip, member.join, member.advertise) = (gossip, join, advertise)
            self.role = role
            self.httpAddress = httpAddress
            tags = [:]
        }
    }

    package var store: any LeaseStore
    package let monitor: ActivityMonitor
    /// The local copy of the job list, which `tailer` updates from the store.
    package let replica: Replica
    package let feed: ChangeFeed
    package let tailer: StoreTailer
    package let gossip: GossipDriver
    package let keys: KeyManager

    /// Opens the folder, store, replica, keys and gossip sockets, in that order.
    ///
    /// `openStore` receives the store's URL and the member's folder. It is injected, so that this
    /// module depends on no back end. `onChange` is called on gossip's thread, in order; it must
    /// not block.
    ///
    /// - Throws: The first thing that could not be opened, as a sentence.
    package static func open(
        _ plan: Plan,
        openStore: (_ url: FileSetting<String>, _ folder: String, DaemonLog, ActivityMonitor)
            async throws ->
            any LeaseStore,
        log: DaemonLog,
        onChange: @escaping @Sendable (GossipUpdate) -> Void = { _ in }
    ) async throws -> MemberServices {
        let folder = plan.member.dataFolder
        try FileStore.makePrivateFolder(folder)
        let monitor = ActivityMonitor(threshold: plan.member.timings.failingActivity, log: log)
        let store = try await openStore(plan.member.store, folder, log, monitor)
        let replica = try Replica(ReplicaSettings(path: "\(folder)/list.db"))
        let feed = ChangeFeed(replica)
        let tailer = StoreTailer(store: store, list: replica, log: log)
        let keys = GossipKeys(try KeyFiles.ring(given: plan.member.keyRing, folder: folder))
        // A removed member may not start. In a store outage, the key manager checks that later.
        let record = await ifSuccessful {
            try await store.object(MemberDocument.key(of: plan.member.name))
        }
        if MemberRemoval(record)?.bars(keys.ring) == true {
            throw MemberRemoval.removedError(of: plan.member.name)
        }
        let gossip = try GossipDriver(
            settings: settings(plan, keys),
            list: replica,
            store: tailer,
            proof: StoreProof(store: store, replica: replica),
            log: log,
            onChange: onChange
        )
        replica.observeReplacements { [weak gossip] in gossip?.listReplaced(at: $0) }
        return MemberServices(
            store: store.namingJobs(by: replica.jobNames),
            monitor: monitor,
            replica: replica,
            feed: feed,
            tailer: tailer,
            gossip: gossip,
            keys: KeyManager(
                local: KeyManager.LocalMember(
                    name: plan.member.name,
                    folder: folder,
                    identity: try KeyFiles.identity(in: folder)
                ),
                store: store,
                replica: replica,
                feed: feed,
                keys: keys,
                gossip: gossip,
                log: log
            )
        )
    }

    private static func settings(_ plan: Plan, _ keys: GossipKeys) -> GossipSettings {
        var gossip = GossipSettings(
            name: plan.member.name,
            role: plan.role,
            keys: keys,
            folder: plan.member.dataFolder
        )
        gossip.bindAddress = plan.member.gossip
        gossip.httpAddress = plan.httpAddress
        gossip.seeds = plan.member.join
        gossip.advertise = plan.member.advertise
        gossip.tags = plan.tags
        gossip.zoneData = ZoneInfoFiles.version
        gossip.release = rotaVersion
        return gossip
    }
}
