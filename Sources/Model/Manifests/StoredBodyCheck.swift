package import Vocabulary

/// Checks before a commit that every member will be able to parse the body that an edit stores.
package enum StoredBodyCheck {
    /// The size limit for a token's name, which is shown in tables and with every change it makes.
    package static let tokenNameBytes = 256

    /// Parses `body` and returns the errors, each with its location in the stored document.
    package static func errors(in body: [UInt8], of kind: ObjectKind) -> [FieldError] {
        do throws(FieldErrors) {
            if let type = kind.manifestKind?.bodyType {
                _ = try type.init(stored: body)
                return []
            }
            let value = try Value(stored: body)
            if value.object == nil { return [FieldError(pointer: "#", Reasons.jobs.notAMapping())] }
            guard kind == .token, !isTokenName(value.text("name")) else { return [] }
            let reason = Reasons.jobs.storedTokenNameInvalid(tokenNameBytes)
            return [FieldError(pointer: "#/name", reason)]
        } catch {
            return error.errors
        }
    }

    private static func isTokenName(_ name: String) -> Bool {
        (1...tokenNameBytes).contains(name.utf8.count) && name == name.sanitized
    }
}
