// The validation errors of a document, each with its location.

/// One validation error in a document.
package struct DocumentFault: Error, Equatable, Sendable {
    /// A JSON pointer as a fragment: `#/spec/schedule`.
    ///
    /// - SeeAlso: RFC 6901.
    package var pointer: String
    /// The description of the error, with a suggested fix.
    package var reason: Reason
    /// Which characters of the text at `pointer` are at fault, counted from 0, the end excluded.
    package var span: Range<Int>?

    package init(pointer: String, _ reason: Reason, span: Range<Int>? = nil) {
        self.pointer = pointer
        self.reason = reason
        self.span = span
    }

    package var detail: String { reason.text }
}

extension DocumentFault: CustomStringConvertible {
    package var description: String {
        let place = span.map { ", characters \($0.lowerBound + 1)–\($0.upperBound)" } ?? ""
        return "\(pointer)\(place): \(detail)"
    }
}

/// All faults of one document, in the order of its fields; never empty when thrown.
package struct DocumentFaults: Error, Equatable, Sendable {
    package var faults: [DocumentFault]

    package init(_ faults: [DocumentFault]) {
        self.faults = faults
    }
}

extension DocumentFaults: CustomStringConvertible {
    package var description: String {
        faults.map(\.description).joined(separator: "\n")
    }
}
