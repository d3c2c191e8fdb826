// Decoding of the object bodies that the job list stores.

internal import Documents
internal import Fields
internal import Vocabulary

extension Value {
    /// Parses a stored body; invalid JSON is one error at `#`.
    init(stored bytes: [UInt8]) throws(FieldErrors) {
        do throws(DocumentError) {
            self = try JSON.parse(bytes, limit: Limits.storedBodyBytes)
        } catch {
            throw FieldErrors([FieldError(pointer: "#", .relaying(error.description))])
        }
    }
}

extension Document {
    /// Decodes a stored body strictly, so a field unknown to this release is an error.
    ///
    /// - Throws: All errors at once.
    init(stored bytes: [UInt8]) throws(FieldErrors) {
        let value = try Value(stored: bytes)
        self = try DecodingContext.result(at: "#") { Self.format.read(value, $0) }
    }
}
