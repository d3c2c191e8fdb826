package import CronEval
package import Vocabulary

/// One decoding pass over a document, which collects errors instead of stopping at the first.
package final class DecodingContext {
    /// The catalogue of time zones; `nil` for a document that was validated when it was stored.
    package let zones: ZoneCatalog?
    /// Whether to accept every value of the right type, even out of bounds, and report no errors.
    package let isLenient: Bool
    package internal(set) var errors: [FieldError] = []

    package init(zones: ZoneCatalog? = nil, isLenient: Bool = false) {
        self.zones = zones
        self.isLenient = isLenient
    }

    /// A decoding pass that reports no errors.
    package static var lenient: DecodingContext { DecodingContext(isLenient: true) }

    /// Whether the document was validated when stored, so checks that need time zones are skipped.
    package var isStored: Bool { zones == nil }

    /// Whether to look for more errors; a response reports only a limited number.
    package var collectsErrors: Bool { !isLenient && errors.count <= Problem.errorLimit }

    /// Decodes the document at `pointer` with `read`, and returns the result.
    ///
    /// - Throws: All errors at once.
    package static func result<Result>(
        zones: ZoneCatalog? = nil,
        at pointer: String,
        of read: (DocumentLocation) -> Result?
    ) throws(FieldErrors) -> Result {
        let context = DecodingContext(zones: zones)
        let result = read(DocumentLocation(pointer, in: context))
        guard let result, context.errors.isEmpty else { throw FieldErrors(context.errors) }
        return result
    }

    /// Like ``result(zones:at:of:)``, but throws the errors as a `Problem` for an API response.
    package static func checked<Result>(
        zones: ZoneCatalog? = nil,
        at pointer: String = "#",
        _ read: (DocumentLocation) -> Result?
    ) throws(Problem) -> Result {
        do { return try result(zones: zones, at: "#", of: read) } catch {
            throw Problem(error, pointer: pointer)
        }
    }
}
