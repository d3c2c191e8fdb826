// The path that a reverse proxy has removed from a request.

package import HTTPService
internal import Vocabulary

extension HTTPRequest {
    /// The path under which a reverse proxy serves this member, without a slash at its end.
    package var prefix: String {
        (header("x-forwarded-prefix") ?? "").split(separator: "/").map {
            "/" + PercentCoding.encode(PercentCoding.decode($0))  // Encode exactly once.
        }.joined()
    }
}
