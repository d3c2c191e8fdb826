// Compares the manifests of one request with the stored objects, to plan their changes.

internal import API
internal import CronEval
internal import Documents
internal import Fields
internal import LockLease
internal import Manifests
internal import Vocabulary

/// The object that one manifest names, and the spec that it asks for.
struct ManifestTarget {
    let key: ObjectKey
    let spec: Value
    /// The stored object, if there is one; for a rename, it still has the former name.
    let present: ObjectRecord?
    /// The location of the spec in the request.
    let pointer: String

    fileprivate var presentSpec: Value? { present.map { ObjectDocument.spec(of: $0) ?? [:] } }
}

/// Computes the change that each manifest causes.
struct ManifestReader {
    let editor: Editor
    let caller: Caller
    /// The tenant's settings, which supply the defaults for jobs.
    private(set) var settings: SettingsChange
    /// Decides which apply set (the objects that one source applies and prunes) each object joins.
    let marking: SetAssignment
    /// The time at which the manifests take effect.
    let moment: Instant
    private var specs: JobSpecReader
    /// The names of the jobs in the request.
    private var jobs: Set<String> = []
    /// The total size of the manifests so far, whether or not they change anything.
    private var budget = CommitBudget()
    /// The objects that the manifests so far have named.
    private var seen: Set<ObjectKey> = []
    /// The number of schedules considered for a preview so far.
    private var scheduleCount = 0

    init(
        _ editor: Editor,
        for caller: Caller,
        in stored: StoredTenant,
        _ marking: SetAssignment = SetAssignment(),
        moment: Instant
    ) {
        self.editor = editor
        self.caller = caller
        settings = SettingsChange(of: stored)
        self.marking = marking
        self.moment = moment
        specs = JobSpecReader(editor, tenant: caller.tenant)
    }

    /// The planned change (step) for each manifest, in order; dependencies are read first.
    ///
    /// - Throws: All errors at once, each with its location in `#/items`, or a size limit error.
    mutating func steps(of items: [Value]) async throws -> [ManifestStep] {
        let indices = Dictionary(grouping: items.indices) {
            Manifest.Subject(of: items[$0]) ?? .standard
        }
        jobs = Set(indices[.object(.job), default: []].compactMap { items[$0][.name]?.string })
        var steps: [Int: ManifestStep] = [:]
        var refusals: [Int: Problem] = [:]
        var errorCount = 0
        for index in Manifest.Subject.allCases.flatMap({ indices[$0] ?? [] }) {
            do {
                steps[index] = try await step(items[index], at: "#/items/\(index)")
            } catch {
                guard error.problem.kind != .tooLarge else { throw error }
                refusals[index] = error.problem
                errorCount += max(1, error.problem.errors.count)
                if errorCount > Problem.errorLimit { break }
            }
        }
        let found = items.indices.compactMap { steps[$0] }
        var errors = refusals.sorted { $0.key < $1.key }.flatMap { index, refusal in
            refusal.errors.isEmpty ? refusal.at("#/items/\(index)").errors : refusal.errors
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
        let count = min(errors.count, Problem.errorLimit)
        let reason = Problems.edits.nothingApplied(errors.count > count, count)
        throw Problem(isVersionConflict ? .changed : .fieldInvalid, reason, errors: errors)
    }

    private mutating func step(_ item: Value, at pointer: String) async throws -> ManifestStep {
        let manifest = try Manifest(item, for: caller.tenant, from: moment, at: pointer)
        guard case .object(let kind) = manifest.subject, let name = manifest.name else {
            let zones = editor.zones
            let spec = try TenantSpec(checking: manifest.spec, zones: zones, at: "\(pointer)/spec")
            return settings.apply(spec, from: manifest, by: caller)
        }
        let key = caller.key(kind.objectKind, name)
        let (present, note) = try await editor.target(of: manifest, key, at: pointer)
        // A rename reserves the former name, which no other manifest of the request may use.
        if let old = present?.key, old != key, !jobs.insert(old.name).inserted {
            let location = "\(pointer)/\(Manifest.Key.renamedFrom.rawValue)"
            throw Problem.invalid(Problems.renames.formerNameInUse(old.name), at: location)
        }
        let value = manifest.spec(under: settings.new, replacing: present)
        let bytes = JSON.bytes(value).count
        let isRepeated = !seen.insert(key).inserted
        let location = "\(pointer)/spec"
        let target = ManifestTarget(key: key, spec: value, present: present, pointer: location)
        var found: ManifestStep
        do {
            // An existing job or calendar keeps its name, even if that would be invalid now.
            if present == nil || ![.job, .calendar].contains(kind) {
                try ObjectName.check(name, at: "\(pointer)/name")
            }
            switch kind {
            case .job: found = try await jobStep(target, pausing: manifest.pause)
            case .calendar: found = try await calendarStep(target)
            case .pool, .secret, .channel, .template, .policy: found = try plainStep(kind, target)
            }
            try found.assignSet(manifest, by: marking, replacing: present, at: pointer)
            if let present, present.key != key { try found.rename(present, to: key) }
            if let note { found.warnings.append(note) }
            if found.edit != nil, let expected = manifest.version,
                expected != (present?.version ?? Version(0))
            {
                let actual = present.map { Int($0.version.rawValue) }
                let reason = Problems.edits.versionChanged(name, actual, present?.author)
                throw Problem.invalid(reason, at: "\(pointer)/version", as: .changed)
            }
        } catch {
            try budget.add(bytes, replacing: present)  // A refused manifest counts too.
            throw error
        }
        // An unchanged object counts without its stored body, so a file that fitted fits again.
        try budget.add(bytes, replacing: found.edit == nil && !isRepeated ? nil : present)
        return found
    }

    // MARK: Kinds

    private mutating func jobStep(
        _ target: ManifestTarget,
        pausing pause: Pause?
    ) async throws -> ManifestStep {
        let (key, present) = (target.key, target.present)
        let spec = try await specs.read(target.spec, replacing: present, at: target.pointer)
        let old = present?.validJob
        // A pause that is already in force takes precedence over the manifest's.
        let pause = old?.pause(at: moment) == nil ? pause : nil
        let ignored = spec.ignoredFields(besides: settings.new.defaults)
        if old?.spec == spec, pause == nil {
            return ManifestStep(.job, key.name, .unchanged, warnings: ignored)
        }
        var job = Job(spec: spec, pause: pause)
        if let present {
            job = Editor.job(present, replacedBy: spec, at: moment)
            if let pause { job = job.paused(by: pause.parts, at: moment) }
        }
        let edit = Editor.put(job, as: key, expecting: .unchanged(present))
        let former = target.presentSpec
        var step = ManifestStep(.job, edit, from: former, to: JobDocument.encodeSpec(spec))
        if let pause { step.noteUpdate("paused: \(pause.summary)") }
        let warnings = present.map { spec.warnings(ofJob: $0.uid) } ?? spec.warnings
        let known = old?.spec.warnings ?? []
        step.warnings = warnings.filter { !known.contains($0) } + ignored
        step.warnings += try await editor.notes(onSaving: spec, over: present)
        if spec.task.kind == .ping, old?.spec.task.kind != .ping {
            step.warnings.append(Reasons.warnings.pingNotWatched())
        }
        step.preview = try await preview(of: job, uid: present?.uid ?? edit.uid)
        return step
    }

    /// The preview of the job's schedule, if any; after 20 jobs, only of schedules with warnings.
    private mutating func preview(of job: Job, uid: UID) async throws -> ScheduleView? {
        var rule: CalendarRule?
        if let use = job.spec.rules.calendar {
            let found = try await specs.calendars(use)
            rule = use.rule(use.names.compactMap { found[$0] })
        }
        guard let schedule = job.schedule(uid: uid, under: rule, in: editor.zones) else {
            return nil
        }
        scheduleCount += 1
        let isWithinLimit = scheduleCount <= 20
        guard isWithinLimit || schedule.hasNotes(at: moment) else { return nil }
        // `firstOpenTime` reads the store, so only the first 20 previews use it.
        let start = isWithinLimit ? try await editor.firstOpenTime(of: uid, job) : moment
        return ScheduleView(schedule, of: job, at: moment, startingAfter: start)
    }

    private mutating func calendarStep(_ target: ManifestTarget) async throws -> ManifestStep {
        let (key, present, pointer) = (target.key, target.present, target.pointer)
        let spec = try Editor.calendarSpec(target.spec, at: pointer)
        specs.givenCalendars[key.name] = spec
        let old = present?.validCalendar
        if old?.spec == spec { return ManifestStep(.calendar, key.name, .unchanged) }
        if present != nil {
            try await editor.calendarCache.checkPeriods(of: spec, key, besides: jobs, at: pointer)
        }
        let body = old?.edited(with: spec, at: moment) ?? CalendarBody(spec: spec)
        let bytes = CalendarDocument.encodeBody(body)
        let edit = Editor.put(bytes, as: key, expecting: .unchanged(present))
        let former = target.presentSpec
        return ManifestStep(.calendar, edit, from: former, to: CalendarDocument.encodeSpec(spec))
    }

    /// The step for an object that consists only of its spec.
    private func plainStep(_ kind: ManifestKind, _ target: ManifestTarget) throws -> ManifestStep {
        let (key, present) = (target.key, target.present)
        let checked = try kind.checked(target.spec, zones: editor.zones, at: target.pointer)
        let vault = editor.fleet.vault
        let split =
            switch kind {
            case .channel: try SpecWithEncryptedValues(channel: checked, of: target, vault)
            case .secret: SpecWithEncryptedValues(secret: checked, of: target, vault, at: moment)
            case .calendar, .pool, .template, .policy, .job: SpecWithEncryptedValues(spec: checked)
            }
        // For an app's token, a plain secret is always a change, or it could test guessed values.
        let countsAsChanged = split.isChanged || (split.hasPlainValue && caller.app != nil)
        let old = present.flatMap { ObjectDocument.spec(of: $0) }
        if old == split.spec, !countsAsChanged {
            return ManifestStep(kind, key.name, .unchanged, warnings: split.warnings)
        }
        let edit = Editor.put(split.body, as: key, expecting: .unchanged(present))
        var step = ManifestStep(kind, edit, from: old, to: split.spec)
        if countsAsChanged { step.noteUpdate(SpecDiff.encryptedValueChanged) }
        step.warnings = split.warnings
        return step
    }
}
