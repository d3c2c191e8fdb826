// Converts If-Match and If-None-Match into the preconditions of a change.

internal import MemberAPI
internal import Operations
internal import Vocabulary

extension Conditions {
    /// The conditions as the precondition of an operation.
    var expectation: ObjectExpectation {
        if noneMatch == .any { return .absent }
        return switch match {
        case nil: .anything
        case .any?: .present
        case .versions(let versions)?: .versions(versions)
        }
    }
}

extension Problem {
    /// Rewords an error about a missing `key` to name the header that required the object.
    func naming(headersFor key: ObjectKey) -> Self {
        guard self == .lacking(key) else { return self }
        return Problems.routes.nothingToMatch(key.kind.rawValue, key.name)
    }
}
