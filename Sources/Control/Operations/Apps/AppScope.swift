internal import Fields
internal import Manifests
internal import Vocabulary

/// The job fields that an app's code or token may change, and what each may refer to.
///
/// Only fields marked `declarableByCode` are allowed, plus `writableInApp` for tokens with a user's
/// role, so a newly added field is refused by default. Only what an edit changes is checked: values
/// that a tenant's editor wrote into the app's job may stay. The app can neither add nor remove
/// references to jobs or pools outside it.
struct AppScope {
    /// What a field may be changed to.
    private enum Rule {
        case anything
        /// Jobs of the app.
        case ownJobs
        /// Anything, as long as the job is in no pool or in one of the app.
        case inOwnPool
        /// References to secret files, or to stored secrets whose names begin with `APP/`.
        case ownSecrets
        /// A task for the app itself, in which only the fields in `members` may change.
        case ownTask(members: Set<String>)
    }

    /// The rules for fields that an application's code may declare.
    private static let codeRules = rules(ofFieldsWith: [.declarableByCode])
    /// The rules for fields that tokens with a user's role may write.
    private static let userRules = rules(ofFieldsWith: [.declarableByCode, .writableInApp])

    private static func rules(ofFieldsWith traits: Set<FieldTrait>) -> [String: Rule] {
        func listed(_ fields: [FieldDescription]) -> [FieldDescription] {
            fields.filter { !$0.traits.isDisjoint(with: traits) }
        }
        func rule(of field: FieldDescription) -> Rule {
            switch field.name {
            case FlowSpec.name(of: \.after): .ownJobs
            case FlowSpec.name(of: \.pool), FlowSpec.name(of: \.priority): .inOwnPool
            case JobSpec.name(of: \.secrets): .ownSecrets
            case TaskKind.worker.rawValue, TaskKind.executor.rawValue:
                .ownTask(members: Set(listed(field.shape.fields).map(\.name)))
            default: .anything
            }
        }
        let fields = listed(JobSpec.table.descriptions)
        return Dictionary(uniqueKeysWithValues: fields.map { ($0.name, rule(of: $0)) })
    }

    let app: String
    /// Whether the edit comes from the app's code, rather than from a token with a user's role.
    private let isCode: Bool

    /// Returns `nil` if the caller is not restricted to an app.
    init?(_ caller: Caller) {
        guard let app = caller.app else { return nil }
        self.init(app: app, isCode: caller.role == .worker)
    }

    /// The scope of the code of `app`, or of a token with a user's role in it.
    init(app: String, isCode: Bool = true) {
        self.app = app
        self.isCode = isCode
    }

    private var rules: [String: Rule] { isCode ? Self.codeRules : Self.userRules }

    /// Whether the job `name` is the app's, by its name or because the app carries it out.
    func owns(_ name: String, _ spec: JobSpec?) -> Bool { isOwn(name) || spec?.task.app == app }

    /// Whether a new job may have `name`.
    ///
    /// Code names its jobs after its handlers, so it may also take a name without a slash.
    func mayCreate(_ name: String) -> Bool { isOwn(name) || isCode && !name.contains("/") }

    /// Refuses an edit of anything but the app's own jobs, and a new job named outside the app.
    func requireOwn(_ key: ObjectKey, present: JobSpec?, isNew: Bool) throws {
        let isFree = isNew && mayCreate(key.name)
        if key.kind == .job, isFree || owns(key.name, present) { return }
        throw Problems.apps.notOwnedByApp(key.kind.rawValue, key.name, app, app.lowercased())
    }

    /// Throws if any of `fields` is not allowed in this scope.
    func requireListed(_ fields: [String], of job: String) throws {
        guard let field = fields.filter({ rules[$0] == nil }).min() else { return }
        throw refusal(job, Problems.apps.mayNotWrite(field))
    }

    /// Throws for the first field in which changing `old` to `new` exceeds this scope.
    ///
    /// `old` is `nil` for a new job. `others` has the existing jobs that either spec comes after.
    func requireAllowed(
        from old: JobSpec?,
        to new: JobSpec,
        of job: String,
        after others: [String: JobSpec]
    ) throws {
        let before = old.map(JobDocument.encodeSpec)
        let after = JobDocument.encodeSpec(new)
        let fields = Self.changedMembers(from: before, to: after)
        try requireListed(fields, of: job)
        // An outbox whose name has no app in it sets the timers of the whole tenant.
        if new.isOutbox, !fields.isEmpty, !job.hasPrefix(app.lowercased() + "/") {
            throw refusal(job, Problems.apps.mayNotWrite("sql." + SQLTask.name(of: \.outbox)))
        }
        for field in fields {
            switch rules[field] {
            case .anything?, nil: break
            case .ownJobs?:
                for name in new.flow.after.keys.sorted()
                where old?.flow.after[name] == nil && !owns(name, others[name]) {
                    throw refusal(job, Problems.apps.mayNotFollow(name))
                }
                // An existing wait for a job outside the app must stay as it is.
                for name in foreignJobs(before: old, among: others)
                where old?.flow.after[name] != new.flow.after[name] {
                    throw refusal(job, Problems.apps.mayNotChangeWait(name))
                }
            case .inOwnPool?:
                if let pool = foreignPool(of: old), pool != new.flow.pool {
                    throw refusal(job, Problems.apps.mayNotLeavePool(pool))
                }
                if let pool = foreignPool(of: new) {
                    throw refusal(job, Problems.apps.mayNotJoinPool(field, pool))
                }
            case .ownSecrets?:
                let granted = old?.secrets.storedNames ?? []
                // A secret with just the app's name is probably a credential for calling the app.
                for name in new.secrets.storedNames
                where !granted.contains(name) && !name.hasPrefix(app.lowercased() + "/") {
                    throw refusal(job, Problems.apps.mayNotNameSecret(name))
                }
            case .ownTask(let members)?:
                guard let task = after[field] else { break }
                if let other = new.task.app, other != app {
                    throw refusal(job, Problems.apps.mayNotWriteTask(other))
                }
                for member in Self.changedMembers(from: before?[field], to: task)
                where !members.contains(member) {
                    throw refusal(job, Problems.apps.mayNotWrite("\(field).\(member)"))
                }
            }
        }
    }

    /// The jobs in the `after` of `spec` that are not the app's; `others` has their specs by name.
    func foreignJobs(before spec: JobSpec?, among others: [String: JobSpec]) -> [String] {
        (spec?.flow.after.keys.sorted() ?? []).filter { !owns($0, others[$0]) }
    }

    /// The pool of `spec`, if it is not the app's.
    func foreignPool(of spec: JobSpec?) -> String? {
        guard let pool = spec?.flow.pool, !isOwn(pool) else { return nil }
        return pool
    }

    /// Whether `name` belongs to the app; names are lower case even if the app's name is not.
    private func isOwn(_ name: String) -> Bool { AppFilter(app.lowercased()).admits(name) }

    private static func changedMembers(from old: Value?, to new: Value) -> [String] {
        Set((old?.object ?? [:]).keys).union((new.object ?? [:]).keys)
            .filter { old?[$0] != new[$0] }.sorted()
    }

    private func refusal(_ job: String, _ what: Reason) -> Problem {
        Problems.apps.outsideAppScope(job, isCode, app, what.mappingTexts(\.sanitized))
    }
}
