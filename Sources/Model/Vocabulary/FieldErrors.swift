// The validation errors of a document, each with its location.

/// One validation error in a document.
package struct FieldError: Error, Equatable, Sendable {
    /// A JSON pointer as a fragment: `#/spec/schedule`.
    ///
    /// - SeeAlso: RFC 6901.
    package var pointer: String
    /// The description of the error, with a suggested fix.
    package var reason: Reason
    /// Which characters of the text at `pointer` are at fault, counted from 0, the end excluded.
    package var span: Range<Int>?

    package init(pointer: String, _ reason: Reason, span: Range<Int>? = nil) {
        self.pointer = pointer.truncated(to: Problem.textBytes)
        self.reason = reason.truncated(to: Problem.textBytes)
        self.span = span
    }

    package var detail: String { reason.text }
}

extension FieldError: CustomStringConvertible {
    package var description: String {
        let range = span.map { ", characters \($0.lowerBound + 1)–\($0.upperBound)" } ?? ""
        return "\(pointer)\(range): \(detail)"
    }
}

/// All errors of one document, in the order of its fields; never empty when thrown.
package struct FieldErrors: Error, Equatable, Sendable {
    package var errors: [FieldError]

    package init(_ errors: [FieldError]) {
        self.errors = errors
    }
}

extension FieldErrors: CustomStringConvertible {
    package var description: String {
        errors.map(\.description).joined(separator: "\n")
    }
}
