// The result of one check of `rota doctor`.

package import API
internal import LogSink
package import Operations
internal import Platform
package import Vocabulary

/// A value that can serve as a check's message or fix.
///
/// Use a `Reason` for a message from the translatable catalogue. Use a `String` for text that needs
/// no translation, such as a command or another program's error.
package protocol ReasonConvertible {
    var asReason: Reason { get }
}

extension Reason: ReasonConvertible {
    package var asReason: Reason { self }
}

extension String: ReasonConvertible {
    package var asReason: Reason { .relaying(self) }
}

package struct CheckResult: Equatable, Sendable {
    package typealias Check = FindingView.Check

    package let check: Check
    package let status: FindingView.Status
    fileprivate let reason: Reason
    fileprivate let remedy: Reason
    /// The member with the problem, if that is not the one that has made the check.
    private(set) var subject: NodeName?

    package var detail: String { reason.text }
    /// The command to run on the member's host; empty if the check passed.
    package var fix: String { remedy.text }

    package static func ok(_ check: Check, _ detail: String) -> Self {
        Self(check: check, status: .ok, reason: detail.asReason, remedy: .relaying(""))
    }

    package static func warn(
        _ check: Check,
        _ detail: some ReasonConvertible,
        fix: some ReasonConvertible
    ) -> Self {
        Self(check: check, status: .warn, reason: detail.asReason, remedy: fix.asReason)
    }

    package static func fail(
        _ check: Check,
        _ detail: some ReasonConvertible,
        fix: some ReasonConvertible
    ) -> Self {
        Self(check: check, status: .fail, reason: detail.asReason, remedy: fix.asReason)
    }

    /// Returns this result attributed to `member`, rather than to the member that checked.
    package func about(_ member: NodeName) -> Self { modified(self) { $0.subject = member } }

    /// This result as a problem that member `me` reports; `nil` unless the check failed.
    func failure(foundBy me: NodeName) -> FailedCheck? {
        guard status == .fail else { return nil }
        let advice = Reasons.checks.toFix((Self.isInImage ? forImage : self).remedy)
        return FailedCheck(of: subject ?? me, check: check, reason: reason.adding(note: advice))
    }

    /// Whether this program runs in one of Rota's container images.
    package static let isInImage = ProcessVariables.value(of: .image) != nil

    /// The programs that an image lacks.
    private enum HostTool: String {
        case apt, systemctl, journalctl, timedatectl
    }

    /// This finding with a fix that needs neither a package manager nor systemd.
    package var forImage: Self {
        guard let tool = HostTool(rawValue: String(fix.prefix { $0 != " " })) else { return self }
        let advice =
            switch tool {
            case .apt where check == .clock, .timedatectl: Reasons.checks.clockOfMachine()
            case .apt: Reasons.checks.newerImage()
            case .systemctl, .journalctl: Reasons.checks.seeContainer()
            }
        return Self(check: check, status: status, reason: reason, remedy: advice)
    }

    /// Returns a failure if `failure` blocks all messages, or a warning if it affects one tenant.
    package static func of(_ failure: NotifierIncident) -> Self {
        guard let tenant = failure.tenant else {
            return .fail(.notifier, failure.what, fix: failure.hint)
        }
        return .warn(.notifier, Reasons.checks.ofTenant(tenant, failure.what), fix: failure.hint)
    }

    /// Signs in to a shared log store anew, since a daemon may have done so with an old password.
    package static func ofLogStore(at url: String, as check: Check) async -> [CheckResult] {
        do throws(LogError) {
            // The query is for a run that does not exist; only its success matters.
            _ = try await PostgresLogReader(url: url).lengths(of: [RunID("")])
            return []
        } catch {
            let failure = Reasons.checks.logStoreFails("\(error)")
            return [.fail(check, failure, fix: "check the URL in log-store-file or log-store")]
        }
    }
}

extension [CheckResult] {
    /// Converts the findings to API views; `member` is `nil` for the cluster as a whole.
    package func views(of member: String?) -> [Encoded<FindingView>] {
        (CheckResult.isInImage ? map(\.forImage) : self).map { result in
            var view = FindingView()
            if let member { view.member = member }
            view.check = OpenEnum(result.check)
            view.status = OpenEnum(result.status)
            view.detail = result.detail
            view.fix = result.fix
            if result.status != .ok {
                view.reason = result.reason
                view.remedy = result.remedy
            }
            return Encoded(view)
        }
    }
}
