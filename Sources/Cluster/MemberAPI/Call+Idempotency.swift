// How a repeated request is recognized.

internal import HTTPService
internal import Operations
internal import Sealing
package import Vocabulary

extension Call {
    private static let keyLimit = 255

    /// The ID by which the store identifies this request.
    ///
    /// With an `Idempotency-Key`, it is derived from the caller, route, key and body, so that a
    /// retry through any member has the same ID.
    package func requestID() throws -> RequestID {
        try idempotencyScope().map { RequestID(Hashing.digest($0 + request.body).description) }
            ?? .random
    }

    package var idempotencyKey: String? { request.header("idempotency-key") }

    /// The bytes that identify a request across retries, apart from its body.
    ///
    /// They cover the caller, tenant, route and `Idempotency-Key`; `nil` without that header.
    package func idempotencyScope() throws -> [UInt8]? {
        guard let key = idempotencyKey else { return nil }
        guard (1...Self.keyLimit).contains(key.utf8.count) else {
            throw Problems.requests.idempotencyKeyInvalid(key.utf8.count, Self.keyLimit)
        }
        let text = [principal.name, tenant, request.method, request.path, key]
            .joined(separator: "\u{0}")
        return Array(text.utf8) + [0]
    }
}
