// The kinds of trouble.

extension Incident {
    /// What is wrong; of two troubles of one job, the earlier case says more.
    package enum Kind: String, CaseIterable, Sendable {
        case unreadable
        case noNode = "no-node"
        case failed, lost
        /// Something that Rota owes the job is past its time.
        case overdue
        case approval
        case notStarted = "not-started"
        case tooLong = "too-long"
        case late
        /// Timers of a job have failed, or are late.
        case timers
        /// Webhook deliveries or pings with valid credentials were refused.
        case refused
        case noWorker = "no-worker"
        case declarationRefused = "declaration-refused"
        case nodeDown = "node-down"
        case runnerSilent = "runner-silent"
        case sessionLost = "session-lost"
        case clockOff = "clock-off"
        case listDiverged = "list-diverged"
        case diskFull = "disk-full"
        case endsLate = "ends-late"
        /// A check of `rota doctor` keeps failing for a member.
        case checkFailed = "check-failed"
        case storeTrouble = "store-trouble"
        case channelTrouble = "channel-trouble"
        /// No troubles, but a policy may ask to hear of them.
        case succeeded, killed
        case memberTrouble = "member-trouble"
        case notifierTrouble = "courier-trouble"
        case valueMissing = "value-missing"
        case restore
    }
}

extension Incident.Kind {
    /// What the subject of an incident names.
    package enum Subject: Sendable { case job, app, channel, member, cluster }

    /// Those that a policy may name.
    package static let told = allCases.filter(\.isTold)
    /// Those that the first channel's policy names: all that need no figure from a person.
    package static let standard = told.filter { $0 != .tooLong && $0.isTrouble }
    /// Those that it named in release 0.2.0.
    package static let earliest: [Self] = [.failed, .lost, .notStarted]

    package var subject: Subject {
        switch self {
        case .unreadable, .noNode, .failed, .lost, .approval, .notStarted, .tooLong, .late, .timers,
            .overdue, .refused, .succeeded, .killed:
            .job
        case .noWorker, .declarationRefused: .app
        case .channelTrouble: .channel
        case .nodeDown, .runnerSilent, .sessionLost, .clockOff, .listDiverged, .diskFull, .endsLate,
            .checkFailed, .memberTrouble:
            .member
        case .storeTrouble, .notifierTrouble, .valueMissing, .restore: .cluster
        }
    }

    /// Its place among the cases.
    package var rank: Int { Self.allCases.firstIndex(of: self) ?? 0 }

    package var isOfJob: Bool { subject == .job }
    package var isTrouble: Bool { self != .succeeded && self != .killed }

    /// The kind by which a policy that does not name this one still asks for it.
    var impliedBy: Self? {
        [
            .timers: .failed, .refused: .failed, .declarationRefused: .noWorker,
            .overdue: .notStarted, .restore: .notStarted, .checkFailed: .nodeDown,
        ][self]
    }

    /// Whether a policy may name it; the others are implied, or only a master sees them.
    private var isTold: Bool {
        ![
            .overdue, .refused, .declarationRefused, .checkFailed, .memberTrouble, .notifierTrouble,
            .valueMissing, .restore,
        ]
        .contains(self)
    }

    /// Whether no work is lost yet.
    var isWarning: Bool { [.approval, .tooLong, .late, .diskFull].contains(self) }

    /// For how long its subject has to be well before it is over.
    var calm: Duration { subject == .member || self == .storeTrouble ? .seconds(60) : .zero }

    /// Whether whoever hears of it is spared the alerts of the jobs that it has hit.
    var speaksForJobs: Bool { [.nodeDown, .runnerSilent, .noWorker].contains(self) }

    /// For how long what it causes waits for it to be found.
    var lead: Duration {
        self == .noWorker ? .seconds(75) : self == .nodeDown ? .seconds(15) : .zero
    }

    /// The kinds of the same subject that say all that this one does.
    var broader: [Self] {
        Self.broaderKinds[self] ?? []
    }

    private static var broaderKinds: [Self: [Self]] {
        [
            .late: [.notStarted, .noNode, .overdue], .notStarted: [.noNode],
            .endsLate: [.sessionLost],
            .listDiverged: [.sessionLost],
        ]
    }
}
