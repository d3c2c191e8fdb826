internal import API
internal import Fields
internal import Vocabulary

/// The stored record of one declaration: who has sent it, and what came of it.
///
/// All processes that send exactly the same list share one record. A job is contested if another
/// process of the build defines it differently, and superseded if a newer definition is in force.
struct DeclarationRecord: Equatable {
    /// When a process first sent the declaration, and when it last did.
    struct Sender: Equatable {
        var since = Instant.epoch
        var seen = Instant.epoch
    }

    var build = 0
    var since = Instant.epoch
    /// The worker processes that have sent the list, by name.
    var senders: [String: Sender] = [:]
    /// When the list was last sent by a process that gave no name, or did not fit into `senders`.
    var unlistedSeen = Instant.epoch
    /// What came of each job, by its present name.
    var jobs: [String: AppDeclarationView.State] = [:]
    /// The reasons for the first few jobs that are refused or contested.
    var reasons: [String: Reason] = [:]
    /// Since when a job has been contested without interruption; `.epoch` if none is.
    var contestedSince = Instant.epoch
    /// Whether a refusal or a lasting conflict in this declaration is reported to operators.
    var isReported = false

    /// When any process last sent the list.
    var seen: Instant { senders.values.map(\.seen).reduce(unlistedSeen, max) }

    /// The most serious state of its jobs.
    var state: AppDeclarationView.State {
        [.refused, .contested, .superseded].first(where: jobs.values.contains) ?? .applied
    }

    func view(_ id: String, of app: String) -> AppDeclarationView {
        AppDeclarationView { view in
            (view.app, view.id, view.build) = (app, id, build)
            (view.since, view.lastSeen) = (since, seen)
            view.state = OpenEnum(state)
            view.workers = senders.sorted { ($1.value.seen, $0.key) < ($0.value.seen, $1.key) }
                .map(\.key)  // The most recently seen comes first; ties are ordered by name.
            view.hasOtherWorkers = unlistedSeen.duration(to: seen) < DeclaredSets.timeout
            view.jobs = jobs.sorted { $0.key < $1.key }.map { name, state in
                DeclaredJobView { job in
                    (job.name, job.state) = (name, OpenEnum(state))
                    (job.detail, job.codedDetail) = (reasons[name]?.text, reasons[name])
                }
            }
        }
    }
}

extension DeclarationRecord: Document {
    static let blank = Self()

    static let table = FieldTable<Self>([
        Field(stored: "build", \.build, .anyInteger),
        Field(stored: "since", \.since, .instant),
        Field(stored: "senders", \.senders, .map(of: sender, count: .max)),
        Field(stored: "unlisted_seen", \.unlistedSeen, .instant),
        Field(stored: "jobs", \.jobs, .map(of: .oneOfCases, count: .max)),
        Field(stored: "reasons", \.reasons, .map(of: Reason.wireFormat, count: .max)),
        Field(stored: "contested_since", \.contestedSince, .instant),
        Field(stored: "reported", \.isReported, Bool.wireFormat),
    ])

    private static let sender = Format<Sender>.document(defaults: Sender.blank)
}

extension DeclarationRecord.Sender: Document {
    static let blank = Self()

    static let table = FieldTable<Self>([
        Field(stored: "since", \.since, .instant), Field(stored: "seen", \.seen, .instant),
    ])
}
