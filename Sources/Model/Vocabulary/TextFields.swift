/// The document fields whose values are strings even if they look like numbers or Booleans.
///
/// YAML and JSON have no such concept: they parse `2.0` and `0x1F` as numbers and `False` as a
/// Boolean, and lose the spelling. A parser that is given these fields keeps the original
/// characters.
package struct TextFields: Sendable {
    /// How the value of a field is interpreted.
    package enum Place: Sendable {
        /// The value's type is inferred from its syntax.
        case other
        /// The value is a string.
        case text
        /// A list or mapping whose values are text.
        case texts
        /// A string, or a list or mapping of strings.
        case textOrTexts
        /// An application's own document, in which every value's type is inferred from its syntax.
        case data
        /// A mapping with one field that counts as ``data`` only inside it.
        ///
        /// For example, `spec` within `pod` is Kubernetes' own document, while a job's `spec` is
        /// not.
        case holder

        package var isText: Bool { self == .text || self == .textOrTexts }
    }

    private var contexts: [String: Place] = [:]

    private var dataFieldInHolder: String?

    /// No string fields, so every value's type is inferred from its syntax.
    package static let none = Self(single: [], several: [], data: [])

    /// Takes the names of fields that hold a `single` string, `several` strings, or app `data`.
    package init(single: Set<String>, several: Set<String>, data: Set<String>) {
        for name in single { contexts[name] = .text }
        for name in several { contexts[name] = single.contains(name) ? .textOrTexts : .texts }
        for name in data { contexts[name] = .data }
    }

    /// Returns a copy in which the field `name` is data only within the field `holder`.
    package func with(data name: String, onlyIn holder: String) -> Self {
        var fields = self
        fields.contexts[name] = nil
        fields.contexts[holder] = .holder
        fields.dataFieldInHolder = name
        return fields
    }

    /// Returns how to interpret the field `name` in a mapping that is interpreted as `parent`.
    package func context(of name: String, in parent: Place = .other) -> Place {
        // Most documents are parsed without string fields, so skip hashing each name.
        if contexts.isEmpty { return .other }
        return switch parent {
        case .texts, .textOrTexts: .text
        case .data: .data
        case .holder where name == dataFieldInHolder: .data
        case .text, .other, .holder: contexts[name] ?? .other
        }
    }

    /// Returns how to interpret the elements of a list that is interpreted as `list`.
    package func context(ofElementsIn list: Place) -> Place {
        switch list {
        case .texts, .textOrTexts: .text
        case .data: .data
        case .text, .other, .holder: .other
        }
    }
}
