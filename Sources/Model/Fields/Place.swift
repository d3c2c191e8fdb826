// The location of a value in the document that is being decoded.

package import Vocabulary

/// A location in a document, at which errors can be reported.
package struct Place {
    package let reading: Reading
    private let parent: String
    /// The last path component; separate from `parent`, since most locations never need a pointer.
    private let step: String?

    /// The place at a JSON pointer such as `#/spec`.
    package init(_ pointer: String, in reading: Reading) {
        self.init(parent: pointer, step: nil, in: reading)
    }

    private init(parent: String, step: String?, in reading: Reading) {
        self.parent = parent
        self.step = step
        self.reading = reading
    }

    /// The location as a JSON pointer.
    package var pointer: String { step.map { "\(parent)/\($0.pointerEscaped)" } ?? parent }

    /// The place of a member.
    package subscript(name: String) -> Self { Self(parent: pointer, step: name, in: reading) }

    /// The place of an element.
    package subscript(index: Int) -> Self { self[String(index)] }

    /// Reports an error at this location: what is wrong, and what to write instead.
    ///
    /// `span` is the range of offending characters in the string.
    package func fault(_ reason: @autoclosure () -> Reason, span: Range<Int>? = nil) {
        if reading.wantsFaults { reading.add(reason(), at: pointer, span: span) }
    }

    /// Reports an error in the usual form: "this is …; write …".
    package func wrong(_ value: Value, write advice: @autoclosure () -> String) {
        fault(Reasons.faults.wrongValue(value.inMessage, advice()))
    }

    /// Reports an error unless a constraint `holds`, and returns whether to accept the value.
    package func demand(_ holds: Bool, _ reason: @autoclosure () -> Reason) -> Bool {
        if holds || reading.isLenient { return true }
        fault(reason())
        return false
    }

    /// Reports "this is …; write …" unless a constraint `holds`; returns whether to accept `value`.
    package func demand(_ holds: Bool, of value: Value, write: @autoclosure () -> String) -> Bool {
        if holds || reading.isLenient { return true }
        wrong(value, write: write())
        return false
    }

    /// Returns the members of the mapping `value`, and reports every name that is not `known`.
    package func members(of value: Value, known: KnownNames) -> [String: Value]? {
        guard let members = value.object else {
            wrong(value, write: "a mapping with \(known.inWords)")
            return nil
        }
        guard reading.wantsFaults else { return members }
        let strangers = members.keys.filter { !known.contains($0) }
        for name in strangers.sorted() where reading.wantsFaults {
            self[name].fault(known.fault(of: name))
        }
        return members
    }
}
