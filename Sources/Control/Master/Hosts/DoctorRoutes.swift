// `rota doctor` for a whole cluster.

internal import Certificates
internal import API
internal import Gossip
internal import HTTPClient
internal import LockLease
internal import MemberAPI
internal import Membership
internal import Messages
internal import Operations
internal import Platform
internal import Vocabulary

/// `GET /v1/cluster/checks`: what this master sees, and what every member finds by itself.
struct DoctorRoutes: RouteGroup {
    private static let storeAdvice = "rota-master store show"

    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.checks, .clusterRole(.operator)) { _ in
            let items = await runChecks()
            return Listing<FindingView, Nothing> { $0.items = items }
        }
    }

    /// Checks members by gossip and sessions, without contacting them, and SQLite's disk space.
    func checkOtherMembers() async -> [CheckResult] {
        let members = await master.listedMembers()
        let snapshot = await MemberSnapshot(master)
        let compared = members.filter(\.isPresent).flatMap { member in
            snapshot.checks(of: member).map { $0.about(member.name) }
        }
        return await compared
            + reportingStoreFailure {
                try await FleetChecks.missingFromGossip(nodesWithLiveSessions(), among: members)
                    + checkStoreDisk()
            }
    }

    private func nodesWithLiveSessions() async throws(StoreError) -> [NodeName] {
        // The session of an ephemeral node outlasts its host for a while.
        let vanished = Set(master.members.filter(\.hasVanished).map(\.name))
        return try await master.store.sessions().filter { $0.isLive && !$0.isGone }.map(\.node.name)
            .filter { !vanished.contains($0) }
    }

    /// Runs `find`, and reports a failed read as a finding rather than as an empty result.
    private func reportingStoreFailure(
        _ find: () async throws -> [CheckResult]
    ) async -> [CheckResult] {
        do { return try await find() } catch {
            return [.fail(.store, Reasons.checks.storeFailed("\(error)"), fix: Self.storeAdvice)]
        }
    }

    private func runChecks() async -> [Encoded<FindingView>] {
        let members = await master.listedMembers()
        async let pendingReplies = master.client.fetchAll(
            members.filter(\.isPresent),
            MemberDoctor.path,
            within: MemberDoctor.timeout
        )
        let snapshot = await MemberSnapshot(master)
        var liveNodes: [NodeName] = []
        let stored = await reportingStoreFailure {
            liveNodes = try await nodesWithLiveSessions()
            return try await checkStore() + master.notifierIncidents(of: nil).map(CheckResult.of)
                + checkAlerting() + checkProvisioning()
        }
        var items = (FleetChecks.of(members, liveNodes: liveNodes) + stored).views(of: nil)
        items += await reportingStoreFailure {
            try await master.editor.restoreProblem().map {
                [.warn(.store, $0.reason, fix: $0.hint)]
            } ?? []
        }.views(of: nil)
        let replies = await pendingReplies
        var builds: [NodeName: String] = [:]
        for member in members {
            var seen = snapshot.checks(of: member)
            switch replies[member.name] {
            case .failure(let error): seen.append(.unreachable(member.name, error))
            case .success(let response):
                if let own = MemberDoctor.findings(in: response) {
                    items += own.items
                    builds[member.name] = own.build
                } else {
                    let reason = Reasons.checks.noSelfCheck(response.status)
                    seen.append(.warn(.versions, reason, fix: FleetChecks.upgradeHint))
                }
            case nil: break
            }
            items += seen.views(of: member.name.text)
        }
        return items + FleetChecks.of(builds: builds, among: members).views(of: nil)
    }

    /// The findings about what new hosts need: the recovery file, and usable join tokens.
    private func checkProvisioning() async throws -> [CheckResult] {
        guard master.settings.tls?.authorityKeyFile != nil else { return [] }
        var results: [CheckResult] = []
        if try await RecoveryRecord.read(from: master.store) == nil {
            let fix = "rota-master recovery create"
            results.append(.warn(.settings, Reasons.checks.noRecoveryFile(), fix: fix))
        }
        let liveMasters = master.members.filter { $0.role == .master && $0.isPresent }
        let certificate = master.client.certificates?.certificate
        for token in try await JoinTokens(master.store).all()
        where !token.hasExpired(at: master.clock.now) {
            let isUsable = token.addresses.contains { address in
                if liveMasters.contains(where: { $0.httpAddress == address }) { return true }
                // A DNS name that the certificate covers counts too, as it can follow the masters.
                guard SocketAddress(address) == nil, let (host, _) = SocketAddress.split(address)
                else { return false }
                return certificate?.covers(host) == true
            }
            guard !isUsable else { continue }
            let fix = "rota cluster join-token create --help"
            results.append(.warn(.members, Reasons.checks.joinTokenOutdated(token.name), fix: fix))
        }
        return results
    }

    /// The findings about problems that keep alerts from being delivered.
    private func checkAlerting() async throws -> [CheckResult] {
        let incidents = try await operations.messageLog.incidents(in: nil)
        let refusing = incidents.filter { $0.isListed && $0.topic.kind == .channelTrouble }.map {
            CheckResult.of(
                NotifierIncident(
                    tenant: $0.topic.tenant,
                    what: $0.reason,
                    hint: "rota channel test \($0.topic.subject) --tenant \($0.topic.tenant)"
                )
            )
        }
        let outdated = try await master.replica.messageRules(of: nil).outdatedTenants
        return refusing
            + outdated.map {
                .warn(
                    .notifier,
                    Reasons.checks.policyOutdated($0),
                    fix: "rota policy list --tenant \($0)"
                )
            }
    }

    private func checkStore() async throws -> [CheckResult] {
        var results =
            try await master.store.examine().map {
                CheckResult.warn(.store, $0, fix: Self.storeAdvice)
            } + checkStoreDisk()
        let members = await master.listedMembers().filter(\.isPresent)
        if results.isEmpty { results = [.ok(.store, "the store reports no problems")] }
        guard let budget = try await master.store.connectionBudget() else { return results }
        // Nodes count as log clients, and so do all masters if this one reads a shared log store.
        let mastersRead = master.settings.sharedLogStore != nil
        let clients = members.count { $0.role == .node || mastersRead }
        return results + [
            FleetChecks.connections(budget, members: members.count, logClients: clients)
        ]
    }

    private func checkStoreDisk() throws -> [CheckResult] {
        guard case .sqlite(let path) = try StoreURL(master.settings.storeURL),
            let (free, total) = DiskSpace.bytes(at: path)
        else { return [] }
        return [CheckResult.disk(path, free: free, of: total)].filter { $0.status != .ok }
    }
}

extension MasterContext {
    var doctor: MemberDoctor { MemberDoctor(settings, services, client: client) }
}
