// How reasons are declared: each once, with its code, the types of its values and its sentence.
//
// A reason is a message with a stable code and named values, so that clients can translate it. A
// refusal (`Problem`) is an API error that carries a reason.

/// The catalogues of refusals; each module adds its own.
package enum Problems {}

/// The catalogues of all other reasons; each module adds its own.
package enum Reasons {}

/// The reasons of one subject, each a stored ``Sentence`` or ``ProblemType``.
package protocol Catalogue: AnyObject, Sendable {}

extension Catalogue {
    /// All declarations of this catalogue, in property order.
    package var declarations: [Declaration] {
        Mirror(reflecting: self).children.compactMap { ($0.value as? any Declaring)?.declaration }
    }
}

/// A message template that is called to create a ``Reason``; it has one type for each placeholder.
///
///     let waitsFor = Sentence<String, Instant>("waits-for", "waits for {job} until {end}")
///     let reason = waitsFor("load", deadline)
package struct Sentence<each Named: ReasonValue>: Declaring {
    package let declaration: Declaration

    package init(_ code: String, _ wording: Wording) {
        declaration = Declaration(code, wording, types: repeat (each Named).self)
    }

    package func callAsFunction(_ values: repeat each Named) -> Reason {
        declaration.reason(with: declaration.named(repeat each values))
    }
}

/// A reason to refuse a request; its hint may name further values.
package struct ProblemType<each Named: ReasonValue>: Declaring {
    package let declaration: Declaration
    private let kind: Problem.Kind

    package init(_ code: String, _ kind: Problem.Kind, _ wording: Wording, hint: Wording = "") {
        self.kind = kind
        declaration = Declaration(code, wording, hint: hint, types: repeat (each Named).self)
    }

    package func callAsFunction(_ values: repeat each Named) -> Problem {
        let values = declaration.named(repeat each values)
        let hint = declaration.hint.filled(with: values)
        return Problem(kind, declaration.reason(with: values), hint: hint)
    }
}

package typealias PlainSentence = Sentence<>
package typealias PlainProblemType = ProblemType<>

/// The common interface of ``Sentence`` and ``ProblemType``, regardless of their value types.
package protocol Declaring: Sendable {
    var declaration: Declaration { get }
}

extension Declaring {
    package var code: String { declaration.code }
}

/// The message, hint and value types of one reason code.
package struct Declaration: Sendable {
    package let code: String
    package let wording: Wording
    /// The suggested fix; empty except for refusals.
    package let hint: Wording
    /// The named values, in order of first appearance in the wording and then the hint.
    package let values: [(name: String, type: any ReasonValue.Type)]

    fileprivate init<each Named: ReasonValue>(
        _ code: String,
        _ wording: Wording,
        hint: Wording = "",
        types given: repeat (each Named).Type
    ) {
        var types: [any ReasonValue.Type] = []
        for type in repeat each given { types.append(type) }
        let names = (wording.names + hint.names).withoutDuplicates
        precondition(names.count == types.count, "\(code) has \(types.count) types for \(names)")
        self.code = code
        self.wording = wording
        self.hint = hint
        values = Array(zip(names, types))
    }

    /// Builds the reason from unchecked `values`; prefer calling its ``Sentence``.
    package func reason(with values: [String: Value]) -> Reason {
        Reason(code: code, values: values, text: wording.filled(with: values))
    }

    /// Keys the `given` values by the names of their placeholders, omitting those that are `nil`.
    fileprivate func named<each Named: ReasonValue>(_ given: repeat each Named) -> [String: Value] {
        var all: [Value] = []
        for value in repeat each given { all.append(value.asValue) }
        return Dictionary(uniqueKeysWithValues: zip(values.map(\.name), all).filter { $1 != .null })
    }
}
