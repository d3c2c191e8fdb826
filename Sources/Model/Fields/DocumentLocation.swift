package import Vocabulary

/// A location in a document, at which errors can be reported.
package struct DocumentLocation {
    /// The list of fields is long, so only this many errors about unknown names repeat it.
    private static let errorsWithFieldList = 10

    package let context: DecodingContext
    private let parent: String
    /// The last path component; separate from `parent`, since most locations never need a pointer.
    private var component: String?

    /// The place at a JSON pointer such as `#/spec`.
    package init(_ pointer: String, in context: DecodingContext) {
        parent = pointer
        self.context = context
    }

    package var pointer: String { component.map { "\(parent)/\($0.pointerEscaped)" } ?? parent }

    package subscript(name: String) -> Self {
        var member = Self(pointer, in: context)
        member.component = name
        return member
    }

    package subscript(index: Int) -> Self { self[String(index)] }

    /// Reports an error at this location: what is wrong, and what to write instead.
    ///
    /// `span` is the range of offending characters in the string.
    package func report(_ reason: @autoclosure () -> Reason, span: Range<Int>? = nil) {
        guard context.collectsErrors else { return }
        let error = FieldError(pointer: pointer, reason(), span: span)
        context.errors.append(error)
    }

    /// Reports an error in the usual form: "this is …; write …".
    package func reportInvalid(_ value: Value, write advice: @autoclosure () -> String) {
        report(Reasons.validation.wrongValue(value.forDisplay, advice()))
    }

    /// Returns the result of `parse`, or reports its error here and returns `nil`.
    @discardableResult
    package func validate<Parsed>(_ parse: () throws -> Parsed) -> Parsed? {
        do {
            return try parse()
        } catch {
            report(.relaying((error as? ValidationError)?.detail ?? "\(error)"))
            return nil
        }
    }

    /// Reports an error unless a constraint `holds`, and returns whether to accept the value.
    ///
    /// Lenient decoding accepts the value either way.
    package func require(_ holds: Bool, _ reason: @autoclosure () -> Reason) -> Bool {
        if holds || context.isLenient { return true }
        report(reason())
        return false
    }

    /// Reports "this is …; write …" unless a constraint `holds`; returns whether to accept `value`.
    package func require(_ holds: Bool, of value: Value, write: @autoclosure () -> String) -> Bool {
        require(holds, Reasons.validation.wrongValue(value.forDisplay, write()))
    }

    /// Returns the members of the mapping `value`, and reports every name that is not `known`.
    package func members(of value: Value, known: KnownNames) -> [String: Value]? {
        guard let members = value.object else {
            reportInvalid(value, write: "a mapping with \(known.joinedNames)")
            return nil
        }
        guard context.collectsErrors else { return members }
        let unknownNames = members.keys.filter { !known.contains($0) }
        for (index, name) in unknownNames.sorted().enumerated() where context.collectsErrors {
            let listsFields = index < Self.errorsWithFieldList
            self[name].report(known.unknownFieldError(of: name, listsFields: listsFields))
        }
        return members
    }
}
