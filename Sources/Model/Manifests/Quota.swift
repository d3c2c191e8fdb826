package import Vocabulary

/// A resource that can be limited per tenant.
package enum Quota: String, CaseIterable, Sendable {
    case jobs
    /// Concurrent runs.
    case running
    /// Starts in any hour.
    case starts
    /// Log space: `keep.log` times `keep.runs`, summed over the tenant's jobs.
    case logBytes = "log_bytes"
    case tokens, calendars, channels, templates, policies, pools, secrets, users
    /// Messages in any hour, excluding alerts.
    case messages
    /// Timers that are kept, in any state.
    case timers

    /// The quotas that release 0.2.0 supports; it cannot read a tenant that has any other.
    package static let legacyQuotas: Set<Self> = [.jobs, .running, .starts, .logBytes, .tokens]

    /// The kind of object whose edits this quota limits; `nil` if it counts something else.
    package var kind: ObjectKind? {
        self == .logBytes ? .job : ObjectKind.allCases.first { $0.quota == self }
    }

    /// The quota's description, for the manual and for editors.
    var help: String {
        switch self {
        case .running: "The maximum number of concurrent runs."
        case .starts: "How many runs may start in any hour."
        case .logBytes: "The limit on `keep.log` times `keep.runs`, summed over all jobs."
        case .messages: "How many messages may be sent in any hour, excluding alerts."
        case .timers: "The maximum number of timers, including finished ones that are still kept."
        case .jobs, .tokens, .calendars, .channels, .templates, .policies, .pools, .secrets, .users:
            "The maximum number of \(rawValue)."
        }
    }

    package func formatted(_ amount: Int) -> String {
        self == .logBytes ? SizeText.format(amount) : "\(amount)"
    }
}
