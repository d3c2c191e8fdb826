// What HTTP answers when it cannot do what was asked: RFC 9457.

internal import Documents
package import HTTPService
package import Vocabulary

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

extension Problem {
    /// The refusal as a document.
    package var value: Value {
        var members: [String: Value] = extra
        members["type"] = .string("/problems/\(kind.rawValue)")
        members["title"] = .string(kind.title)
        members["status"] = .integer(Int64(kind.status))
        members["detail"] = .string(detail)
        if !hint.isEmpty { members["hint"] = .string(hint) }
        if !faults.isEmpty {
            members["errors"] = .array(
                faults.map { ["pointer": .string($0.pointer), "detail": .string($0.detail)] }
            )
        }
        return .object(members)
    }

    package var response: HTTPResponse {
        var headers = [(name: "Content-Type", value: "application/problem+json")]
        switch kind {
        case .notSignedIn: headers.append((name: "WWW-Authenticate", value: "Bearer"))
        case .unavailable, .nodeDown, .rateLimited:
            headers.append((name: "Retry-After", value: "\(extra["retry_after"]?.integer ?? 1)"))
        case _: break
        }
        return HTTPResponse(
            status: kind.status,
            headers: headers,
            body: .bytes(JSON.bytes(value) + Array("\n".utf8))
        )
    }
}
