// Maintains the local job list: retention, disk checks (scrubs) and peer comparisons (audits).

internal import Gossip
internal import JobList
internal import LockLease
internal import Platform
package import Vocabulary

package struct UpkeepTuning: Equatable, Sendable {
    /// How often a few rows are read back and verified; zero disables automatic scrubbing.
    package var scrubInterval = Duration.seconds(2)
    package var rowsPerScrub = 250
    /// The minimum pause between two full scans of the rows.
    package var scrubPause = Duration.seconds(600)
    /// How often the replica is compared with another member's and its retention is updated.
    package var auditInterval = Duration.seconds(60)
}

extension GossipDriver {
    /// The most buckets (groups of rows with one checksum) compared in one audit request.
    private static let bucketsPerRequest = 64
    private static let requestsPerAudit = 64

    func scheduleUpkeep() {
        let interval = settings.upkeep.scrubInterval
        guard interval > .zero else { return }
        loop.call(at: SystemClock.monotonic + interval) { [weak self] in
            self?.backgroundQueue.post(.upkeep)
        }
    }

    /// Fetches from the store the changes that no member could supply.
    func catchUp() async {
        guard let store else { return }
        let report = await store.catchUp()
        switch report {
        case .current(let position): handle(.advanced(position))
        // Gossip has meanwhile begun installing a snapshot, and reports its completion itself.
        case .replicaFailed(.installing): break
        case .storeUnavailable, .replicaFailed, .regressed:
            log.warning("gossip.store-asked-in-vain", ["report": "\(report)"])
        }
    }

    func runUpkeep() async {
        defer { scheduleUpkeep() }
        guard let list = list as? any AuditedList else { return }
        let now = SystemClock.monotonic
        if nextScrub.isNil(orAtMost: now) { await scrub(list) }
        guard let due = nextAudit else {
            // Add jitter, so that members that start together do not audit together.
            nextAudit = now + settings.upkeep.auditInterval * Double.random(in: 0.1..<1)
            return
        }
        guard due <= now else { return }
        nextAudit = now + settings.upkeep.auditInterval
        await updateRetention(of: list)
        if let peer = presentPeers.randomElement() { _ = await audit(with: peer.name) }
    }

    private var presentPeers: [Member] {
        members.filter { $0.isPresent && $0.name != settings.name }
    }

    /// Makes the replica retain the changes still needed by members seen within the hour.
    ///
    /// A member at revision zero needs a snapshot rather than changes.
    private func updateRetention(of list: any AuditedList) async {
        let seen = machine.positionsSeen(within: .seconds(3_600), at: SystemClock.monotonic)
        let needs = seen.map(\.revision).filter { $0 > .zero }
        do throws(ReplicaError) { try await list.keep(neededAfter: needs.min()) } catch {
            log.warning("gossip.floors-not-kept", ["why": "\(error)"])
        }
    }

    // Checking the replica against its disk.

    /// Verifies the next few rows on disk, and repairs any damage once a full scan is complete.
    private func scrub(_ list: any AuditedList) async {
        do throws(ReplicaError) {
            guard let report = try await list.scrub(limit: settings.upkeep.rowsPerScrub) else {
                return
            }
            nextScrub = SystemClock.monotonic + settings.upkeep.scrubPause
            guard !report.isClean else { return }
            log.error(
                "gossip.list-damaged",
                [
                    "rows": report.damaged.map(\.description).joined(separator: " "),
                    "buckets": "\(report.changedBuckets.count)",
                ]
            )
            if !report.damaged.isEmpty { await fix(report.damaged, of: list, isLocalDamage: true) }
            // Only a comparison with another replica shows which rows changed.
            if !report.changedBuckets.isEmpty { nextAudit = SystemClock.monotonic }
        } catch {
            log.error("gossip.list-not-read", ["why": "\(error)"])
        }
    }

    // Checking the replica against another member's.

    /// Compares our replica with a member's at the same position, and fixes ours from the store.
    ///
    /// - Returns: How many of our rows differed from the store; `nil` if nothing could be compared.
    package func audit(with name: NodeName) async -> Int? {
        guard let list = list as? any AuditedList,
            let peer = members.first(where: { $0.name == name }),
            let address = await addressCache.resolved(peer.address).first
        else { return nil }
        var fixed = 0
        for _ in 0..<Self.requestsPerAudit {
            let mine = await list.audit()
            do throws(AuditError) {
                let buckets = try await differingBuckets(from: address, mine)
                guard !buckets.isEmpty else { return fixed }
                log.error(
                    "gossip.lists-differ",
                    [
                        "member": name.text, "position": mine.position.description,
                        "buckets": "\(buckets.count)",
                    ]
                )
                let some = Array(buckets.prefix(Self.bucketsPerRequest))
                let keys = try await differingKeys(in: some, address, list, at: mine.position)
                let count = await fix(keys, of: list, isLocalDamage: false)
                fixed += count
                // If our rows match the store, the other replica is wrong; its audit finds that.
                guard count > 0 else { return fixed }
            } catch {
                log.debug("gossip.audit-ended", ["member": name.text, "why": "\(error)"])
                return fixed > 0 ? fixed : nil
            }
        }
        return fixed
    }

    private enum AuditError: Error {
        case positionChanged
        case stream(GossipStreamError)
        case list(ReplicaError)
        case invalidResponse
    }

    private func sendAudit(
        _ request: ReplicaAuditRequest,
        _ address: SocketAddress
    ) async throws(AuditError) -> ReplicaAuditResponse {
        do throws(GossipStreamError) {
            let reply = try await streamService.send(
                .audit(request),
                at: address,
                timeout: StreamService.auditTimeout
            )
            if case .audit(let response) = reply { return response }
        } catch {
            throw .stream(error)
        }
        throw .invalidResponse
    }

    /// The buckets whose checksums differ; none if the other replica is at another position.
    private func differingBuckets(
        from address: SocketAddress,
        _ mine: (position: Position, sums: BucketSums)
    ) async throws(AuditError) -> [Int] {
        switch try await sendAudit(.root(mine.sums.root, at: mine.position), address) {
        case .same, .otherPosition: return []
        case .checksums(let bytes):
            guard let theirs = BucketSums(bytes: bytes) else { throw .invalidResponse }
            return mine.sums.differences(from: theirs)
        case .rowDigests: throw .invalidResponse
        }
    }

    private func differingKeys(
        in buckets: [Int],
        _ address: SocketAddress,
        _ list: any AuditedList,
        at position: Position
    ) async throws(AuditError) -> [ObjectKey] {
        let mine: (marks: [RowDigest], position: Position)
        do throws(ReplicaError) { mine = try await list.rowDigests(in: buckets) } catch {
            throw .list(error)
        }
        let response = try await sendAudit(.rowDigests(buckets), address)
        guard case .rowDigests(let theirs, let at) = response else { throw .invalidResponse }
        guard mine.position == position, at == position else { throw .positionChanged }
        return RowDigest.differences(mine.marks, theirs)
    }

    /// Replaces our rows with the store's.
    ///
    /// `isLocalDamage` means that our disk is certainly at fault, so another member's replica is
    /// fetched if the store is unavailable.
    ///
    /// - Returns: How many of our rows were replaced by the store's.
    @discardableResult
    private func fix(
        _ keys: [ObjectKey],
        of list: any AuditedList,
        isLocalDamage: Bool
    ) async -> Int {
        let stored: [(key: ObjectKey, record: ObjectRecord?)]
        do throws(StoreError) {
            guard let store else { throw .unavailable("this member has no store connection") }
            stored = try await store.fetchRecords(of: keys)
        } catch {
            log.error("gossip.store-asked-in-vain", ["why": "\(error)"])
            if isLocalDamage { await replaceList() }
            return 0
        }
        do throws(ReplicaError) {
            let fixed = try await list.fix(stored)
            guard !fixed.isEmpty else { return 0 }
            let rows = fixed.map(\.description).joined(separator: " ")
            log.error("gossip.list-mended", ["rows": rows])
            return fixed.count
        } catch {
            log.error("gossip.list-not-mended", ["why": "\(error)"])
            return 0
        }
    }

    /// Replaces our damaged replica with that of a member that is at least as up to date.
    private func replaceList() async {
        let have = await list.position()
        let candidates = presentPeers.filter { $0.position.revision >= have.revision }
        guard let peer = candidates.randomElement(),
            let address = await addressCache.resolved(peer.address).first
        else { return }
        do {
            handle(.advanced(try await fetchList(from: address, above: .zero)))
            log.error("gossip.list-mended", ["from": peer.name.text])
        } catch {
            let why = "\(SnapshotFetchError(error))"
            log.error("gossip.list-not-mended", ["from": peer.name.text, "why": why])
        }
    }
}

extension RowDigest {
    /// The sorted keys of rows that differ between two replicas or exist in only one.
    static func differences(_ mine: [RowDigest], _ theirs: [RowDigest]) -> [ObjectKey] {
        var others = Dictionary(theirs.map { ($0.key, $0) }) { $1 }
        let changed = mine.filter { others.removeValue(forKey: $0.key) != $0 }
        return (changed.map(\.key) + others.keys).sorted()
    }
}
