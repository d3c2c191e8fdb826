// What the manifests of one request come to, beside what there is.

internal import Documents
internal import LockLease
internal import Manifests
internal import Messages
internal import Vocabulary

/// Reads manifests: `kind`, `name`, `spec`, the `pause` of a job that is to be paused, and the
/// `version` that a change is based on, if any.
struct ManifestReader {
    private static let fields =
        ["kind", "name", "pause", "spec", "tenant", "version"] + ObjectDocument.readOnlyFields

    let operations: Operations
    let tenant: String
    let defaults: TenantSpec
    /// From when on what they say is in force.
    let moment: Instant
    /// The calendars that could be read, and the stored ones that jobs have named.
    private var calendars = NamedCalendars()
    /// The names of the jobs.
    private var jobs: Set<String> = []
    /// What the manifests so far come to, whether they change anything or not.
    private var budget = CommitBudget()
    /// The objects that they name.
    private var seen: Set<ObjectKey> = []

    init(_ operations: Operations, tenant: String, defaults: TenantSpec, moment: Instant) {
        self.operations = operations
        self.tenant = tenant
        self.defaults = defaults
        self.moment = moment
    }

    /// Every manifest's step in their order, calendars read before the jobs that may name them.
    ///
    /// - Throws: All faults at once, each where it stands in `#/items`; or that they are too large.
    mutating func steps(of items: [Value]) async throws(Problem) -> [ManifestStep] {
        for item in items where item["kind"] == "job" || item["kind"] == nil {
            if let name = item["name"]?.string { jobs.insert(name) }
        }
        var steps: [Int: ManifestStep] = [:]
        var refusals: [Int: Problem] = [:]
        var faultCount = 0
        let isCalendar = { (index: Int) in items[index]["kind"] == "calendar" }
        for index in items.indices.filter(isCalendar) + items.indices.filter({ !isCalendar($0) }) {
            do throws(Problem) {
                steps[index] = try await step(items[index], at: "#/items/\(index)")
            } catch {
                guard error.kind != .tooLarge else { throw error }
                refusals[index] = error
                faultCount += max(1, error.faults.count)
                if faultCount > Problem.faultLimit { break }
            }
        }
        let found = items.indices.compactMap { steps[$0] }
        var faults = items.indices.flatMap { index in
            refusals[index].map { refusal in
                refusal.faults.isEmpty
                    ? [.init(pointer: "#/items/\(index)", detail: refusal.detail)] : refusal.faults
            } ?? [Problem.Fault]()
        }
        let twice = Dictionary(grouping: found, by: \.title).filter { $1.count > 1 }.keys.sorted()
        if !twice.isEmpty {
            let detail = "\(twice.joined(separator: ", ")) named twice"
            faults.append(.init(pointer: "#/items", detail: detail))
        }
        guard !faults.isEmpty else { return found }
        // If all that is wrong is that others were faster, this is no fault of the document.
        let isOutrun = twice.isEmpty && refusals.values.allSatisfy { $0.kind == .changed }
        let number =
            faults.count > Problem.faultLimit
            ? "more than \(Problem.faultLimit)" : "\(faults.count)"
        throw Problem(
            isOutrun ? .changed : .fieldInvalid,
            "Nothing was applied: \(number) fault\(faults.count == 1 ? "" : "s").",
            faults: faults
        )
    }

    private mutating func step(
        _ item: Value,
        at pointer: String
    ) async throws(Problem) -> ManifestStep {
        try item.demandMembers(Self.fields, at: pointer)
        if let theirs = item["tenant"], theirs != .string(tenant) {
            let detail = "it is for \(theirs.string ?? "no text"), the request for \(tenant)"
            let sentence = "A manifest is of another tenant: \(detail)"
            throw Self.fault(sentence, detail, "\(pointer)/tenant")
        }
        guard let name = item["name"]?.string else {
            throw Problem(.fieldInvalid, "A manifest takes kind, a name and a spec.")
        }
        let spec = item["spec"] ?? [:]
        let version = try Self.version(item, at: "\(pointer)/version")
        let key = ObjectKey(tenant: tenant, kind: try Self.kind(item, at: pointer), name: name)
        let pause = try pause(item, at: pointer)
        let present = try await operations.editor.current(key)
        let value = key.kind == .job ? defaults.completing(spec, replacing: present) : spec
        let bytes = JSON.bytes(value).count
        let isRepeated = !seen.insert(key).inserted
        let found: ManifestStep
        do throws(Problem) {
            if key.kind == .job {
                found = try await job(
                    key,
                    value,
                    present,
                    pausing: pause,
                    basedOn: version,
                    at: pointer
                )
            } else if key.kind == .calendar {
                found = try await calendar(key, value, present, basedOn: version, at: pointer)
            } else {
                found = try plain(key, value, present, basedOn: version, at: pointer)
            }
        } catch {
            try budget.add(bytes, replacing: present)
            throw error
        }
        // What stays as it is was read once and is not held, so a file that fitted fits again.
        try budget.add(bytes, replacing: found.edit == nil && !isRepeated ? nil : present)
        return found
    }

    /// The kind of a manifest; only that of a job may have a `pause`.
    private static func kind(_ item: Value, at pointer: String) throws(Problem) -> ObjectKind {
        switch item["kind"]?.string ?? "job" {
        case "job": return .job
        case "calendar":
            guard item["pause"] == nil else {
                let detail = "a calendar cannot be paused; remove this"
                throw fault("pause is of jobs", detail, "\(pointer)/pause")
            }
            return .calendar
        case let other:
            if let kind = ObjectKind(rawValue: other),
                kind == .pool || MessageRules.kinds.contains(kind)
            {
                try item.demandMembers(fields.filter { $0 != "pause" }, at: pointer)
                return kind
            }
            let detail =
                "there are no manifests of kind \(other); write job, calendar, pool, "
                + "channel, template or policy"
            throw fault(detail, detail, "\(pointer)/kind")
        }
    }

    private static func version(_ item: Value, at pointer: String) throws(Problem) -> Version? {
        guard let value = item["version"], value != .null else { return nil }
        guard let number = value.integer else {
            let detail = "version is the number that GET answers, or left out"
            throw fault(detail, detail, pointer)
        }
        return Version(number)
    }

    /// The pause that a manifest asks for; a job is left as it is where it asks for none.
    private func pause(_ item: Value, at pointer: String) throws(Problem) -> Pause? {
        guard let value = item["pause"], value != .null else { return nil }
        do {
            return try JobDocument.decodePause(value, from: moment)
        } catch {
            throw Problem(error, pointer: pointer)
        }
    }

    private static func fault(_ detail: String, _ short: String, _ pointer: String) -> Problem {
        Problem(.fieldInvalid, "\(detail).", faults: [.init(pointer: pointer, detail: short)])
    }

    // MARK: Kinds

    private mutating func job(
        _ key: ObjectKey,
        _ value: Value,
        _ present: ObjectRecord?,
        pausing pause: Pause?,
        basedOn version: Version?,
        at pointer: String
    ) async throws(Problem) -> ManifestStep {
        if present == nil { try ObjectName.check(key.name, at: "\(pointer)/name") }
        let spec = try await operations.editor.spec(
            value,
            replacing: present,
            tenant: tenant,
            cache: &calendars,
            at: "\(pointer)/spec"
        )
        let old = present.flatMap { try? JobDocument.decodeBody($0.body) }
        // Whoever has paused it since said more than a file does.
        let pause = old?.pause(at: moment) == nil ? pause : nil
        if old?.spec == spec, pause == nil { return ManifestStep(key, .unchanged, edit: nil) }
        try Self.check(version, key, present, at: pointer)
        guard let present else {
            let edit = Editor.put(Job(spec: spec, pause: pause), as: key, expecting: .absent)
            return ManifestStep(key, .create, warnings: spec.warnings, edit: edit)
        }
        var edited = Editor.job(present, replacedBy: spec, at: moment)
        if let pause {
            edited = edited.paused(reason: pause.reason, until: pause.until, at: moment)
        }
        return ManifestStep(
            key,
            .update,
            diff: SpecDiff.lines(
                from: ObjectDocument.value(of: present)["spec"] ?? [:],
                to: JobDocument.encodeSpec(spec)
            ) + (pause.map { ["paused: \(PauseParts($0).words)"] } ?? []),
            warnings: spec.warnings(ofJob: present.uid),
            edit: Editor.put(edited, as: key, expecting: .version(present.version))
        )
    }

    private mutating func calendar(
        _ key: ObjectKey,
        _ value: Value,
        _ present: ObjectRecord?,
        basedOn version: Version?,
        at pointer: String
    ) async throws(Problem) -> ManifestStep {
        if present == nil { try ObjectName.check(key.name, at: "\(pointer)/name") }
        let spec: CalendarSpec
        do {
            spec = try CalendarDocument.decodeSpec(value)
        } catch {
            throw Problem(error, pointer: "\(pointer)/spec")
        }
        calendars.given[key.name] = spec
        let old = present.flatMap { try? CalendarDocument.decodeBody($0.body) }
        if old?.spec == spec { return ManifestStep(key, .unchanged, edit: nil) }
        try Self.check(version, key, present, at: pointer)
        guard let present else {
            let edit = Editor.put(CalendarBody(spec: spec), as: key, expecting: .absent)
            return ManifestStep(key, .create, edit: edit)
        }
        let periods = "\(pointer)/spec/periods"
        try await operations.calendars.checkPeriods(of: spec, key, besides: jobs, pointer: periods)
        let body = old?.edited(with: spec, at: moment) ?? CalendarBody(spec: spec)
        return ManifestStep(
            key,
            .update,
            diff: SpecDiff.lines(
                from: ObjectDocument.value(of: present)["spec"] ?? [:],
                to: CalendarDocument.encodeSpec(spec)
            ),
            edit: Editor.put(body, as: key, expecting: .version(present.version))
        )
    }

    /// An object that is its spec and no more.
    private func plain(
        _ key: ObjectKey,
        _ value: Value,
        _ present: ObjectRecord?,
        basedOn version: Version?,
        at pointer: String
    ) throws(Problem) -> ManifestStep {
        try ObjectName.check(key.name, at: "\(pointer)/name")
        let place = "\(pointer)/spec"
        let checked =
            try ManifestKind(rawValue: key.kind.rawValue)?
            .checked(value, zones: operations.editor.zones, at: place) ?? value
        let secrets =
            key.kind == .channel
            ? try ChannelSecrets(
                checked,
                key: key,
                present: present,
                vault: operations.fleet.vault,
                at: place
            ) : nil
        let spec = secrets?.spec ?? checked
        let unseen = secrets?.isChanged == true ? ["a sealed value is new"] : []
        let old = present.flatMap { ObjectDocument.value(of: $0)["spec"] }
        if old == spec, unseen.isEmpty { return ManifestStep(key, .unchanged, edit: nil) }
        var body = ["spec": spec]
        body["sealed"] = secrets?.sealed.map(Value.string)
        try Self.check(version, key, present, at: pointer)
        let edit = ObjectEdit(
            key: key,
            expecting: present.map { .version($0.version) } ?? .absent,
            uid: Editor.newUID(),
            change: .put(body: JSON.bytes(.object(body)), gate: nil)
        )
        guard let old else { return ManifestStep(key, .create, edit: edit) }
        return ManifestStep(
            key,
            .update,
            diff: SpecDiff.lines(from: old, to: spec) + unseen,
            edit: edit
        )
    }

    /// Refuses a change of what is not as its author saw it.
    private static func check(
        _ version: Version?,
        _ key: ObjectKey,
        _ present: ObjectRecord?,
        at pointer: String
    ) throws(Problem) {
        guard let version, present?.version != version else { return }
        let now = present.map { "it is at version \($0.version), by \($0.author)" }
        let detail = "\(key.name) is not as you saw it: \(now ?? "it was deleted")"
        throw Problem(
            .changed,
            "\(detail).",
            faults: [.init(pointer: "\(pointer)/version", detail: detail)]
        )
    }
}
