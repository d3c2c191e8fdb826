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
        case .badRequest: "The request cannot be read"
        case .conflict: "In conflict with the present state"
        case .revisionExpired: "The revision is no longer kept"
        case .changed: "Somebody else changed it"
        case .tooLarge: "Too large"
        case .mediaType: "Wrong media type"
        case .fieldInvalid: "A field is wrong"
        case .scheduleInvalid: "The schedule cannot be read"
        case .nameTaken: "The name is taken"
        case .preconditionNeeded: "Say which version you saw"
        case .nodeDown: "The node does not answer"
        case .unavailable: "Not available just now"
        case .storageFull: "The disk is full"
        case .quota: "Over a quota"
        case .rateLimited: "Too many requests"
        case .range: "There are no such bytes"
        }
    }
}
