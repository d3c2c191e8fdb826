// Reads a foreign job field by field, and keeps the account.

internal import Manifests
package import Vocabulary

/// Builds an ``ImportedJob``; a field that no rule has touched is named at the end.
struct Translation {
    static let unknown = "Rota does not know what it does, and leaves it out"
    static let state = "it is state or history, not a setting"
    static let alerts = "nobody is told unless an alert policy says so; write one for rota apply"

    private let source: Value
    private(set) var job: ImportedJob

    init(_ source: Value, title: String, name: String) {
        self.source = source
        job = ImportedJob(title: title, name: name)
    }

    /// What stands at a path such as `containers.0.image`, unless that is null or empty.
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

    /// Records that the field, if it is there, is part of `target`.
    mutating func credit(_ path: String, to target: String) {
        if self[path] != nil { job.fields[path] = .taken(target) }
    }

    /// Takes a field over; where `convert` answers null, Rota's default says the same.
    mutating func take(
        _ path: String,
        as target: String,
        _ convert: (Value) throws(Untranslatable) -> Value = { $0.scalar.map(Value.string) ?? $0 }
    ) {
        guard let value = self[path] else { return }
        do {
            let converted = try convert(value)
            if converted != .null { set(target, converted) }
            job.fields[path] = .taken(target)
        } catch { refuse(path, error.reason) }
    }

    mutating func take(_ path: String, as target: String, from words: [String: Value]) {
        take(path, as: target) { value throws(Untranslatable) in
            guard let word = words[value.scalar ?? ""] else {
                throw Untranslatable(value, write: words.keys.sorted().joined(separator: ", "))
            }
            return word
        }
    }

    /// Takes a number of seconds; zero is none.
    mutating func take(seconds path: String, as target: String) {
        take(path, as: target) { value throws(Untranslatable) in
            let count = try value.whole(in: 0...366 * 86_400)
            return count == 0 ? .null : .string(DurationText.format(.seconds(count)))
        }
    }

    mutating func take(retries path: String) {
        let most = Limits.retries.upperBound
        var count = 0
        take(path, as: "retries.limit") { value throws(Untranslatable) in
            count = try value.whole(in: 0...Int(Int32.max))
            return count == 0 ? .null : .of(min(most, count))
        }
        if count > most { change(path, .limits, "it is tried again \(most) times at most") }
    }

    /// Takes a mapping as labels of the form `KEY=VALUE`, as far as they fit.
    mutating func take(labels path: String) {
        let all = (self[path]?.object ?? [:]).map { (key: $0, text: "\($0)=\($1.scalar ?? "")") }
        // One place is for the label of the import.
        let kept = all.map(\.text).filter { $0.utf8.count <= Limits.labelBytes }.sorted()
            .prefix(Limits.labels - 1)
        take(path, as: "labels") { _ in .of(Array(kept)) }
        for label in all where !kept.contains(label.text) {
            job.fields["\(path).\(label.key)"] = .left("a job's labels have no room for it")
        }
    }

    /// Takes the switch by which missed starts are made up for as `policy` says, however old.
    mutating func take(catchUp path: String, as policy: Value) {
        let isOn = self[path]?.isOn == true
        set("misfire", isOn ? policy : "skip")
        credit(path, to: "misfire")
        guard isOn else { return }
        set(SpecPath.catchUpWindow, .string(DurationText.format(Limits.catchUpWindow.upperBound)))
    }

    /// Has the job start `length` after each end.
    mutating func set(fixedDelay length: String) {
        set("schedule", .string("@every " + length))
        set(SpecPath.cooldown, .string(length))
        set("overlap", "forbid")
    }

    mutating func pause(if isPaused: Bool, by path: String) {
        job.isPaused = job.isPaused || isPaused
        credit(path, to: isPaused ? "pause" : "no pause")
    }

    mutating func leave(_ paths: [String], _ reason: String) {
        for path in paths where self[path] != nil { job.fields[path] = .left(reason) }
    }

    /// Records that the job differs for each of `paths` that is there.
    mutating func lose(_ paths: [String], _ kind: Difference, _ how: String) {
        for path in paths where self[path] != nil { change(path, kind, how) }
    }

    /// The same for settings that do nothing while they are zero or off.
    mutating func lose(ifOn paths: [String], _ kind: Difference, _ how: String) {
        lose(paths, kind, how)
        leave(paths.filter { self[$0]?.isOff == true }, "it is off")
    }

    /// Records that the job differs, be it for the lack of `path`; a refusal stands.
    mutating func change(_ path: String, _ kind: Difference, _ how: String) {
        if case .refused = job.fields[path] { return }
        // Each kind is accepted by itself, so one must not hide another.
        if case .changed(let former, _) = job.fields[path], ![kind, .unknown].contains(former) {
            job.fields["\(path) (\(former.rawValue))"] = job.fields[path]
        }
        job.fields[path] = .changed(kind, how)
    }

    /// Records what the lack of `path` has led to.
    mutating func infer(_ target: String, fromMissing path: String) {
        job.fields[path] = .taken(target)
    }

    mutating func refuse(_ path: String, _ reason: String) { job.fields[path] = .refused(reason) }

    /// The job, in which every field that no rule has touched has the fate `other`.
    func finished(other: ImportedJob.Fate = .changed(.unknown, unknown)) -> ImportedJob {
        var job = job
        let entered = Set(
            job.fields.keys.flatMap { path in
                path.indices.filter { path[$0] == "." }.prefix(12).map { String(path[..<$0]) }
            }
        )
        func visit(_ value: Value, _ path: String) {
            guard !value.isBlank, job.fields[path] == nil else { return }
            guard entered.contains(path), value.scalar == nil else {
                return job.fields[path] = other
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

/// Why a value has no equal in Rota.
struct Untranslatable: Error {
    let reason: String

    init(_ reason: String) { self.reason = reason }

    init(_ value: Value, write form: String) {
        let shown =
            value.scalar.map { String($0.unicodeScalars.prefix(60)).quoted } ?? value.kindInWords
        reason = "this is \(shown); write \(form)"
    }
}

extension Value {
    fileprivate var isBlank: Bool { [.null, "", [], [:]].contains(self) }

    /// A text, number or switch as text: forms and exports do not agree on which it is.
    package var scalar: String? { string ?? integer.map(String.init) ?? bool.map(String.init) }

    var isOn: Bool { ["1", "true", "t", "yes", "y", "on"].contains(scalar?.lowercased()) }
    var isOff: Bool { ["0", "false", "f", "no", "n", "off"].contains(scalar?.lowercased()) }

    func whole(in range: ClosedRange<Int>) throws(Untranslatable) -> Int {
        guard let number = scalar.flatMap({ Int($0) }), range.contains(number) else {
            throw Untranslatable(self, write: "\(range.lowerBound) to \(range.upperBound)")
        }
        return number
    }

    /// A text for a field that is a template, in which nothing is to be filled in.
    package static func escapingBraces(_ text: String) -> Self {
        // By bytes, as templates are read: a brace with an accent on it is another `Character`.
        let bytes = Array(text.utf8).replacing("{{".utf8, with: "{{open}}".utf8)
        return .string(String(decoding: bytes, as: UTF8.self))
    }

    /// With its own members' names in small letters, as Go reads JSON into a struct.
    package var withLowercaseNames: Value {
        guard let members = object?.sorted(by: { $0.key < $1.key }) else { return self }
        return .object(Dictionary(members.map { ($0.key.lowercased(), $0.value) }) { $1 })
    }

    package func setting(_ path: ArraySlice<Substring>, to value: Value) -> Value {
        guard let name = path.first.map(String.init) else { return value }
        return with([name: (self[name] ?? [:]).setting(path.dropFirst(), to: value)])
    }
}
