// Jitter and the policy for clock changes, as a spec and its eras say them.

internal import Vocabulary

/// Reads and writes the fields of a spec that a schedule is read under.
enum ScheduleRulesForm {
    static let fieldNames = ["jitter", "dst", "calendar"]

    static func read(_ fields: MappingReader) -> ScheduleRules {
        var rules = ScheduleRules.standard
        rules.jitter = fields.duration("jitter", in: Limits.jitter) ?? .zero
        rules.calendar = readCalendar(fields)
        guard let value = fields["dst"],
            let inner = MappingReader(
                value,
                at: fields.place("dst"),
                known: ["gap", "overlap"],
                faults: fields.faults
            )
        else { return rules }
        rules.clockChanges.gap = inner.word("gap")
        rules.clockChanges.overlap = inner.word("overlap")
        return rules
    }

    private static func readCalendar(_ fields: MappingReader) -> CalendarUse? {
        guard let value = fields["calendar"],
            let inner = MappingReader(
                value,
                at: fields.place("calendar"),
                known: ["only", "except", "shift"],
                faults: fields.faults
            )
        else { return nil }
        let only = inner.text("only", limit: Limits.tagBytes)
        let except = inner.texts("except", count: CalendarUse.exceptLimit, limit: Limits.tagBytes)
        let use = CalendarUse(only: only, except: except ?? [], shift: inner.word("shift"))
        if use.names.isEmpty {
            fields.fault(
                "calendar",
                "this names no calendar; write only with one, or except with a list of some"
            )
        }
        return use
    }

    /// What differs from the standard.
    static func fields(of rules: ScheduleRules) -> [String: Value] {
        var fields: [String: Value] = [:]
        if rules.jitter != .zero { fields["jitter"] = .string(DurationText.format(rules.jitter)) }
        var policy: [String: Value] = [:]
        policy["gap"] = rules.clockChanges.gap.map { .string($0.rawValue) }
        policy["overlap"] = rules.clockChanges.overlap.map { .string($0.rawValue) }
        if !policy.isEmpty { fields["dst"] = .object(policy) }
        fields["calendar"] = rules.calendar.map(value(of:))
        return fields
    }

    private static func value(of use: CalendarUse) -> Value {
        var fields: [String: Value] = [:]
        fields["only"] = use.only.map { .string($0) }
        if !use.except.isEmpty { fields["except"] = .array(use.except.map { .string($0) }) }
        fields["shift"] = use.shift.map { .string($0.rawValue) }
        return .object(fields)
    }
}

extension MappingReader {
    /// One of the words of a choice.
    func word<Choice>(_ name: String) -> Choice?
    where Choice: CaseIterable & RawRepresentable<String> {
        guard let value = self[name] else { return nil }
        guard let choice = value.string.flatMap(Choice.init(rawValue:)) else {
            let words = Choice.allCases.map(\.rawValue)
            let others = words.dropLast().joined(separator: ", ")
            wrong(name, value, write: "\(others) or \(words.last ?? "")")
            return nil
        }
        return choice
    }
}
