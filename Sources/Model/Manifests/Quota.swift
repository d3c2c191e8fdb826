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
    case tokens, calendars, channels, templates, policies, pools, secrets, users
    /// Messages in any hour, but for alerts.
    case messages
    /// Timers that are kept, in any state.
    case timers

    /// Those that release 0.2.0 knows; it cannot read a tenant that has another.
    package static let earliest: Set<Self> = [.jobs, .running, .starts, .logBytes, .tokens]

    /// The kind of object whose edits it holds; `nil` if it counts something else.
    package var kind: ObjectKind? {
        self == .logBytes ? .job : ObjectKind.allCases.first { $0.quota == self }
    }

    /// What it limits, for the manual and for editors.
    var help: String {
        switch self {
        case .running: "How many runs may be under way at once."
        case .starts: "How many runs may start in any hour."
        case .logBytes: "The room for logs: `keep.log` times `keep.runs`, of all jobs together."
        case .messages: "How many messages may be posted in any hour, alerts aside."
        case .timers: "How many timers it may have, also those that are over and still kept."
        case .jobs, .tokens, .calendars, .channels, .templates, .policies, .pools, .secrets, .users:
            "How many \(rawValue) it may have."
        }
    }

    /// An amount of it, for people.
    package func words(_ amount: Int) -> String {
        self == .logBytes ? SizeText.format(amount) : "\(amount)"
    }
}
