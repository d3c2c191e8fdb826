// Translates another scheduler's job field by field, and records the outcome for each field.

internal import Manifests
package import Vocabulary

/// Builds an ``ImportedJob``, and reports at the end any field that no rule handled.
struct Translation {
    /// This and the next two are standard explanations for a field that is not imported.
    static let unknown = "Rota does not recognize this field, and ignores it"
    static let state = "this field is runtime state or history, not a setting"
    static let alerts = "nobody is notified without an alert policy; create one with rota apply"

    private let source: Value
    private(set) var job: ImportedJob

    init(_ source: Value, title: String, name: String) {
        self.source = source
        job = ImportedJob(title: title, name: name)
    }

    /// The source value at a path such as `containers.0.image`, or `nil` if it is null or empty.
    subscript(path: String) -> Value? {
        let found = path.split(separator: ".").reduce(Optional(source)) { value, step in
            value?[String(step)] ?? UInt16(step).flatMap { value?.array?.dropFirst(Int($0)).first }
        }
        return found.flatMap { $0.isBlank ? nil : $0 }
    }

    /// Sets a field of the spec, such as `shell.directory`.
    mutating func set(_ target: String, _ value: Value) {
        job.spec = job.spec.setting(target.split(separator: ".")[...], to: value)
    }

    /// Records that the field at `path`, if present, was translated into `target`.
    mutating func markMapped(_ path: String, to target: String) {
        if self[path] != nil { job.fields[path] = .imported(target) }
    }

    /// Imports a field; `convert` returns null if Rota's default is equivalent.
    mutating func map(
        _ path: String,
        as target: String,
        _ convert: (Value) throws -> Value = { $0.scalar.map(Value.string) ?? $0 }
    ) {
        guard let value = self[path] else { return }
        do {
            let converted = try convert(value)
            if converted != .null { set(target, converted) }
            job.fields[path] = .imported(target)
        } catch { refuse(path, (error as? Untranslatable)?.reason ?? "\(error)") }
    }

    mutating func map(_ path: String, as target: String, from choices: [String: Value]) {
        map(path, as: target) { value in
            guard let word = choices[value.scalar ?? ""] else {
                throw Untranslatable(value, write: choices.keys.sorted().joined(separator: ", "))
            }
            return word
        }
    }

    /// Imports a number of seconds as a duration; zero leaves `target` unset.
    mutating func map(seconds path: String, as target: String) {
        map(path, as: target) { value in
            let count = try value.wholeNumber(in: 0...366 * 86_400)
            return count == 0 ? .null : .string(DurationText.format(.seconds(count)))
        }
    }

    mutating func map(retries path: String) {
        let most = Limits.retries.upperBound
        var count = 0
        map(path, as: "retries.limit") { value in
            count = try value.wholeNumber(in: 0...Int(Int32.max))
            return count == 0 ? .null : .of(min(most, count))
        }
        if count > most { markChanged(path, .limits, "a run is retried at most \(most) times") }
    }

    /// Imports a mapping as `KEY=VALUE` labels, up to the limits on labels.
    mutating func map(labels path: String) {
        let all = (self[path]?.object ?? [:]).map { (key: $0, text: "\($0)=\($1.scalar ?? "")") }
        // Reserve one slot for the label that the import adds.
        let kept = all.map(\.text).filter { $0.utf8.count <= Limits.labelBytes }.sorted()
            .prefix(Limits.labels - 1)
        map(path, as: "labels") { _ in .of(Array(kept)) }
        for label in all where !kept.contains(label.text) {
            let why = "it exceeds the limit on the size or number of labels"
            job.fields["\(path).\(label.key)"] = .ignored(why)
        }
    }

    /// Imports a catch-up flag; if it is on, `policy` applies to missed starts of any age.
    mutating func map(catchUp path: String, as policy: Value) {
        let isOn = self[path]?.isOn == true
        set("misfire", isOn ? policy : "skip")
        markMapped(path, to: "misfire")
        guard isOn else { return }
        set(SpecPath.catchUpWindow, .string(DurationText.format(Limits.catchUpWindow.upperBound)))
    }

    /// Schedules each run to start `length` after the previous one ends.
    mutating func set(fixedDelay length: String) {
        set("schedule", .string("@every " + length))
        set(SpecPath.cooldown, .string(length))
        set("overlap", "forbid")
    }

    /// Pauses the job if `isPaused`, and either way records the field at `path` as imported.
    mutating func pause(if isPaused: Bool, by path: String) {
        job.isPaused = job.isPaused || isPaused
        markMapped(path, to: isPaused ? "pause" : "no pause")
    }

    mutating func ignore(_ paths: [String], _ reason: String) {
        for path in paths where self[path] != nil { job.fields[path] = .ignored(reason) }
    }

    /// Records a difference in behavior for each of `paths` that is present.
    mutating func markLost(_ paths: [String], _ kind: Difference, _ how: String) {
        for path in paths where self[path] != nil { markChanged(path, kind, how) }
    }

    /// Records a difference for each of `paths` that is present and not zero or off.
    mutating func markLost(ifOn paths: [String], _ kind: Difference, _ how: String) {
        markLost(paths, kind, how)  // The next line overwrites those that are off.
        ignore(paths.filter { self[$0]?.isOff == true }, "this setting is turned off")
    }

    /// Records a difference at `path`, even if the field is absent; never overwrites a refusal.
    mutating func markChanged(_ path: String, _ kind: Difference, _ how: String) {
        if case .refused = job.fields[path] { return }
        // Each kind of difference is accepted separately, so an earlier one moves to its own key.
        if case .changed(let former, _) = job.fields[path], ![kind, .unknown].contains(former) {
            job.fields["\(path) (\(former.rawValue))"] = job.fields[path]
        }
        job.fields[path] = .changed(kind, how)
    }

    /// Records that `target` was inferred from the absence of `path`.
    mutating func infer(_ target: String, fromMissing path: String) {
        job.fields[path] = .imported(target)
    }

    /// Records that the field at `path` prevents the job from being imported.
    mutating func refuse(_ path: String, _ reason: String) { job.fields[path] = .refused(reason) }

    /// Returns the job, with the outcome `other` for every field that no rule handled.
    func finished(other: ImportedJob.FieldOutcome = .changed(.unknown, unknown)) -> ImportedJob {
        var job = job
        // These are the ancestors of handled fields, down to 12 levels; only they are entered.
        let parentsOfHandled = Set(
            job.fields.keys.flatMap { path in
                path.indices.filter { path[$0] == "." }.prefix(12).map { String(path[..<$0]) }
            }
        )
        func visit(_ value: Value, _ path: String) {
            guard !value.isBlank, job.fields[path] == nil else { return }
            guard parentsOfHandled.contains(path), value.scalar == nil else {
                job.fields[path] = other
                return
            }
            for (name, member) in value.object ?? [:] { visit(member, "\(path).\(name)") }
            for (index, item) in (value.array ?? []).enumerated() {
                visit(item, "\(path).\(index)")
            }
        }
        for (name, member) in source.object ?? [:] { visit(member, name) }
        job.dropSchedulesNeverDue()
        return job
    }
}

/// An error that explains why a value has no equivalent in Rota.
struct Untranslatable: Error {
    let reason: String

    init(_ reason: String) { self.reason = reason }

    /// Reports that `value` was found where `form`, such as "a size", was expected.
    init(_ value: Value, write form: String) {
        let shown =
            value.scalar.map { String($0.unicodeScalars.prefix(60)).quoted }
            ?? value.kindDescription
        reason = "found \(shown); expected \(form)"
    }
}

extension Value {
    fileprivate var isBlank: Bool { [.null, "", [], [:]].contains(self) }

    /// A string, integer or Boolean as a string, since forms and exports disagree on the type.
    package var scalar: String? { string ?? integer.map(String.init) ?? bool.map(String.init) }

    var isOn: Bool { ["1", "true", "t", "yes", "y", "on"].contains(scalar?.lowercased()) }
    var isOff: Bool { ["0", "false", "f", "no", "n", "off"].contains(scalar?.lowercased()) }

    func wholeNumber(in range: ClosedRange<Int>) throws(Untranslatable) -> Int {
        guard let number = scalar.flatMap({ Int($0) }), range.contains(number) else {
            throw Untranslatable(self, write: "\(range.lowerBound) to \(range.upperBound)")
        }
        return number
    }

    /// Escapes `text` so that a template field treats it literally.
    package static func escapingBraces(_ text: String) -> Self {
        // Match bytes, as the template parser does: an accented brace is a different `Character`.
        let bytes = Array(text.utf8).replacing("{{".utf8, with: "{{open}}".utf8)
        return .string(String(decoding: bytes, as: UTF8.self))
    }

    /// The value with lowercase top-level keys, since Go ignores their case when decoding JSON.
    package var withLowercaseNames: Value {
        guard let members = object?.sorted(by: { $0.key < $1.key }) else { return self }
        return .object(Dictionary(members.map { ($0.key.lowercased(), $0.value) }) { $1 })
    }

    /// Returns a copy with `value` at the nested `path`, creating objects along the way.
    package func setting(_ path: ArraySlice<Substring>, to value: Value) -> Value {
        guard let name = path.first.map(String.init) else { return value }
        return with([name: (self[name] ?? [:]).setting(path.dropFirst(), to: value)])
    }
}
