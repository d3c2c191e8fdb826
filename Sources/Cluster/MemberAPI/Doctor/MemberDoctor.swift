// The checks that a running member does on itself.

package import API
internal import Documents
internal import Fields
internal import Gossip
package import HTTPClient
package import Membership
internal import LockLease
internal import Operations
internal import Platform
package import Vocabulary

/// Checks one member's host, and its connections to the store and to other members.
package struct MemberDoctor: Sendable {
    /// The path at which members serve their findings to one another.
    package static let path = "/v1/member/checks"
    /// The path of a member's failing activities, which it may be unable to store by itself.
    private static let failuresPath = "/v1/member/failures"
    /// The response timeout, which allows for waiting on an unavailable store.
    package static let timeout = Duration.seconds(20)
    /// The most peers that each member probes, so that calls grow linearly with the fleet.
    private static let peerLimit = 16
    /// The peers that each round of the periodic self-check probes.
    private static let selfCheckPeers = 2

    private let settings: MemberSettings
    private let store: any LeaseStore
    private let gossip: GossipDriver
    private let monitor: ActivityMonitor
    private let client: MemberClient

    package init(_ settings: MemberSettings, _ services: MemberServices, client: MemberClient) {
        self.settings = settings
        store = services.store
        gossip = services.gossip
        monitor = services.monitor
        self.client = client
    }

    /// The routes for the common checks plus `more`, and for this member's failing activities.
    package func routes(_ more: @escaping @Sendable () async -> [CheckResult] = { [] }) -> [Route] {
        @Sendable func reply(_ results: [CheckResult]) -> Value {
            var view = HostFindingsView(results.views(of: settings.name.text))
            view.build = OwnProgram.build
            return view.value
        }
        return [
            Route("GET", Self.path, .cluster) { _ in
                .json(reply(await checkResults(probing: Self.peerLimit, more)))
            },
            Route("GET", Self.failuresPath, .cluster) { _ in .json(reply(monitor.checkResults)) },
        ]
    }

    /// Repeats these checks and `more` until cancelled, and stores those that fail twice in a row.
    package func keepChecking(_ more: () async -> [CheckResult]) async {
        var suspects: [FailedCheck] = []  // The failures of the previous round.
        // Whether the store may hold a report to clear, as from a previous process of this member.
        var hasReport = true
        async let watching: Void = watchSelfCheck()
        async let reviewing: Void = logUnreadableEntries()
        await monitor.loop(.selfCheck, every: settings.timings.selfCheck) {
            let results = await checkResults(probing: Self.selfCheckPeers, relays: true, more)
            let failures = results.compactMap { $0.failure(foundBy: settings.name) }
            let former = suspects
            suspects = []  // It is set again below, once the report is stored.
            let lasting = failures.filter { failure in
                former.contains { $0.member == failure.member && $0.name == failure.name }
            }
            guard hasReport || !failures.isEmpty else { return }
            hasReport = true
            // If this throws, the next round starts afresh; a store outage is reported separately.
            try await store.report(lasting, by: settings.name, at: SystemClock.wall)
            hasReport = !lasting.isEmpty
            suspects = failures
        }
        _ = await (watching, reviewing)
    }

    /// Periodically logs the keys of the ledger entries that this member cannot decode.
    ///
    /// Keys go only to the log, since they contain user names and the secrets of ping URLs.
    private func logUnreadableEntries() async {
        var logged: [String] = []
        await monitor.loop(.ledgerCheck, every: settings.timings.selfCheck) {
            try await store.reviewUnreadableEntries()
            let keys = store.unreadableEntries?.keys ?? []
            for key in keys where !logged.contains(key) {
                monitor.log.error("ledger.unreadable", ["key": key])
            }
            logged = keys
        }
    }

    /// Reports failures of the self-check loop, which cannot report its own.
    private func watchSelfCheck() async {
        // Use a separate name, so that the self-check's last report is not overwritten.
        let reporter = NodeName("\(settings.name)/watch")
        var rounds = 0  // The consecutive rounds that found the self-check broken.
        await monitor.loop(.selfCheckWatch, every: settings.timings.selfCheck) {
            let isBroken = monitor.failures[.loop(BackgroundLoop.selfCheck.rawValue)] != nil
            let former = rounds
            if isBroken { rounds = 0 }  // The count restarts if the report below throws.
            guard isBroken || former > 0 else { return }
            // Failures are reported from the second stored round on; an empty report clears them.
            let checkResults = isBroken && former > 0 ? monitor.checkResults : []
            try await store.report(
                checkResults.compactMap { $0.failure(foundBy: settings.name) },
                by: reporter,
                at: SystemClock.wall
            )
            rounds = isBroken ? former + 1 : 0
        }
    }

    /// Parses the findings in a response from ``routes(_:)``; `nil` if it is invalid.
    package static func findings(in response: HTTPClientResponse) -> HostFindingsView? {
        guard response.status == 200, let document = JSON.parseIfValid(response.body) else {
            return nil
        }
        // A valid response always contains at least one finding.
        let findings = HostFindingsView(lenient: document)
        return findings.items.isEmpty ? nil : findings
    }

    private func checkResults(
        probing peerCount: Int,
        relays: Bool = false,
        _ more: () async -> [CheckResult]
    ) async -> [CheckResult] {
        async let ports = ports(of: peerCount, relays: relays)
        async let proxies = settings.proxy.checkResults()
        let own =
            CheckResult.ofHost(folder: settings.dataFolder)
            + CheckResult.certificates(client.certificates, at: SystemClock.wall)
            + monitor.checkResults + CheckResult.ofBuild
        let unreadable = CheckResult.unreadableEntries(
            store.unreadableEntries?.keys.count ?? 0,
            releases: Set(gossip.members.filter(\.isPresent).map(\.release))
        )
        let local = await own + unreadable + [CheckResult.store { store }] + more()
        let results = await local + ports + proxies
        // Without free file descriptors other checks fail misleadingly, so report the cause.
        guard let cause = CheckResult.ofOpenFiles() else { return results }
        return [cause] + monitor.checkResults
    }

    /// Checks that the next `peerCount` members by name respond over HTTP and gossip.
    ///
    /// With `relays`, the result includes their failing activities.
    private func ports(of peerCount: Int, relays: Bool) async -> [CheckResult] {
        let present = gossip.members.filter { $0.isEphemeral ? $0.state == .alive : $0.isPresent }
        let ring =
            present.filter { $0.name > settings.name } + present.filter { $0.name < settings.name }
        let peers = Array(ring.prefix(peerCount))
        let replies = await client.fetchAll(peers, Self.failuresPath, within: .seconds(5))
        let failures = peers.compactMap { peer -> CheckResult? in
            if case .failure(let error) = replies[peer.name] {
                return .unreachable(peer.name, error).about(peer.name)
            }
            guard peer.state == .suspect else { return nil }
            return .warn(
                .ports,
                Reasons.checks.gossipSlow(peer.name),
                fix: Reasons.checks.checkThere(peer.name)
            )
        }
        let relayed = peers.flatMap { peer -> [CheckResult] in
            guard relays, case .success(let response)? = replies[peer.name] else { return [] }
            return (Self.findings(in: response)?.items ?? []).compactMap { finding in
                finding.reason.map {
                    CheckResult.fail(.background, $0, fix: finding.fix).about(peer.name)
                }
            }
        }
        return (failures.isEmpty ? [.ok(.ports, "it reaches the other members")] : failures)
            + relayed
    }
}

extension CheckResult {
    /// Warns if the tar file's installer has run since this member started; it restarts nothing.
    fileprivate static var ofBuild: [Self] {
        guard let build = OwnProgram.build, OwnProgram.isReplaced else { return [] }
        let fix = "systemctl try-restart rota-master rota-node"
        return [.warn(.versions, Reasons.checks.buildReplaced(build), fix: fix)]
    }

    /// Reports unreadable ledger entries.
    ///
    /// This is only a warning while `releases` differ, since a newer member may have written them.
    package static func unreadableEntries(_ count: Int, releases: Set<String>) -> [Self] {
        guard count > 0 else { return [] }
        let detail = Reasons.checks.entriesUnreadable(count)
        let fix = Reasons.checks.replaceEntries()
        guard releases.count > 1 else { return [.fail(.store, detail, fix: fix)] }
        return [.warn(.store, detail, fix: fix)]
    }

    /// The finding for a failed call to the member `name`.
    package static func unreachable(_ name: NodeName, _ error: HTTPClientError) -> Self {
        guard case .notTrusted = error.kind else {
            return .fail(
                .ports,
                Reasons.checks.unreachable(name, "\(error)"),
                fix: Reasons.checks.checkThere(name)
            )
        }
        return .fail(
            .certificate,
            Reasons.checks.refused(name, "\(error)"),
            fix: Reasons.checks.shareAuthority()
        )
    }
}
