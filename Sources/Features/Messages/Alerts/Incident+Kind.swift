// The kinds of incident.

extension Incident {
    /// The kind of problem; between two incidents of one job, the earlier case takes priority.
    package enum Kind: String, CaseIterable, Sendable {
        /// The job's stored definition cannot be decoded.
        case unreadable
        case noNode = "no-node"
        case failed, lost
        /// A start, kill or other action for the job is a minute late, and no setting explains why.
        case overdue
        /// A run waits for a person to approve it.
        case approval
        case notStarted = "not-started"
        case tooLong = "too-long"
        case late
        /// Timers (one-off delayed starts) of a job have failed, or are late.
        case timers
        /// Webhook deliveries or pings with valid credentials were refused.
        case refused
        /// A run succeeded, but Rota ended some of its processes without being asked to.
        case leftovers
        /// A run's output could not be mailed to one of the job's `mailto` recipients.
        case unsentMail = "unsent-mail"
        case noWorker = "no-worker"
        /// The jobs that an app's worker declared were refused.
        case declarationRefused = "declaration-refused"
        case nodeDown = "node-down"
        /// A node's runner, the process that executes its runs, does not respond.
        case runnerSilent = "runner-silent"
        case sessionLost = "session-lost"
        case clockOff = "clock-off"
        /// A member's copy of the job list is out of date.
        case listDiverged = "list-diverged"
        case diskFull = "disk-full"
        /// The store has not recorded a node's finished runs for a while.
        case endsLate = "ends-late"
        /// A check of `rota doctor` keeps failing for a member.
        case checkFailed = "check-failed"
        case storeTrouble = "store-trouble"
        case channelTrouble = "channel-trouble"
        /// These two are not problems, but a policy can subscribe to them.
        case succeeded, killed
        case memberTrouble = "member-trouble"
        /// The node that sends alerts has a problem; "courier" is the notifier's former name.
        case notifierTrouble = "courier-trouble"
        /// An object lacks a secret value.
        case valueMissing = "value-missing"
        /// Restoring a backup dropped pending work.
        case restore
        /// Future times of jobs are already decided, because a clock was ahead.
        case decidedAhead = "decided-ahead"
        /// An administrator has put the cluster on hold; this is listed, but never sent.
        case hold
    }
}

extension Incident.Kind {
    package enum Subject: Sendable { case job, app, channel, member, cluster }

    /// The kinds that a policy may name.
    package static let subscribable = allCases.filter(\.isSubscribable)
    /// The kinds in a tenant's default policy: all problems that need no user-chosen threshold.
    package static let standard = subscribable.filter { $0 != .tooLong && $0.needsAction }
    /// The kinds that the default policy named in release 0.2.0.
    package static let legacyStandard: [Self] = [.failed, .lost, .notStarted]

    package var subject: Subject {
        switch self {
        case .unreadable, .noNode, .failed, .lost, .approval, .notStarted, .tooLong, .late, .timers,
            .overdue, .refused, .leftovers, .unsentMail, .succeeded, .killed:
            .job
        case .noWorker, .declarationRefused: .app
        case .channelTrouble: .channel
        case .nodeDown, .runnerSilent, .sessionLost, .clockOff, .listDiverged, .diskFull, .endsLate,
            .checkFailed, .memberTrouble:
            .member
        case .storeTrouble, .notifierTrouble, .valueMissing, .restore, .decidedAhead, .hold:
            .cluster
        }
    }

    /// The kind's priority; lower ranks come first.
    package var rank: Int { Self.allCases.firstIndex(of: self) ?? 0 }

    package var isOfJob: Bool { subject == .job }
    package var needsAction: Bool { self != .succeeded && self != .killed }

    /// Another kind that implicitly subscribes a policy to this one.
    var impliedBy: Self? {
        [
            .timers: .failed, .refused: .failed, .leftovers: .failed, .unsentMail: .failed,
            .valueMissing: .failed, .declarationRefused: .noWorker,
            .overdue: .notStarted, .restore: .notStarted, .decidedAhead: .notStarted,
            .hold: .notStarted,
            .checkFailed: .nodeDown, .memberTrouble: .nodeDown, .notifierTrouble: .channelTrouble,
        ][self]
    }

    /// Whether a policy may name this kind; of the implied kinds, it may name only `timers`.
    private var isSubscribable: Bool { impliedBy == nil || self == .timers }

    /// Whether this kind is only a warning, meaning that no work has been lost yet.
    var isWarning: Bool { [.approval, .tooLong, .late, .diskFull, .memberTrouble].contains(self) }

    /// How long the subject must stay healthy before the incident closes.
    var settleTime: Duration { subject == .member || self == .storeTrouble ? .seconds(60) : .zero }

    /// Whether an alert of this kind inhibits its recipients' alerts for the affected jobs.
    var inhibitsJobAlerts: Bool {
        [.nodeDown, .runnerSilent, .checkFailed, .noWorker].contains(self)
    }

    /// How long dependent incidents wait for a cause of this kind to be detected.
    var detectionDelay: Duration {
        [.noWorker: .seconds(75), .checkFailed: .seconds(45), .nodeDown: .seconds(15)][self]
            ?? .zero
    }

    /// The kinds that subsume this one when they have the same subject.
    var broader: [Self] {
        switch self {
        case .late: [.notStarted, .noNode, .overdue]
        case .notStarted: [.noNode]
        case .endsLate, .listDiverged: [.sessionLost]
        case .memberTrouble: [.nodeDown, .clockOff, .listDiverged, .checkFailed]
        default: []
        }
    }
}
