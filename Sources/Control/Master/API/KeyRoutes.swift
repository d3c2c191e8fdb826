// Routes that list the cluster's keys and perform the three steps of a key rotation.

internal import API
internal import Gossip
internal import LockLease
internal import MemberAPI
internal import Membership
internal import Operations
internal import Platform
internal import Sealing
internal import Vocabulary

/// The routes under `/v1/cluster/keys`; none of them returns key material.
struct KeyRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.keys, .clusterRole(.admin)) { _ in await list() }
        Route(Endpoints.addKey, .clusterRole(.admin), replying: add)
        Route(Endpoints.useKey, .clusterRole(.admin), use)
        Route(Endpoints.removeKey, .clusterRole(.admin), remove)
    }

    private func list() async -> KeyListing {
        let ring = master.keyRing
        let holders = await KeyHolders.fetch(master)
        // The ring is encrypted for no recipient; only its labels are needed.
        let keys = EncryptedRing(ring, to: [:]).labels.map { label in
            var key = KeyView()
            key.head = KeyHead(label.id, fingerprint: label.fingerprint, in: ring)
            key.added = label.addedAt == .epoch ? nil : label.addedAt
            key.author = label.author
            key.holders = holders.holding(label.id)
            key.lacking = holders.lacking(label.id)
            key.encrypting = holders.responses.filter { $0.value?.used == label.id }.keys.sorted()
            return key
        }
        var whole = KeyRingView()
        whole.cluster = ring.clusterFingerprint
        whole.version = ring.version
        whole.activeKey = Int(ring.used.rawValue)
        return Listing(all: keys, more: whole)
    }

    // MARK: The steps of a key rotation

    /// Adds a random key to the key ring, or returns the key that is already waiting to be used.
    private func add(
        _ request: APIRequest<Nothing, Nothing, KeyRequest>
    ) async throws -> Reply<ChangedKeyView> {
        let call = request.call
        let forgetting = request.body.excluded
        let alive = master.members.filter(\.isPresent).map(\.name)
        for name in forgetting where alive.contains(name) {
            throw Problems.hosts.memberToForgetPresent("\(name)")
        }
        let key = SecretKey.random()
        let diff = forgetting.map { "forget: \($0)" }
        let ring = try await master.withKeys { keys async throws(KeyChangeError) in
            try await keys.add(
                key,
                forgetting: Set(forgetting),
                at: master.clock.now,
                by: call.principal.name,
                audit: master.audit("key.add", key.fingerprint, call, diff: diff)
            )
        }
        guard let entry = ring.entries.last else { throw Problems.hosts.noKey() }
        let isNew = entry.key == key
        log("key.added", entry, call, note: isNew ? "new" : "waiting already")
        return .json(Self.view(entry, ring, isNew: isNew), status: isNew ? 201 : 200)
    }

    /// Makes a key the one that members encrypt with, provided that every live member has it.
    private func use(
        _ request: APIRequest<String, Nothing, EmptyRequest>
    ) async throws -> ChangedKeyView {
        let call = request.call
        let id = try key(request.path)
        let ring = try await master.changeKeys { ring throws(KeyRingError) in
            // The ring stays as it is; this only checks that the store's current ring has the key.
            guard ring[id] != nil else {
                throw .noSuchKey(id, have: ring.entries.map(\.id))
            }
            return ring
        }
        guard ring.used != id else { return try response(id, ring) }
        let holders = await KeyHolders.fetch(master)
        let lacking = holders.lacking(id)
        guard lacking.isEmpty else {
            throw Problems.hosts.keyNotEverywhere("\(id)", holders.describe(lacking))
                .with(extra: ["lacking": .of(lacking.map(\.text))])
        }
        let changed = try await master.changeKeys(audit: master.audit("key.use", "\(id)", call)) {
            ring throws(KeyRingError) in try ring.using(id)
        }
        if let entry = changed[id] { log("key.used", entry, call) }
        return try response(id, changed)
    }

    /// Removes a key, provided that every live member confirms that it encrypts with another.
    private func remove(
        _ request: APIRequest<String, Nothing, Nothing>
    ) async throws -> RemovedKeyView {
        let call = request.call
        let id = try key(request.path)
        // First check for errors that don't depend on which members encrypt with the key.
        let ring = try await master.changeKeys { ring throws(KeyRingError) in
            _ = try ring.removing(id)  // The result is discarded, so the ring stays as it is.
            return ring
        }
        let holders = await KeyHolders.fetch(master)
        let encrypting = holders.mayEncrypt(with: id)
        guard encrypting.isEmpty else {
            throw Problems.hosts.keyStillEncrypts("\(id)", holders.describe(encrypting))
                .with(extra: ["sealing": .of(encrypting.map(\.text))])
        }
        let audit = master.audit("key.delete", "\(id)", call)
        let changed = try await master.changeKeys(audit: audit) { ring throws(KeyRingError) in
            ring[id] == nil ? ring : try ring.removing(id)
        }
        if let entry = ring[id] { log("key.removed", entry, call) }
        var view = RemovedKeyView()
        view.id = Int(id.rawValue)
        view.version = changed.version
        view.activeKey = Int(changed.used.rawValue)
        return view
    }

    private func response(_ id: KeyID, _ ring: KeyRing) throws -> ChangedKeyView {
        guard let entry = ring[id] else { throw Problems.hosts.noSuchKey("\(id)", nil) }
        return Self.view(entry, ring, isNew: false)
    }

    private static func view(_ entry: KeyRing.Entry, _ ring: KeyRing, isNew: Bool) -> ChangedKeyView
    {
        var view = ChangedKeyView()
        view.head = KeyHead(entry.id, fingerprint: entry.key.fingerprint, in: ring)
        view.version = ring.version
        view.isNew = isNew
        return view
    }

    private func key(_ text: String) throws -> KeyID {
        guard let number = UInt8(text), number > 0 else {
            throw Problems.hosts.keyNumberInvalid(text)
        }
        return KeyID(number)
    }

    private func log(_ event: String, _ entry: KeyRing.Entry, _ call: Call, note: String = "") {
        master.log.info(
            event,
            [
                "key": "\(entry.id)", "fingerprint": entry.key.fingerprint,
                "by": call.principal.name, "note": note,
            ]
        )
    }
}

extension MasterContext {
    /// Calls the key manager, converting its errors to `Problem`.
    func withKeys(
        _ body: (KeyManager) async throws(KeyChangeError) -> KeyRing
    ) async throws -> KeyRing {
        do { return try await body(keys) } catch { throw Problem(error) }
    }

    func changeKeys(
        audit: AuditEntry? = nil,
        _ change: (KeyRing) throws(KeyRingError) -> KeyRing
    ) async throws -> KeyRing {
        do { return try await keys.change(audit: audit, change) } catch { throw Problem(error) }
    }
}

extension KeyHead {
    fileprivate init(_ key: KeyID, fingerprint: String, in ring: KeyRing) {
        self.init()
        id = Int(key.rawValue)
        self.fingerprint = fingerprint
        switch ring.stage(of: key) {
        case .waiting: state = OpenEnum(.waiting)
        case .used: state = OpenEnum(.used)
        case .retired, nil: state = OpenEnum(.retired)
        }
    }
}

extension Problem {
    init(_ error: KeyChangeError) {
        switch error {
        case .store(let error): self.init(error)
        case .contended:
            self = Problems.hosts.keysChanging()
        case .lacking:
            self = Problems.hosts.keysNotReceived()
        case .ring(.noSuchKey(let id, let have)):
            let names = have.map(\.description).joined(separator: ", ")
            self = Problems.hosts.noSuchKey("\(id)", names)
        case .ring(.inUse(let id)):
            self = Problems.hosts.keyInUse("\(id)")
        case .ring(.full(let oldest)):
            self = Problems.hosts.tooManyKeys(KeyRing.limit, "\(oldest)")
        case .ring(let error): self = Problem(.unavailable, .relaying(error.description))
        }
    }
}
