internal import API
internal import Fields
internal import LockLease
internal import Vocabulary

/// All that is stored about the declarations of one app.
///
/// This holds the app's ledger entries as they were read, with the changes made since. They are
/// separate entries because they change at different rates, and because nodes of earlier releases
/// drop the fields that they do not know.
struct AppState {
    /// The present name of a renamed job, and the build that gave up the former name.
    struct NewName: Document, Equatable {
        var name = ""
        var build = 0

        static let blank = Self()

        static let table = FieldTable<Self>([
            Field(stored: "name", \.name, String.wireFormat),
            Field(stored: "build", \.build, .anyInteger),
        ])
    }

    static let kinds: [LedgerKind] = [.workerCode, .workerSets, .workerLog, .workerRenames]

    private let app: AppName
    private let stored: [String: Value]
    /// The build whose declarations are in force, and when it last changed anything.
    var build: Int
    var changedAt: Instant
    /// Each job's ``DeclaredSpec/entry``, and whether the code has `dropped` the job since.
    var jobs: [String: Value]
    /// The job names that each kind of worker declares, which show when a job has been dropped.
    var sets: DeclaredSets
    /// The recent declarations, with their senders and outcomes.
    var log: DeclarationLog
    /// The present name for each former name of a job that the code has renamed.
    var newNames: [String: NewName]

    init(of app: AppName, in ledger: Ledger) async throws {
        self.init(app, try await ledger.values(Self.kinds.map { $0.key(app.name, in: app.tenant) }))
    }

    private init(_ app: AppName, _ stored: [String: Value]) {
        func entry(_ kind: LedgerKind) -> Value? { stored[kind.key(app.name, in: app.tenant)] }
        self.app = app
        self.stored = stored
        build = entry(.workerCode)?.count("build") ?? 0
        changedAt = entry(.workerCode)?["at"]?.instant ?? .epoch
        jobs = entry(.workerCode)?["jobs"]?.object ?? [:]
        sets = DeclaredSets(entry(.workerSets))
        log = DeclarationLog(lenient: entry(.workerLog) ?? .null)
        newNames = (entry(.workerRenames)?.object ?? [:]).mapValues { NewName(lenient: $0) }
    }

    /// Whether nothing is stored, so that the app does not count against its tenant's limit yet.
    var isNew: Bool { stored.isEmpty }

    /// The declared specs of the jobs that are not dropped.
    var specs: [String: Value] {
        jobs.filter { $1["dropped"] == nil }.mapValues { DeclaredSpec(entry: $0).spec }
    }

    /// The writes of the changed entries, which fail if those have changed in the store too.
    var writes: [LedgerWrite] {
        let (old, new) = (Self(app, stored).entries, entries)
        // A change of jobs depends on who declares them, so it must conflict with a new owner.
        let changesJobs = old[.workerCode] != new[.workerCode]
        return Self.kinds.flatMap { kind -> [LedgerWrite] in
            guard changesJobs || old[kind] != new[kind] else { return [] }
            let key = kind.key(app.name, in: app.tenant)
            return LedgerWrite.replace(key, stored[key], by: new[kind])
        }
    }

    private var entries: [LedgerKind: Value] {
        var entries: [LedgerKind: Value] = [.workerSets: sets.value, .workerLog: log.encoded]
        entries[.workerCode] = ["build": .of(build), "at": .of(changedAt), "jobs": .object(jobs)]
        if !newNames.isEmpty { entries[.workerRenames] = .object(newNames.mapValues(\.encoded)) }
        return entries
    }
}
