// The HTTP status and title of each kind of problem.

package import Vocabulary

extension Problem.Kind: WireEnum {
    /// The value of the problem's `type` field.
    package var word: String { "/problems/\(rawValue)" }
}

extension Problem.Kind {
    package var status: Int {
        switch self {
        case .notSignedIn: 401
        case .notAllowed, .quota: 403
        case .rateLimited: 429
        case .notFound: 404
        case .method: 405
        case .badRequest: 400
        case .conflict, .nameTaken: 409
        case .revisionExpired: 410
        case .changed: 412
        case .tooLarge: 413
        case .mediaType: 415
        case .fieldInvalid, .scheduleInvalid: 422
        case .preconditionNeeded: 428
        case .nodeDown, .unavailable: 503
        case .storageFull: 507
        case .range: 416
        }
    }

    package var title: String {
        switch self {
        case .notSignedIn: "Not signed in"
        case .notAllowed: "Not allowed"
        case .notFound: "Not found"
        case .method: "Method not supported here"
        case .badRequest: "Malformed request"
        case .conflict: "Conflict with the current state"
        case .revisionExpired: "The revision is no longer kept"
        case .changed: "Somebody else changed it"
        case .tooLarge: "Too large"
        case .mediaType: "Wrong media type"
        case .fieldInvalid: "Invalid field"
        case .scheduleInvalid: "Invalid schedule"
        case .nameTaken: "The name is taken"
        case .preconditionNeeded: "Expected version required"
        case .nodeDown: "The node is not responding"
        case .unavailable: "Temporarily unavailable"
        case .storageFull: "The disk is full"
        case .quota: "Quota exceeded"
        case .rateLimited: "Too many requests"
        case .range: "Byte range not available"
        }
    }
}
