// `rota doctor` for a whole cluster.

internal import API
internal import Gossip
internal import HTTPClient
internal import JobList
internal import LockLease
internal import MemberAPI
internal import Membership
internal import Messages
internal import Operations
internal import Platform
internal import Vocabulary

/// `GET /v1/cluster/checks`: what this master sees, and what every member finds by itself.
struct DoctorRoutes: Sendable {
    private static let storeAdvice = "rota-master store show"

    let master: MasterParts

    var routes: [Route] {
        [
            master.doctor.route(),
            Route(Endpoints.checks, .clusterRole(.operator)) { _ in
                var list = Listing<FindingView, Nothing>()
                list.items = await findings()
                return list
            },
        ]
    }

    /// The findings that need no request to other members, which run their own checks.
    func findingsOfOthers() async -> [Finding] {
        let members = await master.listedMembers()
        let snapshot = await MemberSnapshot(master)
        let compared = members.filter(\.isPresent).flatMap { member in
            FleetFindings.of(
                member,
                clockOffset: snapshot.clockOffset(of: member),
                lag: snapshot.lag(of: member)
            )
            .map { $0.about(member.name) }
        }
        return await compared
            + askingStore {
                try await FleetFindings.unheard(nodesWithLiveSessions(), among: members)
                    + storeDisk()
            }
    }

    private func nodesWithLiveSessions() async throws(StoreError) -> [NodeName] {
        try await master.store.sessions().filter { $0.isLive && !$0.isGone }.map(\.node.name)
    }

    /// Runs `find`, and reports a failed read as a finding rather than as an empty result.
    private func askingStore(_ find: () async throws -> [Finding]) async -> [Finding] {
        do { return try await find() } catch {
            return [.fail(.store, Reasons.checks.storeFailed("\(error)"), fix: Self.storeAdvice)]
        }
    }

    private func findings() async -> [Encoded<FindingView>] {
        let members = await master.listedMembers()
        async let asked = master.client.ask(
            members.filter(\.isPresent),
            MemberDoctor.path,
            within: MemberDoctor.patience
        )
        let snapshot = await MemberSnapshot(master)
        var racing: [NodeName] = []
        let stored = await askingStore {
            racing = try await nodesWithLiveSessions()
            return try await store() + master.notifierTroubles(of: nil).map(Finding.of) + alerting()
        }
        var items = (FleetFindings.of(members, racing: racing) + stored).views(of: "")
        items += await askingStore {
            try await master.operations.restoreTrouble().map {
                [.warn(.store, $0.reason, fix: $0.hint)]
            } ?? []
        }.views(of: "")
        let replies = await asked
        for member in members {
            var seen = FleetFindings.of(
                member,
                clockOffset: snapshot.clockOffset(of: member),
                lag: snapshot.lag(of: member)
            )
            switch replies[member.name] {
            case .failure(let error): seen.append(.unreached(member.name, error))
            case .success(let answer):
                guard let own = MemberDoctor.findings(in: answer) else {
                    seen.append(
                        .warn(
                            .versions,
                            Reasons.checks.noSelfCheck(answer.status),
                            fix: FleetFindings.update
                        )
                    )
                    break
                }
                items += own
            case nil: break
            }
            items += seen.views(of: member.name.text)
        }
        return items
    }

    /// The findings about problems that keep alerts from being delivered.
    private func alerting() async throws -> [Finding] {
        let incidents = try await master.operations.messages.incidents(in: nil)
        let refusing = incidents.filter { $0.isListed && $0.topic.kind == .channelTrouble }.map {
            Finding.of(
                NotifierTrouble(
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

    private func store() async throws -> [Finding] {
        let findings =
            try await master.store.examine().map {
                Finding.warn(.store, $0, fix: Self.storeAdvice)
            } + storeDisk()
        let members = await master.listedMembers().filter(\.isPresent)
        let connections = try await master.store.connectionBudget().map {
            [
                FleetFindings.connections(
                    $0,
                    members: members.count,
                    nodes: members.count { $0.role == .node }
                )
            ]
        }
        return (findings.isEmpty ? [.ok(.store, "the store reports no trouble")] : findings)
            + (connections ?? [])
    }

    private func storeDisk() throws -> [Finding] {
        guard case .sqlite(let path) = try StoreURL(master.settings.storeURL),
            let (free, total) = DiskSpace.bytes(at: path)
        else { return [] }
        return [Finding.disk(path, free: free, of: total)].filter { $0.status != .ok }
    }
}

extension MasterParts {
    var doctor: MemberDoctor { MemberDoctor(settings, services, client: client) }
}
