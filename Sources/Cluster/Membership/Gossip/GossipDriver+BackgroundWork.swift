// Gossip's slow work: TCP requests (streams), files, and the replica.

internal import Gossip
internal import JobList
internal import Platform
internal import Vocabulary

extension GossipDriver {
    func perform(_ backgroundWork: BackgroundWork) async {
        switch backgroundWork {
        case .relay(let position):
            // If this read fails, peers still receive the position and pull the changes.
            let have = machine.position.revision
            let new = await ifAvailable {
                try await list.changes(after: have, limit: Self.relayLimit + 1)
            }
            relay(new ?? [], to: position)
        case .exchange(let number, let request, let peer):
            if case .pull = request, await list.isInstalling {
                // The changes would go into a copy that is about to be replaced.
                handle(.exchangeFailed(number))
            } else {
                await exchange(number, request, with: peer)
            }
            outgoingStreams.release()
        case .install(let number, let peer, let above):
            await install(number, from: peer, above: above)
            outgoingStreams.release()
        case .prove(let peer, let address, let name, let position):
            await prove(peer, at: address, name, position)
        case .catchUp: await catchUp()
        case .upkeep: await runUpkeep()
        case .serve(let socket):
            await serve(socket)
            incomingStreams.release()
        case .saveMembers(let members):
            await save(orWarn: "gossip.members-not-kept") {
                try GossipFiles.save(members: members, at: settings.membersFile)
            }
        case .saveBootEpoch(let epoch):
            await save(orWarn: "gossip.boot-epoch-not-kept") {
                try GossipFiles.save(epoch, at: settings.bootEpochFile)
            }
        }
    }

    private func save(orWarn event: String, _ write: @Sendable () throws -> Void) async {
        do { try await streamService.write(write) } catch {
            log.warning(event, ["why": "\(error)"])
        }
    }

    /// Gossips the replica's changes that the gossip machine has not seen yet.
    func relay(_ position: Position) {
        let have = machine.position.revision
        guard position.revision > have else { return }
        guard hasStarted, let new = list.recent(after: have, limit: Self.relayLimit + 1) else {
            backgroundQueue.post(.relay(position))
            return
        }
        relay(new, to: position)
    }

    /// Announces `position`, and gossips `new` unless it has more than `relayLimit` batches.
    private func relay(_ new: [ChangeBatch], to position: Position) {
        if new.count <= Self.relayLimit {
            for batch in new { handle(.published(batch)) }
        }
        handle(.advanced(position))
    }

    /// Applies `batches` to the replica, with one hop to its thread and one back.
    func apply(_ batches: [ChangeBatch]) {
        list.applyFromPeer(batches) { [weak self, loop] result, position in
            loop.call {
                self?.assumeIsolated { driver in
                    driver.handle(.applied(driver.outcome(of: result, at: position)))
                }
            }
        }
    }

    private func outcome(
        of result: Result<ApplyOutcome, ReplicaError>,
        at position: Position
    ) -> ReplicaApplyResult {
        switch result {
        case .success(.applied(let position)): return .applied(position)
        case .success(.gap(let position, _)): return .gap(have: position)
        case .success(.diverged(let position)): return .diverged(have: position)
        case .failure(.quarantined(let revision, let why, let isNew)):
            if isNew {
                log.error(
                    "gossip.batch-quarantined",
                    ["revision": revision.description, "why": why]
                )
            }
            return .refused(have: position, batch: revision)
        case .failure(let error):
            log.error("gossip.apply-failed", ["why": "\(error)"])
            return .failed(have: position)
        }
    }

    /// Sends `request` over a stream, and passes the reply to the state machine under `number`.
    private func exchange(
        _ number: UInt64,
        _ request: StreamRequest,
        with peer: PeerAddress
    ) async {
        // A ping tells the peer nothing, and must also find out that a process is suspended.
        let isPing = if case .ping = request { true } else { false }
        for address in await addressCache.resolved(peer) {
            if !isPing, await !admitsStream(with: address) { continue }
            do throws(GossipStreamError) {
                let reply = try await streamService.send(request, at: address) {
                    post(.connected(number))
                }
                // One of a name's addresses may be our own.
                guard !isOwn(reply), await admitsStream(with: address, from: reply.sender) else {
                    continue
                }
                return handle(.responded(number, sanitized(reply, from: address)))
            } catch {
                recordFailure(error, with: peer.text)
            }
        }
        handle(.exchangeFailed(number))
    }

    private func isOwn(_ reply: StreamReply) -> Bool {
        switch reply {
        case .roster(let roster), .difference(let roster, wanted: _):
            roster.sender.name == settings.name
                && roster.sender.bootEpoch == machine.sender.bootEpoch
        default: false
        }
    }

    private func sanitized(_ reply: StreamReply, from address: SocketAddress) -> StreamReply {
        switch reply {
        case .roster(let roster): .roster(sanitized(roster, from: address))
        case .difference(let roster, let wanted):
            .difference(sanitized(roster, from: address), wanted: wanted)
        default: reply
        }
    }

    /// Returns `roster` without members whose addresses cannot be reached from other hosts.
    func sanitized(_ roster: RosterSnapshot, from address: SocketAddress?) -> RosterSnapshot {
        guard let address else { return roster }
        let filtered = PacketFilter.sanitized(roster, from: address)
        warn(ofUnreachable: filtered.unreachable, from: address)
        return filtered.roster
    }

    /// Fetches and installs a peer's snapshot if it is ahead of our replica.
    ///
    /// If the connection breaks, the received part is kept and the next peer is asked for the rest.
    private func install(_ number: UInt64, from peer: PeerAddress, above: Revision) async {
        guard let address = await addressCache.resolved(peer).first else {
            return handle(.exchangeFailed(number))
        }
        do {
            let position = try await fetchList(from: address, above: above)
            handle(.installed(number, position))
        } catch {
            switch SnapshotFetchError(error) {
            case .stream(let cause): recordFailure(cause, with: peer.text)
            case .busy: log.debug("gossip.snapshot-busy", ["peer": peer.text])
            case .gone(let why):
                log.info("gossip.snapshot-useless", ["peer": peer.text, "why": why])
            case .list(let error):
                log.error("gossip.install-failed", ["peer": peer.text, "why": "\(error)"])
            }
            handle(.exchangeFailed(number))
        }
    }

    /// Installs the job list of the member at `address`, which must be ahead of revision `above`.
    func fetchList(from address: SocketAddress, above: Revision) async throws -> Position {
        guard await admitsStream(with: address) else {
            throw SnapshotFetchError.gone("the peer has not proven to use the same store")
        }
        let installation = try await list.beginInstallation()
        do {
            try await streamService.fetch(into: installation, from: address, above: above)
        } catch {
            switch SnapshotFetchError(error) {
            case .stream, .busy: await list.pauseInstallation()  // The received part is kept.
            case .gone, .list: await list.dropInstallation()
            }
            throw error
        }
        let count = await installation.progress().count
        let position = try await list.finishInstallation()
        log.info("gossip.snapshot-installed", ["objects": "\(count)", "position": "\(position)"])
        return position
    }

    private func serve(_ socket: Socket) async {
        let client = socket.remoteAddress
        do throws(GossipStreamError) {
            try await streamService.serve(
                socket,
                // The peer is waiting for this member to read its registration from the store.
                onPositionRequest: { [backgroundQueue] in backgroundQueue.post(.catchUp) },
                askDriver: { await self.reply(to: $0, from: client) }
            )
        } catch {
            recordFailure(error, with: client?.description ?? "guest")
        }
    }
}
