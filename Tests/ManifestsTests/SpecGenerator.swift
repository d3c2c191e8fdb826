// Random documents generated from a table's description, both valid and invalid.

import Fields
import Vocabulary

/// Makes values of a shape.
struct SpecGenerator {
    private var chance: SeededGenerator
    /// Of a hundred values, how many are not what their field takes.
    private let mistakes: Int

    /// Texts that mean something to one field or another.
    private static let texts = [
        "", " ", "x", "a b", "A-B", "~", "/bin/sh", "relative/path", "2024", "true", "0", "5",
        "ops@example.com", "+15550100", "-oQ", "a:b", "line\nbreak", "nul\0", "@daily", "@every 5m",
        "@at 2030-01-01T00:00:00Z", "0 0 30 2 *", "0 25 * * *", "CRON_TZ=Asia/Tokyo 0 3 * * *",
        "TZ=Nowhere 0 3 * * *", "0 3 * * * | 0 4 * * *", "Asia/Tokyo", "Nowhere", "{{", "{{jbo}}",
        "{{job}}", "{{secret.TOKEN}}", "{{secret.OTHER}}", "{{secret}}", "{{parameters.day}}",
        "{{parameters.other}}", "{{after.load.rows}}", "{{row.mail}}", "{{state}}", "a(",
        "http://a/{{secret.TOKEN}}", "https://u:p@b/", "https://{{job}}.b/", "http://:1", "http://",
        "smtp://mail:25", "file:/etc/rota/secrets/x", "file:../x", "sealed:hidden", "rows.csv",
        "Driver=/lib/x.so", "DSN=shop;PWD=x", "2026-02-30", "12-25", "node=n1", "node=n9",
        "allow(0)", "1500ms", "10m", "400d", "1KB", "0777", "9-1", "executors", "nodes", "hidden",
        "00:00-00:00", String(repeating: "long", count: 300),
    ]
    private static let names = [
        "A", "TOKEN", "LEVEL", "day", "region", "load", "ROTA_X", "A-B", "a/b", "", "Authorization",
    ]
    private static let others: [Value] = [
        .null, true, false, 0, 1, -1, 27, 300, 100_001, .number(1.5), [], [0], ["x", "x"], [[]],
        [:],
        ["zzz": 1],
    ]

    /// `mistakes` is the percentage of values that are drawn regardless of their shape.
    init(seed: UInt64, mistakes: Int) {
        chance = SeededGenerator(seed: seed)
        self.mistakes = mistakes
    }

    mutating func value(of shape: Shape, example: Value? = nil) -> Value {
        if happens(mistakes) {
            return happens(60) ? .string(pick(Self.texts)) : pick(Self.others)
        }
        // Use the example rarely for a shape with fields, since those would then not be generated.
        let likelihood = shape.hasFields ? 20 : mistakes == 0 ? 80 : 50
        if let example, happens(likelihood) { return example }
        return fitting(shape, example: example)
    }

    private mutating func fitting(_ shape: Shape, example: Value?) -> Value {
        switch shape {
        case .text, .scalar, .data: return example ?? .string(pick(Self.texts))
        case .word(let words): return .string(pick(words))
        case .phrase(let forms, pattern: _):
            let form = pick(forms).replacing("(N)", with: "(2)").replacing("NAME", with: "n1")
            // Any remaining capitals mark a placeholder, so the example is preferred.
            return form.contains(where: \.isUppercase) ? example ?? .string(form) : .string(form)
        case .flag: return .bool(happens(50))
        case .integer(let range):
            return .of(pick([range.lowerBound, range.upperBound, any(range)]))
        case .duration(let range):
            let seconds = Duration.seconds(any(1...7_200))
            let duration = pick([
                range.lowerBound, range.upperBound, min(seconds, range.upperBound),
            ])
            return .string(DurationText.format(max(duration, range.lowerBound)))
        case .size(let range):
            let size = pick([range.lowerBound, range.upperBound])
            return happens(50) ? .of(size) : .string(SizeText.format(size))
        case .instant: return "2030-01-01T00:00:00Z"
        case .null: return .null
        case .number: return .number(Double(any(0...9)) / 2)
        case .named(_, let shape), .patch(of: let shape): return fitting(shape, example: example)
        case .list(let entry, let count):
            let first = example?.array?.first ?? example
            return .array(
                (0..<any(0...min(count, 2))).map { _ in value(of: entry, example: first) }
            )
        case .map(let entry, count: _):
            var members = example?.object ?? [:]
            let first = members.min { $0.key < $1.key }?.value
            for _ in 0..<any(0...2) { members[pick(Self.names)] = value(of: entry, example: first) }
            return .object(members)
        case .mapping(let fields): return mapping(of: fields)
        case .variants(let key, let variants):
            let variant = pick(variants)
            let value = mapping(of: variant.fields)
            return happens(mistakes) ? value : value.with([key: .string(variant.word)])
        case .oneOf(let shapes): return fitting(pick(shapes), example: example)
        }
    }

    private mutating func mapping(of fields: [FieldDescription]) -> Value {
        let alternatives = fields.filter { ![.optional, .required].contains($0.presence) }
        let chosen = alternatives.isEmpty ? nil : pick(alternatives).name
        var members: [String: Value] = [:]
        for field in fields {
            let isWritten =
                switch field.presence {
                case .required: !happens(mistakes)
                // About four optional fields are written, however many there are, but at most half.
                case .optional: happens(min(50, 400 / fields.count))
                case .alternative(let other):
                    // The chosen one is written, with occasional mistakes, and often also one
                    // that may be combined with it.
                    (field.name == chosen) != happens(mistakes / 4)
                        || (other != nil && other == chosen && happens(60))
                }
            if isWritten { members[field.name] = value(of: field.shape, example: field.example) }
        }
        // Declare the secret that a task uses, or hardly any such task would be valid.
        if let secrets = fields.first(where: { $0.name == "secrets" }), happens(80),
            Value.object(members).allStrings.contains("{{secret.TOKEN}}")
        {
            members[secrets.name] = secrets.example
        }
        if happens(mistakes) { members[pick(["zzz", "cmd", "Schedule", "env", "limt"])] = 1 }
        return .object(members)
    }

    /// Returns `true` with a probability of `percent` in a hundred.
    private mutating func happens(_ percent: Int) -> Bool { any(0...99) < percent }

    private mutating func any(_ range: ClosedRange<Int>) -> Int {
        Int.random(in: range, using: &chance)
    }

    private mutating func pick<Choice>(_ choices: [Choice]) -> Choice {
        choices[any(0...choices.count - 1)]
    }
}

extension SpecGenerator {
    /// `count` values of `shape`: half of them meant to be right, the others with few or many
    /// mistakes.
    static func values(of shape: Shape, count: Int) -> [(seed: Int, value: Value)] {
        (0..<count).map { seed in
            var generator = Self(seed: UInt64(seed), mistakes: [0, 4, 0, 20][seed % 4])
            return (seed, generator.value(of: shape))
        }
    }
}

extension Shape {
    /// Whether `allFields` has any, without collecting them.
    fileprivate var hasFields: Bool { !fields.isEmpty || entries.contains(where: \.hasFields) }
}
