// Converts errors to a `Problem`, and that to an HTTP error response, as in RFC 9457.

internal import API
internal import Documents
package import HTTPService
package import Vocabulary

extension Problem {
    package var response: HTTPResponse {
        var headers = [(name: "Content-Type", value: ProblemView.mediaType)]
        switch kind {
        case .notSignedIn: headers.append((name: "WWW-Authenticate", value: "Bearer"))
        case .unavailable, .nodeDown, .rateLimited:
            headers.append((name: "Retry-After", value: "\(ProblemView(self).retryAfter ?? 1)"))
        default: break
        }
        return HTTPResponse(
            status: kind.status,
            headers: headers,
            body: .bytes(JSON.bytes(value) + Array("\n".utf8))
        )
    }
}
