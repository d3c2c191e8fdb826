package import Gossip
package import JobList
package import Platform
internal import Sealing
internal import Synchronization
package import Vocabulary

/// The sockets and files around one peer's ``GossipMachine``, on a thread of its own.
///
/// Packets travel by UDP, and streams are TCP connections for larger exchanges. Stop the driver
/// with ``leave()`` or ``stop()``; until then it keeps itself alive.
package actor GossipDriver {
    /// Work that may have to wait, and must not block the event loop.
    enum BackgroundWork: Sendable {
        /// Read the local job list's changes up to this position, and gossip them.
        case relay(Position)
        /// Send a request over TCP; the number identifies the reply to the state machine.
        case exchange(UInt64, StreamRequest, with: PeerAddress)
        /// Replace the local job list with a peer's snapshot, which must be newer than `above`.
        case install(UInt64, from: PeerAddress, above: Revision)
        case serve(Socket)
        /// Check that a peer uses this member's store; it may have sent its name and position.
        case prove(ProvenPeers.Peer, at: SocketAddress, NodeName?, Position?)
        /// Ask the store for the changes that no member could supply.
        case catchUp
        case upkeep
        case saveMembers([String])
        case saveBootEpoch(UInt64)
    }

    /// Limits the number of streams that are open in one direction.
    final class StreamSlots: Sendable {
        private static let limit = 64

        private let free = Mutex(limit)

        func acquire() -> Bool {
            free.withLock { free in
                guard free > 0 else { return false }
                free -= 1
                return true
            }
        }

        func release() { free.withLock { $0 += 1 } }
    }

    /// The most socket reads per wake-up, so that a flood of packets cannot starve the timers.
    static let readsPerTurn = 4
    /// The most new commits that are pushed to peers; more are only announced.
    static let relayLimit = 16
    static let savePeriod = Duration.seconds(5)
    static let publishPeriod = Duration.milliseconds(500)

    let settings: GossipSettings
    let list: any ReplicatedList
    let store: StoreTailer?
    nonisolated let proof: StoreProof?
    var provenPeers = ProvenPeers()
    let ownAddress: PeerAddress
    /// When the replica is next checked against its disk, and against another member's.
    var nextScrub: MonotonicInstant?
    var nextAudit: MonotonicInstant?
    let log: DaemonLog
    let keys: GossipKeys
    let streamService: StreamService
    let streamLoop: EventLoop
    let outgoingStreams = StreamSlots()
    let incomingStreams = StreamSlots()
    let addressCache: AddressCache
    let backgroundQueue = Mailbox<BackgroundWork>()
    let loop: EventLoop
    private var datagrams: Socket?
    private var listener: Socket?
    private let onChange: @Sendable (GossipUpdate) -> Void
    private(set) var machine: GossipMachine
    private var cipher: PacketCipher
    private let buffer = DatagramBuffer(maxLength: PacketCipher.maxLength)
    private var outgoing = PacketOutbox()
    /// The state machine's replies to incoming stream requests, by request number.
    private var replies: [UInt64: StreamReply] = [:]
    private var requestCount: UInt64 = 0
    private var running: Task<Void, Never>?
    private var leaveWaiters: [CheckedContinuation<Void, Never>] = []
    private var isStopped = false
    private var isSaveScheduled = false
    private var publishedAt: MonotonicInstant?
    /// The last clock reading passed to the machine.
    private var reading = ClockReading.now
    private var warningLimiter = WarningLimiter()
    /// The numeric addresses of known members; replies to others are no larger than their requests.
    private var memberAddresses: Set<SocketAddress> = []
    /// While a non-member's packet is handled: its source, and the bytes left for replies to it.
    private var nonMemberSource: (address: SocketAddress, bytes: Int)?

    // The state that other threads use.

    nonisolated let reportedStatus = Mutex(ReportedStatus())
    /// The members, and the clock reading to which their clock offsets refer.
    nonisolated let published: Mutex<(members: [Member], reading: ClockReading)>
    nonisolated let rejections = Mutex(GossipCounters())
    private nonisolated let senderKeys = Mutex<[NodeName: KeyID]>([:])
    /// The highest revision that gossip knows the replica to have, or is applying to it.
    nonisolated let expected = Mutex(Revision.zero)

    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    /// Binds the sockets and advances the boot epoch (restart number); ``start()`` begins sending.
    ///
    /// - Parameters:
    ///   - settings: Validated here, as a whole.
    ///   - list: The replica that gossip follows and serves.
    ///   - store: Supplies changes that no member can, and decides whose rows are right.
    ///   - proof: Tells the members of this store from others; `nil` admits all that have the key.
    ///   - log: Receives messages for operators.
    ///   - onChange: Called on gossip's thread, in order; it must not block.
    /// - Throws: All errors in `settings` at once, or a system error.
    package init(
        settings: GossipSettings,
        list: any ReplicatedList,
        store: StoreTailer? = nil,
        proof: StoreProof? = nil,
        log: DaemonLog,
        onChange: @escaping @Sendable (GossipUpdate) -> Void
    ) throws(GossipError) {
        let errors = settings.errors
        guard errors.isEmpty, let bind = SocketAddress(settings.bindAddress) else {
            throw .settings(errors)
        }
        let (datagrams, listener, bound) = try GossipSockets.open(at: bind)
        let epoch: UInt64
        do throws(SystemError) {
            epoch = try GossipFiles.nextBootEpoch(settings.bootEpochFile)
        } catch {
            throw .system("\(error)")
        }
        let advertised = settings.advertise.flatMap { SocketAddress($0) } ?? bound
        let address = advertised.port == 0 ? advertised.at(port: bound.port) : advertised
        let me = Member(
            name: settings.name,
            role: settings.role,
            address: PeerAddress(address.description),
            httpAddress: settings.httpAddress,
            tags: settings.tags,
            version: MemberVersion(bootEpoch: epoch, incarnation: 0, state: .alive),
            release: settings.release,
            zoneData: settings.zoneData
        )
        let contacts = settings.seeds + GossipFiles.members(settings.membersFile)
        let keys =
            settings.keys ?? GossipKeys(key: settings.key, clusterID: settings.clusterID)
        self.keys = keys
        self.settings = settings
        self.list = list
        self.store = store
        self.proof = proof
        ownAddress = me.address
        self.log = log
        self.onChange = onChange
        self.datagrams = datagrams
        self.listener = listener
        boundPort = Int(bound.port)
        loop = EventLoop(name: "gossip")
        streamLoop = EventLoop(name: "gossip-streams")
        streamService = StreamService(loop: streamLoop, keys: keys, list: list, name: settings.name)
        addressCache = AddressCache(own: address)
        cipher = PacketCipher(keys: keys)
        machine = GossipMachine(
            me: me,
            contacts: contacts.map { PeerAddress($0) },
            position: .start,
            tuning: settings.tuning,
            seed: SecureRandom.seed()
        )
        published = Mutex((machine.members, .now))
    }

    deinit {
        // Stop the loops only now: a call after leaving would hang on a thread that has ended.
        streamLoop.stop()
        loop.stop()
    }

    /// All known members including this peer, sorted by name; safe from any thread.
    ///
    /// Their positions may be one probe interval old.
    package nonisolated var members: [Member] { published.withLock { $0.members } }
    /// The key that encrypted the last packet from each member; safe from any thread.
    package nonisolated var keysSeen: [NodeName: KeyID] { senderKeys.withLock(\.self) }
    /// The counts of rejected traffic; safe from any thread.
    package nonisolated var counters: GossipCounters { rejections.withLock(\.self) }
    /// The port for both datagrams and streams.
    package nonisolated let boundPort: Int

    // The interface for the driver's owner.

    /// Begins to listen and to look for others.
    package func start() {
        guard running == nil, !isStopped else { return }
        running = Task { await self.run() }
    }

    private func listen() {
        guard let datagrams, let listener else { return }
        loop.watch(datagrams.descriptor) { [weak self] in
            self?.assumeIsolated { $0.receivePackets() }
        }
        streamLoop.watch(listener.descriptor) { [incomingStreams, backgroundQueue] in
            while let socket = listener.accept() {
                if incomingStreams.acquire() { backgroundQueue.post(.serve(socket)) }
            }
        }
        handle(.start)
    }

    /// Gossips a batch that this peer received first and has already applied to the replica.
    ///
    /// Safe from any thread, and never waits. Does nothing if the replica has already reported it.
    package nonisolated func publish(_ batch: ChangeBatch) {
        guard expect(batch.position.revision) else { return }
        post(.published(batch))
    }

    /// Tells gossip that the replica has reached `position`, for example by reading the store.
    ///
    /// Unlike ``listMoved(to:)``, this does not push the new changes to peers.
    package func listAdvanced(to position: Position) {
        handle(.advanced(position))
    }

    /// Reports any advance of the replica; safe from any thread, and cheap if gossip caused it.
    ///
    /// The new changes are gossiped like a published batch.
    package nonisolated func listMoved(to position: Position) {
        guard expect(position.revision) else { return }
        loop.call { [weak self] in self?.assumeIsolated { $0.relay(position) } }
    }

    /// Records that the replica has reached or will reach `revision`; true if that is new.
    private nonisolated func expect(_ revision: Revision) -> Bool {
        expected.withLock { expected in
            defer { expected = max(expected, revision) }
            return revision > expected
        }
    }

    /// Sends `signal` to one member, or to all other present members if `name` is `nil`.
    package func send(_ signal: Signal, to name: NodeName?) {
        handle(.sendSignal(signal, to: name))
    }

    /// Sends `signal` to all present members, including this one.
    package func announce(_ signal: Signal) {
        send(signal, to: nil)
        onChange(.signal(signal, from: settings.name))
    }

    /// How far the others' wall clocks are ahead of ours, as a whole; `nil` before it is known.
    package var clockOffset: Duration? { machine.clockOffset }

    /// Adds addresses at which other members may be found, such as those in the store.
    package func addContacts(_ addresses: [String]) {
        let others = addresses.filter { SocketAddress.split($0) != nil }
        handle(.addContacts(others.map { PeerAddress($0) }))
    }

    /// Announces that this peer is leaving, waits briefly for three acknowledgements, and stops.
    package func leave() async {
        guard running != nil, !isStopped else { return }
        await withCheckedContinuation { continuation in
            leaveWaiters.append(continuation)
            handle(.leave)
        }
        await stop()
    }

    /// Stops without announcing it; the other members will detect that.
    package func stop() async {
        guard !isStopped else { return }
        isStopped = true
        if let datagrams { loop.unwatch(datagrams.descriptor) }
        if let listener { streamLoop.unwatch(listener.descriptor) }
        datagrams = nil
        listener = nil
        backgroundQueue.close()
        await streamService.closeAll()
        running?.cancel()
        await running?.value
        running = nil
        resumeLeaveWaiters()
    }

    private func resumeLeaveWaiters() {
        for waiter in Swift.exchange(&leaveWaiters, with: []) { waiter.resume() }
    }

    // The machine.

    /// Passes one event to the machine and performs the resulting actions in order.
    ///
    /// No `await` may appear here or below: an event handled in between would reorder actions.
    func handle(_ event: GossipEvent) {
        guard !isStopped else { return }
        reading = .now
        let actions = machine.handle(event, at: reading.monotonic, wallClock: reading.wall)
        for action in actions { perform(action) }
        flushPackets()
        publishMembersIfDue()
    }

    private func flushPackets() {
        for (packet, addresses) in outgoing.flush() { _ = datagrams?.send(packet, to: addresses) }
    }

    private func perform(_ action: GossipAction) {
        switch action {
        case .send(let frames, let address): send(frames, to: address)
        case .exchange(let number, let request, let address):
            guard outgoingStreams.acquire() else { return post(.exchangeFailed(number)) }
            backgroundQueue.post(.exchange(number, request, with: address))
        case .respond(let request, let reply): replies[request] = reply
        case .apply(let batches):
            if let last = batches.last { _ = expect(last.position.revision) }
            apply(batches)
        case .supply(let revision, let addresses): supply(after: revision, to: addresses)
        case .install(let number, let address, let above):
            guard outgoingStreams.acquire() else { return post(.exchangeFailed(number)) }
            backgroundQueue.post(.install(number, from: address, above: above))
        case .queryStore: backgroundQueue.post(.catchUp)
        case .deliver(let signal, let name): onChange(.signal(signal, from: name))
        // The replica itself reports every advance, whatever caused it.
        case .advanced: break
        case .membersChanged:
            let members = machine.members
            memberAddresses = Set(members.compactMap { SocketAddress($0.address.text) })
            published.withLock { [reading] in $0 = (members, reading) }
            onChange(.members(members))
            scheduleSave()
        case .adoptBootEpoch(let epoch): backgroundQueue.post(.saveBootEpoch(epoch))
        case .report(let notice):
            if case .historiesDiffer = notice { provenPeers.forgetAll() }
            logNotice(notice)
        case .left: resumeLeaveWaiters()
        case .wake(let due):
            loop.call(at: due) { [weak self] in self?.assumeIsolated { $0.handle(.wake) } }
        }
    }

    /// Handles `event` after the work that is already queued; safe from any thread.
    nonisolated func post(_ event: GossipEvent) {
        loop.call { [weak self] in self?.assumeIsolated { $0.handle(event) } }
    }

    /// Refreshes the copy of the member list that other threads read, at most twice a second.
    private func publishMembersIfDue() {
        let now = SystemClock.monotonic
        if let publishedAt, publishedAt.duration(to: now) < Self.publishPeriod { return }
        publishedAt = now
        let current = (machine.members, reading)
        published.withLock { $0 = current }
    }

    private func scheduleSave() {
        guard !isSaveScheduled else { return }
        isSaveScheduled = true
        loop.call(at: SystemClock.monotonic + Self.savePeriod) { [weak self] in
            self?.assumeIsolated { $0.save() }
        }
    }

    /// Queues a write of the other members' addresses, which are the seeds after a restart.
    private func save() {
        isSaveScheduled = false
        let others = machine.members.filter { $0.isPresent && $0.name != settings.name }
        // An isolated peer keeps the saved addresses, which it may need to rejoin.
        guard !others.isEmpty else { return }
        backgroundQueue.post(.saveMembers(others.map(\.address.text)))
    }

    // Datagrams.

    /// Reads pending packets, and handles members' packets as one event to batch the replies.
    private func receivePackets() {
        for _ in 0..<Self.readsPerTurn {
            guard let datagrams else { return }
            switch buffer.receive(from: datagrams) {
            case .nothing: return
            case .failed: continue
            case .datagrams(let count):
                var received: [ReceivedPacket] = []
                for index in 0..<count {
                    guard let (bytes, address) = buffer.datagram(index) else { continue }
                    receive(bytes, from: address, after: &received)
                }
                handlePackets(&received)
                if count < DatagramBuffer.count { return }
            }
        }
    }

    private func handlePackets(_ received: inout [ReceivedPacket]) {
        if !received.isEmpty { handle(.packets(received)) }
        received = []
    }

    /// Decrypts a packet, and accepts it as soon as its sender has proven to use our store.
    private func receive(
        _ bytes: [UInt8],
        from address: SocketAddress,
        after received: inout [ReceivedPacket]
    ) {
        switch cipher.decrypt(bytes) {
        case .refused(let refusal): recordRejection(refusal, from: address)
        case .packet(let plain, let key):
            do throws(UnreadableValue) {
                let frames = try PacketCodec.decode(plain) { machine.isNew($0) }
                let process = ProvenPeers.Peer.process(PacketCipher.session(of: bytes))
                let packet = OpenedPacket(
                    frames: frames,
                    key: key,
                    source: address,
                    size: bytes.count
                )
                if isProven(process, sending: frames) { return accept(packet, after: &received) }
                postpone(.received(packet), until: process, isProvenAt: address)
            } catch {
                rejections.withLock { $0.malformed += 1 }
                log.debug("gossip.malformed", ["from": address.description, "why": "\(error)"])
            }
        }
    }

    /// Appends a packet to `received` if it is from a known member's address.
    ///
    /// Any other sender's packet is handled at once, after those in `received`, so that the reply
    /// can be limited to its size.
    private func accept(_ packet: OpenedPacket, after received: inout [ReceivedPacket]) {
        let filtered = PacketFilter.sanitized(packet.frames, from: packet.source)
        warn(ofUnreachable: filtered.unreachable, from: packet.source)
        if let name = filtered.frames.lazy.compactMap(\.sender).first?.name {
            let key = packet.key
            senderKeys.withLock { keys in
                if keys[name] != key, keys.count < RosterSnapshot.limit { keys[name] = key }
            }
        }
        let peer = addressCache.peer(at: packet.source)
        if memberAddresses.contains(packet.source) {
            return received.append(ReceivedPacket(filtered.frames, from: peer))
        }
        handlePackets(&received)
        nonMemberSource = (packet.source, packet.size)
        defer { nonMemberSource = nil }
        handle(.packet(filtered.frames, from: peer))
    }

    /// Handles or sends the packets that have waited for their peer's proof.
    func resume(_ packets: [PostponedPacket]) {
        var received: [ReceivedPacket] = []
        for packet in packets {
            switch packet {
            case .received(let packet): accept(packet, after: &received)
            case .outgoing(let plain, let address):
                outgoing.add(encrypted: cipher.encrypt(plain), to: address)
            }
        }
        handlePackets(&received)
        flushPackets()
    }

    /// Whether the rate limit allows this warning to be logged now.
    func shouldWarn(_ kind: String, of address: String) -> Bool {
        warningLimiter.shouldWarn(kind, of: address, at: SystemClock.monotonic)
    }

    /// Sends the job list's changes after `revision`, if they are still in memory.
    ///
    /// Peers request older changes over a stream.
    private func supply(after revision: Revision, to addresses: [PeerAddress]) {
        let batches = list.recent(after: revision, limit: GossipMachine.maxResponseBatches) ?? []
        for frames in machine.responsePackets(of: batches) {
            for address in addresses { send(frames, to: address) }
        }
    }

    /// Sends `frames`, to all addresses of `peer` if it is a name.
    private func send(_ frames: [Frame], to peer: PeerAddress) {
        guard !frames.isEmpty else { return }
        for address in addressCache.addresses(of: peer) {
            if memberAddresses.contains(address) {
                outgoing.add(frames, to: address) { cipher.encrypt(PacketCodec.encode($0)) }
            } else if let plain = encode(frames, toNonMember: address) {
                if nonMemberSource?.address == address || isProven(.address(address)) {
                    outgoing.add(encrypted: cipher.encrypt(plain), to: address)
                } else {
                    let packet = PostponedPacket.outgoing(plain, to: address)
                    postpone(packet, until: .address(address), isProvenAt: address)
                }
            }
        }
    }

    /// Encodes a packet for a non-member; a reply must fit the size of its request, or is `nil`.
    private func encode(_ frames: [Frame], toNonMember address: SocketAddress) -> [UInt8]? {
        var frames = frames
        var budget = PacketCipher.overhead + PacketFilter.pingLength
        if let nonMemberSource, nonMemberSource.address == address {
            budget = nonMemberSource.bytes
            frames = PacketFilter.limitedReply(frames, fitting: budget)
            guard !frames.isEmpty else { return nil }
        }
        let limit = budget - PacketCipher.overhead
        let plain = PacketFilter.paddedIfPing(PacketCodec.encode(frames), of: frames, upTo: limit)
        if nonMemberSource?.address == address {
            nonMemberSource?.bytes -= PacketCipher.overhead + plain.count
        }
        return plain
    }

    // Background work.

    /// Starts listening, and runs background work concurrently until its queue closes.
    private func run() async {
        let position = await list.position()
        guard !isStopped else { return }
        handle(.advanced(position))
        listen()
        scheduleUpkeep()
        await withDiscardingTaskGroup { group in
            for await backgroundWork in backgroundQueue {
                group.addImmediateTask { await self.perform(backgroundWork) }
            }
        }
    }

    /// Answers a peer's ping, or compares our member list with the one in its request.
    func reply(to request: StreamRequest, from address: SocketAddress?) async -> StreamReply {
        if let (sender, advertised) = origin(of: request) {
            guard let origin = advertised.flatMap({ SocketAddress($0.text) }) ?? address,
                await admitsStream(with: origin, from: sender)
            else { return .refused("this member has no proof that both use the same store") }
        }
        requestCount += 1
        switch request {
        case .pushPull(let roster):
            handle(.snapshot(sanitized(roster, from: address), request: requestCount))
        case .compare(let hashes): handle(.digest(hashes, request: requestCount))
        case .ping: return .pong(machine.sender)
        case .pull, .snapshot, .audit: break
        }
        // `handle` has stored the machine's reply, if any, under this request's number.
        return replies.removeValue(forKey: requestCount)
            ?? .refused("this member could not compare member lists for this request")
    }

    /// Who has sent a request that can change our member list, and where it listens.
    private func origin(of request: StreamRequest) -> (Sender, PeerAddress?)? {
        switch request {
        case .compare(let hashes): (hashes.sender, hashes.statement.member.address)
        case .pushPull(let roster):
            (roster.sender, members.first { $0.name == roster.sender.name }?.address)
        case .ping, .pull, .snapshot, .audit: nil
        }
    }

    /// Whether the driver has started, which loads the replica's position.
    var hasStarted: Bool { running != nil }
}
