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
        var lastFailures: [FailedCheck] = []
        var mayHaveStoredReport = true  // A previous process of this member may have left one.
        async let watching: Void = watchSelfCheck()
        async let reviewing: Void = logUnreadableEntries()
        await monitor.loop(.selfCheck, every: settings.timings.selfCheck) {
            let peerCount = Self.selfCheckPeers
            let results = await checkResults(probing: peerCount, addingPeerFailures: true, more)
            let failures = results.compactMap { $0.failure(foundBy: settings.name) }
            let lasting = failures.filter { failure in
                lastFailures.contains { $0.member == failure.member && $0.name == failure.name }
            }
            lastFailures = []  // It is set again below, once the report is stored.
            guard mayHaveStoredReport || !failures.isEmpty else { return }
            mayHaveStoredReport = true
            // If this throws, the next round starts afresh; a store outage is reported separately.
            try await store.report(lasting, by: settings.name, at: SystemClock.wall)
            mayHaveStoredReport = !lasting.isEmpty
            lastFailures = failures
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
        var wasBroken = false
        await monitor.loop(.selfCheckWatch, every: settings.timings.selfCheck) {
            let isBroken = monitor.failures[.loop(BackgroundLoop.selfCheck.rawValue)] != nil
            guard isBroken || wasBroken else { return }
            // Failures are reported from the second stored round on; an empty report clears them.
            let checkResults = isBroken && wasBroken ? monitor.checkResults : []
            if isBroken { wasBroken = false }  // This round does not count if the report throws.
            try await store.report(
                checkResults.compactMap { $0.failure(foundBy: settings.name) },
                by: reporter,
                at: SystemClock.wall
            )
            wasBroken = isBroken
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
        addingPeerFailures: Bool = false,
        _ more: () async -> [CheckResult]
    ) async -> [CheckResult] {
        async let ports = ports(of: peerCount, addingTheirFailures: addingPeerFailures)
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
    private func ports(of peerCount: Int, addingTheirFailures: Bool) async -> [CheckResult] {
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
        let success = CheckResult.ok(.ports, "it reaches the other members")
        let own = failures.isEmpty ? [success] : failures
        guard addingTheirFailures else { return own }
        let theirFailures = peers.flatMap { peer -> [CheckResult] in
            guard case .success(let response)? = replies[peer.name] else { return [] }
            return (Self.findings(in: response)?.items ?? []).compactMap { finding in
                finding.reason.map {
                    CheckResult.fail(.background, $0, fix: finding.fix).about(peer.name)
                }
            }
        }
        return own + theirFailures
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
