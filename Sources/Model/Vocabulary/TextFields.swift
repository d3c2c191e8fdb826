// Which fields of a manifest hold text, so that `VERSION: 2.0` is not read as the number 2.

/// The fields of documents whose values are text even if they look like numbers or flags.
///
/// YAML and JSON know no such thing: to them `2.0`, `0x1F` and `False` are a number, a number and a
/// flag, of which only the value is left. Readers that are given this keep the letters instead.
package struct TextFields: Sendable {
    /// What a field is to its document.
    package enum Place: Sendable {
        /// Its value is what it looks like.
        case other
        /// Its value is text.
        case text
        /// A list or mapping whose values are text.
        case texts
        /// One text, or such a list.
        case textOrTexts
        /// An application's own document: every value in it is what it looks like.
        case data
        /// A mapping in which one field is data, though others of its name are not.
        case holder

        /// Whether a scalar here is text.
        package var isText: Bool { self == .text || self == .textOrTexts }
    }

    private var places: [String: Place] = [:]

    private var heldName: String?

    /// None: every value is what it looks like.
    package static let none = Self(single: [], several: [], data: [])

    /// By the names of fields that hold a `single` text, `several` of them, or others' `data`.
    package init(single: Set<String>, several: Set<String>, data: Set<String>) {
        for name in single { places[name] = .text }
        for name in several { places[name] = single.contains(name) ? .textOrTexts : .texts }
        for name in data { places[name] = .data }
    }

    /// The same, where the field `name` is data only within the field `holder`.
    package func with(data name: String, onlyIn holder: String) -> Self {
        var fields = self
        fields.places[name] = nil
        fields.places[holder] = .holder
        fields.heldName = name
        return fields
    }

    /// What the field called `name` is, in a mapping that is itself `parent`.
    package func place(of name: String, in parent: Place = .other) -> Place {
        // Most documents are read without any, and should not pay for hashing each name.
        if places.isEmpty { return .other }
        return switch parent {
        case .texts, .textOrTexts: .text
        case .data: .data
        case .holder where name == heldName: .data
        case .text, .other, .holder: places[name] ?? .other
        }
    }

    /// What the elements of a list are that is itself `list`.
    package func place(ofElementsIn list: Place) -> Place {
        switch list {
        case .texts, .textOrTexts: .text
        case .data: .data
        case .text, .other, .holder: .other
        }
    }
}
