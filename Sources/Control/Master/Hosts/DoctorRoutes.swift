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

    private func findings() async -> [Written<FindingView>] {
        let members = await master.listedMembers()
        async let asked = master.client.ask(
            members.filter(\.isPresent),
            MemberDoctor.path,
            within: MemberDoctor.patience
        )
        let sight = await MemberSight(master)
        let sessions = (try? await master.store.sessions()) ?? []
        var items =
            (FleetFindings.of(members, racing: sessions.filter(\.isLive).map(\.node.name))
            + (await store())).views(of: "")
        items += await master.courierTroubles(of: nil).map(Finding.of).views(of: "")
        items += await alerting().views(of: "")
        if let restore = await master.operations.restoreTrouble() {
            items += [Finding.warn(.store, restore.reason, mend: restore.hint)].views(of: "")
        }
        let replies = await asked
        for member in members {
            var seen = FleetFindings.of(
                member,
                clockOffset: sight.clockOffset(of: member),
                lag: sight.lag(of: member)
            )
            switch replies[member.name] {
            case .failure(let error): seen.append(.unreached(member.name, error))
            case .success(let answer):
                guard let own = MemberDoctor.findings(in: answer) else {
                    seen.append(
                        .warn(
                            .versions,
                            Reasons.checks.noSelfCheck(answer.status),
                            mend: FleetFindings.update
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

    /// What keeps people from hearing of trouble; a store that does not answer is found by itself.
    private func alerting() async -> [Finding] {
        let incidents = (try? await master.operations.messages.incidents(in: nil)) ?? []
        let refusing = incidents.filter { $0.isListed && $0.topic.kind == .channelTrouble }.map {
            Finding.of(
                CourierTrouble(
                    tenant: $0.topic.tenant,
                    what: $0.reason,
                    hint: "rota channel test \($0.topic.subject) --tenant \($0.topic.tenant)"
                )
            )
        }
        let outdated = (try? await master.replica.messageRules(of: nil).outdatedTenants) ?? []
        return refusing
            + outdated.map {
                .warn(
                    .courier,
                    Reasons.checks.policyOutdated($0),
                    mend: "rota policy list --tenant \($0)"
                )
            }
    }

    private func store() async -> [Finding] {
        let mend = "rota-master store show"
        do {
            var findings = try await master.store.examine().map {
                Finding.warn(.store, $0, mend: mend)
            }
            if case .sqlite(let path) = try StoreURL(master.settings.storeURL),
                let (free, total) = DiskRoom.bytes(at: path)
            {
                findings += [Finding.disk(path, free: free, of: total)].filter { $0.status != .ok }
            }
            return findings.isEmpty ? [.ok(.store, "the store reports no trouble")] : findings
        } catch {
            return [.fail(.store, Reasons.checks.storeFailed("\(error)"), mend: mend)]
        }
    }
}

extension MasterParts {
    var doctor: MemberDoctor { MemberDoctor(settings, services, client: client) }
}
