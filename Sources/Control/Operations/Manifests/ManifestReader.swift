// Compares the manifests of one request with the stored objects, to plan their changes.

internal import API
internal import CronEval
internal import Documents
internal import Fields
internal import LockLease
internal import Manifests
internal import Vocabulary

/// Computes the change that each manifest causes.
struct ManifestReader {
    let editor: Editor
    let caller: Caller
    /// The tenant's settings, which supply the defaults for jobs.
    private(set) var settings: SettingsChange
    let marking: SetAssignment
    /// The time at which the manifests take effect.
    let moment: Instant
    /// The request's valid calendars, and the stored ones that its jobs have named.
    private var calendars = NamedCalendars()
    /// The names of the jobs in the request.
    private var jobs: Set<String> = []
    /// The total size of the manifests so far, whether or not they change anything.
    private var budget = CommitBudget()
    /// The objects that the manifests so far have named.
    private var seen: Set<ObjectKey> = []

    private var previewsLeft = 20

    private var tenant: String { caller.tenant }

    init(
        _ editor: Editor,
        for caller: Caller,
        in stored: StoredTenant,
        _ marking: SetAssignment,
        moment: Instant
    ) {
        self.editor = editor
        self.caller = caller
        settings = SettingsChange(of: stored)
        self.marking = marking
        self.moment = moment
    }

    /// The planned change (step) for each manifest, in order; dependencies are read first.
    ///
    /// - Throws: All errors at once, each with its location in `#/items`, or a size limit error.
    mutating func steps(of items: [Value]) async throws(Problem) -> [ManifestStep] {
        let indices = Dictionary(grouping: items.indices) {
            Manifest.Subject(of: items[$0]) ?? .standard
        }
        jobs = Set(indices[.object(.job), default: []].compactMap { items[$0][.name]?.string })
        var steps: [Int: ManifestStep] = [:]
        var refusals: [Int: Problem] = [:]
        var errorCount = 0
        for index in Manifest.Subject.allCases.flatMap({ indices[$0] ?? [] }) {
            do throws(Problem) {
                steps[index] = try await step(items[index], at: "#/items/\(index)")
            } catch {
                guard error.kind != .tooLarge else { throw error }
                refusals[index] = error
                errorCount += max(1, error.errors.count)
                if errorCount > Problem.errorLimit { break }
            }
        }
        let found = items.indices.compactMap { steps[$0] }
        var errors = items.indices.flatMap { index in
            refusals[index].map { refusal in
                refusal.errors.isEmpty
                    ? [.init(pointer: "#/items/\(index)", refusal.reason)] : refusal.errors
            } ?? [Problem.FieldDetail]()
        }
        let duplicates = Dictionary(grouping: found, by: \.title).filter { $1.count > 1 }.keys
            .sorted()
        if !duplicates.isEmpty {
            errors.append(.init(pointer: "#/items", Problems.manifests.namedTwice(duplicates)))
        }
        guard !errors.isEmpty else { return found }
        // If the only errors are version conflicts, the document itself is not invalid.
        let isVersionConflict =
            duplicates.isEmpty && refusals.values.allSatisfy { $0.kind == .changed }
        throw Problem(
            isVersionConflict ? .changed : .fieldInvalid,
            Problems.edits.nothingApplied(
                errors.count > Problem.errorLimit,
                min(errors.count, Problem.errorLimit)
            ),
            errors: errors
        )
    }

    private mutating func step(
        _ item: Value,
        at pointer: String
    ) async throws(Problem) -> ManifestStep {
        let manifest = try Manifest(item, for: tenant, from: moment, at: pointer)
        guard case .object(let kind) = manifest.subject, let name = manifest.name else {
            let zones = editor.zones
            let spec = try TenantSpec(checking: manifest.spec, zones: zones, at: "\(pointer)/spec")
            return settings.apply(spec, from: manifest, by: caller)
        }
        let version = manifest.version
        let key = ObjectKey(tenant: tenant, kind: kind.objectKind, name: name)
        let (present, note) = try await editor.target(of: manifest, key, at: pointer)
        if let old = present?.key, old != key, !jobs.insert(old.name).inserted {
            let location = "\(pointer)/\(Manifest.Key.renamedFrom.rawValue)"
            throw .invalid(Problems.renames.formerNameInUse(old.name), at: location)
        }
        let value = manifest.spec(under: settings.new, replacing: present)
        let bytes = JSON.bytes(value).count
        let isRepeated = !seen.insert(key).inserted
        var found: ManifestStep
        do throws(Problem) {
            switch kind {
            case .job:
                found = try await jobStep(
                    key,
                    value,
                    present,
                    pausing: manifest.pause,
                    at: pointer
                )
            case .calendar:
                found = try await calendarStep(key, value, present, at: pointer)
            case .pool, .secret, .channel, .template, .policy:
                found = try plainStep(kind, key, value, present, at: pointer)
            }
            try found.assignSet(manifest, by: marking, replacing: present, at: pointer)
            if let present, present.key != key { try found.rename(present, to: key) }
            if let note { found.warnings.append(note) }
            if found.edit != nil { try Self.check(version, key, present, at: pointer) }
        } catch {
            try budget.add(bytes, replacing: present)
            throw error
        }
        // An unchanged record is read once and not retained, so a file that fitted once fits again.
        try budget.add(bytes, replacing: found.edit == nil && !isRepeated ? nil : present)
        return found
    }

    // MARK: Kinds

    private mutating func jobStep(
        _ key: ObjectKey,
        _ value: Value,
        _ present: ObjectRecord?,
        pausing pause: Pause?,
        at pointer: String
    ) async throws(Problem) -> ManifestStep {
        if present == nil { try ObjectName.check(key.name, at: "\(pointer)/name") }
        let spec = try await editor.spec(
            value,
            replacing: present,
            tenant: tenant,
            cache: &calendars,
            at: "\(pointer)/spec"
        )
        let old = present.flatMap { record in ifValid { try JobDocument.decodeBody(record.body) } }
        // A pause that is already in force takes precedence over the manifest's.
        let pause = old?.pause(at: moment) == nil ? pause : nil
        let ignored = spec.ignoredFields(besides: settings.new.defaults)
        if old?.spec == spec, pause == nil {
            return ManifestStep(.job, key.name, .unchanged, warnings: ignored, edit: nil)
        }
        var job = Job(spec: spec, pause: pause)
        if let present {
            job = Editor.job(present, replacedBy: spec, at: moment)
            if let pause { job = job.paused(by: pause.parts, at: moment) }
        }
        let edit = Editor.put(job, as: key, expecting: .unchanged(present))
        var step = ManifestStep(
            .job,
            edit,
            from: present.map(Self.spec),
            to: JobDocument.encodeSpec(spec),
            noting: pause.map { ["paused: \($0.summary)"] } ?? []
        )
        let warnings = present.map { spec.warnings(ofJob: $0.uid) } ?? spec.warnings
        step.warnings = warnings + ignored + editor.notesOnTask(of: spec)
        step.preview = try await preview(of: job, uid: present?.uid ?? edit.uid)
        return step
    }

    /// The preview of the job's schedule, if any; after 20 jobs, only of schedules with warnings.
    private mutating func preview(of job: Job, uid: UID) async throws(Problem) -> ScheduleView? {
        var rule: CalendarRule?
        if let use = job.spec.rules.calendar {
            let found = try await calendars.calendars(use, tenant: tenant, from: editor)
            rule = use.rule(use.names.compactMap { found[$0] })
        }
        guard let schedule = job.schedule(uid: uid, under: rule, in: editor.zones) else {
            return nil
        }
        previewsLeft -= 1
        guard previewsLeft >= 0 || schedule.hasNotes(at: moment) else { return nil }
        return ScheduleView(schedule, of: job, at: moment)
    }

    private mutating func calendarStep(
        _ key: ObjectKey,
        _ value: Value,
        _ present: ObjectRecord?,
        at pointer: String
    ) async throws(Problem) -> ManifestStep {
        if present == nil { try ObjectName.check(key.name, at: "\(pointer)/name") }
        let spec = try Editor.calendarSpec(value, at: "\(pointer)/spec")
        calendars.given[key.name] = spec
        let old = present.flatMap { record in
            ifValid { try CalendarDocument.decodeBody(record.body) }
        }
        if old?.spec == spec { return ManifestStep(.calendar, key.name, .unchanged, edit: nil) }
        if present != nil {
            let periods = "\(pointer)/spec/periods"
            try await editor.calendarCache.checkPeriods(
                of: spec,
                key,
                besides: jobs,
                pointer: periods
            )
        }
        let body = old?.edited(with: spec, at: moment) ?? CalendarBody(spec: spec)
        let bytes = CalendarDocument.encodeBody(body)
        let edit = Editor.put(bytes, as: key, expecting: .unchanged(present))
        let former = present.map(Self.spec)
        return ManifestStep(.calendar, edit, from: former, to: CalendarDocument.encodeSpec(spec))
    }

    private static func spec(of record: ObjectRecord) -> Value {
        ObjectDocument.spec(of: record) ?? [:]
    }

    /// The step for an object that consists only of its spec.
    private func plainStep(
        _ kind: ManifestKind,
        _ key: ObjectKey,
        _ value: Value,
        _ present: ObjectRecord?,
        at pointer: String
    ) throws(Problem) -> ManifestStep {
        try ObjectName.check(key.name, at: "\(pointer)/name")
        let location = "\(pointer)/spec"
        let checked = try kind.checked(value, zones: editor.zones, at: location)
        let vault = editor.fleet.vault
        let split =
            switch kind {
            case .channel:
                try SpecWithEncryptedValues(
                    channel: checked,
                    key: key,
                    present: present,
                    vault: vault,
                    at: location
                )
            case .secret:
                SpecWithEncryptedValues(
                    secret: checked,
                    key: key,
                    present: present,
                    vault: vault,
                    at: moment
                )
            case .calendar, .pool, .template, .policy, .job: SpecWithEncryptedValues(spec: checked)
            }
        let spec = split.spec
        // A caller that may not edit the object must not confirm a guessed value by "unchanged".
        let isNew = split.isChanged || split.hasPlainValue && caller.app != nil
        let unseen = isNew ? [SpecDiff.encryptedValueChanged] : []
        let old = present.flatMap { ObjectDocument.spec(of: $0) }
        let warnings = split.warnings
        if old == spec, unseen.isEmpty {
            return ManifestStep(kind, key.name, .unchanged, warnings: warnings, edit: nil)
        }
        let edit = Editor.put(split.body, as: key, expecting: .unchanged(present))
        var step = ManifestStep(kind, edit, from: old, to: spec, noting: unseen)
        step.warnings = warnings
        return step
    }

    /// Refuses a change if the object is not at the `version` that the manifest expects.
    private static func check(
        _ version: Version?,
        _ key: ObjectKey,
        _ present: ObjectRecord?,
        at pointer: String
    ) throws(Problem) {
        guard let version, present?.version ?? Version(0) != version else { return }
        let reason = Problems.edits.versionChanged(
            key.name,
            present.map { Int($0.version.rawValue) },
            present?.author
        )
        throw .invalid(reason, at: "\(pointer)/version", as: .changed)
    }
}
