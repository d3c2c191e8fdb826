// A response that is saved for retries of its request.

internal import Documents
internal import HTTPService
internal import Sealing
internal import Vocabulary

/// Encodes and decodes a successful response, encrypted because it may hold a new token.
enum SavedAnswer {
    private static let bodyLimit = 256 << 10

    /// Encrypts `answer` so that it can be decrypted only for the request that `place` names.
    ///
    /// Returns `nil` for a failure or a stream. For a long response, it records only that there was
    /// one.
    static func seal(_ answer: HTTPResponse, for place: String, in vault: Vault) -> Value? {
        guard answer.status < 300, case .bytes(let body) = answer.body else { return nil }
        guard body.count <= bodyLimit else { return .string("") }
        let head: Value = [
            "status": .integer(Int64(answer.status)),
            "headers": .array(
                answer.headers.map { .array([.string($0.name), .string($0.value)]) }
            ),
        ]
        return .string(vault.seal(JSON.bytes(head) + [0] + body, for: place))
    }

    static func open(_ saved: Value, for place: String, in vault: Vault) -> HTTPResponse? {
        guard let text = saved.string, let bytes = vault.open(text, for: place),
            let end = bytes.firstIndex(of: 0), let head = JSON.parseIfValid(Array(bytes[..<end])),
            let status = head["status"]?.integer
        else { return nil }
        var answer = HTTPResponse(status: Int(status), body: .bytes(Array(bytes[(end + 1)...])))
        for pair in (head["headers"]?.array ?? []).compactMap(\.array) where pair.count == 2 {
            answer.headers.append((name: pair[0].string ?? "", value: pair[1].string ?? ""))
        }
        return answer
    }
}
