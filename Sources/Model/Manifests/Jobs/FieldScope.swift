// The kinds of start and of task to which each field of a job applies.

internal import Fields
package import Vocabulary

/// What can start a job; `follower` means the end of an upstream job.
package enum StartKind: String, CaseIterable, Sendable {
    case schedule, follower, manual, timer, webhook
}

/// The kinds of start and of task to which a field applies.
///
/// A job that sets the field outside its scope gets a warning. It is rejected only where no earlier
/// release accepted it, so that existing manifests stay valid.
package struct FieldScope: Sendable {
    /// Why a field has no effect in one job: its task ignores it, or these kinds of start do.
    enum Mismatch {
        case task
        case starts([StartKind])
    }

    package var starts: Set<StartKind>
    package var tasks: Set<TaskKind>
    /// A note for the reference manual on how the job's other fields change this scope.
    package fileprivate(set) var remark = ""
    /// Changes the scope according to the job's other fields.
    fileprivate var adjust: (@Sendable (JobSpec, inout Self) -> Void)?
    /// Returns the error for setting the field outside its scope; `nil` gives only a warning.
    fileprivate var rejection: (@Sendable (JobSpec) -> Reason?)?
    fileprivate var adviceForTimers: Reason?

    /// Returns why the field has no effect on the usual runs of `spec`, or else `nil`.
    fileprivate func mismatch(in spec: JobSpec, startedBy kinds: [StartKind]) -> Mismatch? {
        var scope = self
        adjust?(spec, &scope)
        guard scope.tasks.contains(spec.task.kind) else { return .task }
        let others = kinds.filter { !scope.starts.contains($0) }
        return others.isEmpty ? nil : .starts(others)
    }
}

/// A row of the job's field table; the type makes a field without a scope a compile error.
struct ScopedField<Owner: Document>: Sendable {
    var field: Field<Owner>
    var scope: FieldScope

    /// Returns a copy whose scope depends on the job, as `remark` describes.
    func adjusted(
        _ remark: String,
        _ adjust: @escaping @Sendable (JobSpec, inout FieldScope) -> Void
    ) -> Self {
        var row = self
        row.scope.remark = remark
        row.scope.adjust = adjust
        return row
    }

    /// Returns a copy that is rejected outside its scope whenever `rejection` returns a reason.
    func rejectedElsewhere(_ rejection: @escaping @Sendable (JobSpec) -> Reason?) -> Self {
        modified(self) { $0.scope.rejection = rejection }
    }

    /// Returns a copy whose warning includes `advice` if the job has timers.
    func advisingTimers(_ advice: Reason) -> Self {
        modified(self) { $0.scope.adviceForTimers = advice }
    }

    /// Converts this to a field of the job, which keeps an `Owner` at `part`, and adds `traits`.
    func within(_ part: Field<JobSpec>.Path<Owner>, _ traits: FieldTrait...) -> JobSpec.Row {
        .init(field: field.within(part).with(Set(traits)), scope: scope)
    }
}

extension Field {
    /// Returns this field with the kinds of start and of task on which it has an effect.
    func honored(by starts: Set<StartKind>, tasks: Set<TaskKind>) -> ScopedField<Owner> {
        ScopedField(field: self, scope: FieldScope(starts: starts, tasks: tasks))
    }
}

extension [JobSpec.Row] {
    /// Returns these rows with a `rule` that checks or fills in the spec once they are decoded.
    func then(_ rule: @escaping Field<JobSpec>.Rule) -> Self {
        dropLast() + suffix(1).map { ScopedField(field: $0.field.then(rule), scope: $0.scope) }
    }
}

extension Set where Element: CaseIterable {
    static var all: Self { Self(Element.allCases) }

    static func allBut(_ others: Element...) -> Self { all.subtracting(others) }
}

extension JobSpec {
    typealias Row = ScopedField<Self>

    /// The ways the job normally starts; `manual` is listed only if nothing else starts it.
    private var startKinds: [StartKind] {
        var kinds: [StartKind] = schedule != nil ? [.schedule] : isFollower ? [.follower] : []
        if timers != nil { kinds.append(hook == nil ? .timer : .webhook) }
        return kinds.isEmpty ? [.manual] : kinds
    }

    /// The fields that the spec sets, but that its task or one of its kinds of start ignores.
    private var mismatches: [(row: Row, mismatch: FieldScope.Mismatch, value: Value)] {
        let kinds = startKinds
        return Self.rows.compactMap { row in
            guard let mismatch = row.scope.mismatch(in: self, startedBy: kinds) else { return nil }
            return row.field.encoded(in: self).map { (row, mismatch, $0) }
        }
    }

    /// Reports an error for each field that is set outside its scope and is rejected there.
    static func checkScopes(_ spec: Self, _ members: MappingMembers<Self>) {
        if members.location.context.isStored { return }  // A stored spec is already validated.
        // A job whose schedule failed to decode would appear to have no schedule.
        let hasInvalidSchedule = members.has(\.schedules) != members.isRead(\.schedules)
        if hasInvalidSchedule { return }
        for (row, _, _) in spec.mismatches {
            if let reason = row.scope.rejection?(spec) {
                members.location[row.field.name].report(reason)
            }
        }
    }

    /// The names of the fields that the spec sets but that affect none of its runs.
    package var fieldsWithoutEffect: Set<String> {
        let ineffective = mismatches.filter {
            if case .starts(let kinds) = $0.mismatch { kinds == startKinds } else { true }
        }
        return Set(ineffective.map(\.row.field.name))
    }

    /// Returns a warning for each field that the job's task, or one of its kinds of start, ignores.
    ///
    /// It also warns of overridden fields and of an ignored `#!` line. The tenant's `defaults`
    /// apply to all jobs alike, and so get no warning.
    package func ignoredFields(besides defaults: [String: Value] = [:]) -> [Reason] {
        let shebangWarning = shellOverridingShebang.map { [Reasons.warnings.shebangIgnored($0)] }
        return (shebangWarning ?? []) + overriddenFields(besides: defaults)
            + mismatches.compactMap { row, mismatch, value in
                let name = row.field.name
                // The default is decoded and encoded again, so that its spelling does not matter.
                if let given = defaults[name] {
                    let tenantDefault = row.field.encoded(in: Self(lenient: [name: given])) ?? given
                    if value == tenantDefault { return nil }
                }
                guard case .starts(let kinds) = mismatch else {
                    return Reasons.warnings.ignoredByTask(name, task.kind.rawValue)
                }
                let advice = timers == nil ? nil : row.scope.adviceForTimers
                return Reasons.warnings.ignoredByStart(name, kinds.map(\.phrase), advice)
            }
    }
}

extension StartKind {
    fileprivate var phrase: Reason {
        switch self {
        case .schedule: Reasons.warnings.startsBySchedule()
        case .follower: Reasons.warnings.startsAfterJobs()
        case .manual: Reasons.warnings.startsManually()
        case .timer: Reasons.warnings.startsByTimers()
        case .webhook: Reasons.warnings.startsByWebhook()
        }
    }
}
