// The reports that members write to the ledger when a check of `rota doctor` keeps failing.

package import API
package import LockLease
internal import Messages
package import Vocabulary

/// A check that fails for one member.
package struct FailedCheck: Equatable, Sendable {
    /// The member at fault, which need not be the one that has made the check.
    package let member: NodeName
    fileprivate let check: FindingView.Check
    package let reason: Reason

    package init(of member: NodeName, check: FindingView.Check, reason: Reason) {
        self.member = member
        self.check = check
        self.reason = reason
    }

    /// The failure of the notifier, which sends alerts and messages, on `node`.
    package static func notifier(on node: NodeName, _ reason: Reason) -> Self {
        Self(of: node, check: .notifier, reason: reason)
    }

    /// The failure of `node` to pass its logs on before it stopped.
    package static func handOver(by node: NodeName, _ reason: Reason) -> Self {
        Self(of: node, check: .logs, reason: reason)
    }

    /// The check's name in `rota doctor`.
    package var name: String { check.rawValue }

    /// Whether the failure still matters once its member has stopped.
    ///
    /// A `ports` failure means that the member is back, unless it is ephemeral and switched off.
    package func mattersAfterStop(isEphemeral: Bool) -> Bool {
        check == .logs || check == .ports && !isEphemeral
    }

    /// Whether each failure of this check has its own cause, so that none stands for the others.
    package var isIndependent: Bool { check == .settings }

    /// Whether the failure can keep a node from claiming runs.
    package var mayPreventClaims: Bool { [.background, .store, .disk, .runner].contains(check) }

    /// Whether gossip may already report the same problem, so that this would be a duplicate.
    package var mayBeGossiped: Bool {
        ![.certificate, .settings, .tzdata, .ports, .notifier, .logs].contains(check)
            && !reason.codes.contains(Reasons.overdue.endRefused.code)
    }
}

extension LeaseStore {
    /// The most failures in one member's report.
    private static var reportedFailureLimit: Int { 20 }
    /// How long the report of an absent member still counts.
    private static var absentMilliseconds: UInt64 { 60_000 }

    /// Replaces the report of `member`, which has to repeat it for as long as it holds.
    package func report(
        _ failures: [FailedCheck],
        by member: NodeName,
        at now: Instant
    ) async throws(StoreError) {
        let key = LedgerKind.failedChecks.key(member.text)
        let items = failures.prefix(Self.reportedFailureLimit).map { failure -> Value in
            [
                "member": .string(failure.member.text), "check": .string(failure.name),
                "reason": failure.reason.asValue,
            ]
        }
        let report: Value = ["at": .integer(now.unixMilliseconds), "items": .array(items)]
        try await post([.setting(key, to: items.isEmpty ? Value?.none : report)])
    }

    /// The failures reported by `present` members, and by other members in the last minute, and
    /// the problems that the masters list.
    package func healthReports(
        present: Set<NodeName>,
        at now: Instant
    ) async throws -> (checks: [FailedCheck], problems: [ListedProblem]) {
        let reports = try await Ledger(self).values(under: LedgerKind.failedChecks.prefix)
        let problems = reports.flatMap { $0.value.items("problems") }.compactMap(ListedProblem.init)
        let checks = reports.filter {
            let age = now.unixMilliseconds - ($0.value["at"]?.integer ?? 0)
            return present.contains(NodeName($0.name)) || age.magnitude < Self.absentMilliseconds
        }
        .flatMap { name, report in
            report.items("items").map { (isOwn: $0.text("member") == name, item: $0) }
        }
        // Put a member's own reports first: it sees the cause, and others only the effect.
        .sorted { $0.isOwn && !$1.isOwn }.map(\.item)
        .map { item in
            let reason = item["reason"].flatMap(Reason.init(decoding:)) ?? .relaying("")
            let check = FindingView.Check(rawValue: item.text("check")) ?? .background
            return FailedCheck(of: NodeName(item.text("member")), check: check, reason: reason)
        }
        return (checks, problems)
    }
}
