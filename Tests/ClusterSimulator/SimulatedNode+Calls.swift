// A node's calls to the store, made as `WitnessedStore` makes them and with the same witness.

internal import LockLease
internal import Vocabulary

extension SimulatedNode {
    /// Calls the store, unless a check of its history finds that it was rolled back.
    func askWitnessed(_ request: StoreRequest, answer: @escaping (StoreReply) -> Void) {
        let reply: (StoreReply) -> Void = { [unowned self] reply in
            world.after(0, on: self, "reply") { answer(reply) }
        }
        guard witness.needsCheck, world.mutant != .historyIgnored else {
            return sendToStore(request, reply)
        }
        checkHistory { [unowned self] error in
            // A store that has lost history may still be read, but not written.
            if let error, request.isWriting || error.isConnectivityFailure {
                return reply(.failed(error))
            }
            sendToStore(request, reply)
        }
    }

    private func checkHistory(then: @escaping (StoreError?) -> Void) {
        let view = witness.view
        let life = life
        world.send(.identify, from: index) { [unowned self] reply in
            guard isUp, self.life == life else { return }
            switch reply {
            case .identity(let identity):
                then(verifyHistory(HistoryCheckpoint(identity), since: view, after: 0))
            case .failed(let error):
                if error.isConnectivityFailure { witness.requireCheck() }
                then(error)
            default: then(nil)
            }
        }
    }

    /// Returns an error if `mark` shows that the store has lost history, and else saves what was
    /// seen.
    ///
    /// `writes` is the number of writes that the request which returned `mark` made itself.
    private func verifyHistory(
        _ mark: HistoryCheckpoint,
        since view: HistoryWitness.View,
        after writes: Int64
    ) -> StoreError? {
        guard world.mutant != .historyIgnored else { return nil }
        do throws(StoreError) {
            try witness.verify(mark, since: view, after: writes)
            disk.seen = witness.view.seen
            return nil
        } catch {
            return error
        }
    }

    private func sendToStore(_ request: StoreRequest, _ answer: @escaping (StoreReply) -> Void) {
        if request.isWriting, world.mutant != .historyIgnored {
            do throws(StoreError) {
                try witness.check()
            } catch {
                return answer(.failed(error))
            }
        }
        let view = witness.view
        let life = life
        world.send(request, from: index) { [unowned self] reply in
            guard isUp, self.life == life else { return }
            answer(showToWitness(reply, to: request, since: view))
        }
    }

    /// Tells the witness what `reply` shows; returns the reply, or a failure if it shows a
    /// rollback.
    private func showToWitness(
        _ reply: StoreReply,
        to request: StoreRequest,
        since view: HistoryWitness.View
    ) -> StoreReply {
        switch (reply, request) {
        case (.failed(let error), .claim(_, let id, _)) where error.isConnectivityFailure:
            witness.requireCheck(id)
        case (.failed(let error), _) where error.isConnectivityFailure:
            witness.requireCheck()
        case (.renewal(let renewal), _):
            // The inspector checks this node's later claims against the highest count it was told.
            let epoch = renewal.head.revision.epoch
            let before = highestWriteCount.epoch == epoch ? highestWriteCount.writes : 0
            highestWriteCount = (epoch, max(before, renewal.writes))
            guard let seen = view.seen else { return reply }
            let mark = HistoryCheckpoint(
                storeID: seen.storeID,
                revision: renewal.head.revision,
                writes: renewal.writes
            )
            // The renewal is itself one write, which must not mask a lost one.
            if let error = verifyHistory(mark, since: view, after: 1) { return .failed(error) }
        case (.outcomes(let outcomes), .claim(_, let id, _)):
            // A won claim is a write, which the witness counts so that its loss would be detected.
            let hasWon = outcomes.contains {
                if case .won = $0 { true } else { false }
            }
            if hasWon { witness.recordWrite(id, since: view) }
        default: break
        }
        return reply
    }
}

extension StoreError {
    /// Whether the store could not be reached, so that it may be another when it is back.
    var isConnectivityFailure: Bool {
        switch self {
        case .unavailable, .refused, .unknown: true
        case .sessionLost, .nodeNameInUse, .conflict, .compacted, .noSuchJob, .jobBusy,
            .historyRegressed, .anotherStore, .tooLarge, .full, .corrupt, .incompatible,
            .ledgerChanged:
            false
        }
    }

    var isUnknown: Bool {
        if case .unknown = self { true } else { false }
    }
}
