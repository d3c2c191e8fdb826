// Validation of a body before it is committed, since every member will parse it repeatedly.

internal import Fields
package import LockLease
package import Vocabulary

/// Checks that readers of the job list will be able to parse the body that an edit stores.
package enum StoredBodyCheck {
    /// The size limit for a token's name, which is shown in tables and with every change it makes.
    package static let tokenNameBytes = 256

    /// Parses the edit's body and returns the errors, each with its location in the stored
    /// document.
    package static func errors(of edit: ObjectEdit) -> [FieldError] {
        guard case .put(let body, gate: _) = edit.change else { return [] }
        do throws(FieldErrors) {
            if let type = edit.key.kind.manifestKind?.descriptor.body {
                _ = try type.init(stored: body)
            } else if edit.key.kind == .token {
                try checkToken(body)
            } else {
                _ = try mapping(body)
            }
            return []
        } catch {
            return error.errors
        }
    }

    private static func checkToken(_ body: [UInt8]) throws(FieldErrors) {
        let token = try mapping(body)
        let name = token["name"]?.string ?? ""
        guard !name.isEmpty, name.utf8.count <= tokenNameBytes, name == name.sanitized else {
            let reason = Reasons.jobs.storedTokenNameInvalid(tokenNameBytes)
            throw FieldErrors([FieldError(pointer: "#/name", reason)])
        }
    }

    private static func mapping(_ body: [UInt8]) throws(FieldErrors) -> Value {
        let value = try Value(stored: body)
        guard value.object != nil else {
            throw FieldErrors([FieldError(pointer: "#", Reasons.jobs.notAMapping())])
        }
        return value
    }
}
