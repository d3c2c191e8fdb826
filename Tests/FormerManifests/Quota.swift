// What a tenant may have only so much of.

package import Vocabulary

/// Something of which a tenant may have only so much.
package enum Quota: String, CaseIterable, Sendable {
    case jobs
    /// Runs at once.
    case running
    /// Starts in any hour.
    case starts
    /// The room that its jobs may fill with logs: `keep.log` times `keep.runs` of each.
    case logBytes = "log_bytes"
    case tokens, calendars, channels, templates, policies, pools, users
    /// Messages in any hour, but for alerts.
    case messages

    /// Those that release 0.2.0 knows; it cannot read a tenant that has another.
    package static let earliest: Set<Self> = [.jobs, .running, .starts, .logBytes, .tokens]

    /// The kind of object whose edits it holds; `nil` if it counts something else.
    package var kind: ObjectKind? {
        self == .logBytes ? .job : ObjectKind.allCases.first { $0.quota == self }
    }

    /// An amount of it, for people.
    package func words(_ amount: Int) -> String {
        self == .logBytes ? SizeText.format(amount) : "\(amount)"
    }
}

extension ObjectKind {
    /// The quota that counts objects of this kind; `nil` for those that are the cluster's.
    package var quota: Quota? {
        switch self {
        case .job: .jobs
        case .calendar: .calendars
        case .channel: .channels
        case .template: .templates
        case .policy: .policies
        case .pool: .pools
        case .token: .tokens
        case .node, .member, .keyring: nil
        }
    }
}
