internal import Documents
internal import HTTPService
internal import Sealing
internal import Vocabulary

/// Saves a successful response for retries, encrypted because it may hold a new token.
enum SavedResponse {
    private static let bodyLimit = 256 << 10

    /// Encrypts `response` so that it can be decrypted only for the request that `context` names.
    ///
    /// Returns `nil` for a failure or a stream, and an empty string if the body is too long.
    static func encrypt(_ response: HTTPResponse, for context: String, in vault: Vault) -> Value? {
        guard response.status < 300, case .bytes(let body) = response.body else { return nil }
        guard body.count <= bodyLimit else { return .string("") }
        let head: Value = [
            "status": .of(response.status),
            "headers": .array(response.headers.map { .of([$0.name, $0.value]) }),
        ]
        // JSON text contains no zero byte, so one separates the head from the body.
        return .string(vault.seal(JSON.bytes(head) + [0] + body, for: context))
    }

    static func decrypt(_ saved: Value, for context: String, in vault: Vault) -> HTTPResponse? {
        guard let text = saved.string, let bytes = vault.open(text, for: context),
            let end = bytes.firstIndex(of: 0), let head = JSON.parseIfValid(Array(bytes[..<end])),
            let status = head["status"]?.integer
        else { return nil }
        var response = HTTPResponse(status: Int(status), body: .bytes(Array(bytes[(end + 1)...])))
        for pair in (head["headers"]?.array ?? []).compactMap(\.array) where pair.count == 2 {
            response.headers.append((name: pair[0].string ?? "", value: pair[1].string ?? ""))
        }
        return response
    }
}
