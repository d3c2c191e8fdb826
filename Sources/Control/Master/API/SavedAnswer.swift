// The answer to a request, kept for its repetitions.

internal import Documents
internal import HTTPService
internal import Sealing
internal import Vocabulary

/// Writes and reads a successful answer; it is encrypted, since it may hold a new token.
enum SavedAnswer {
    private static let bodyLimit = 256 << 10

    /// `place` names the request, and no other opens the result.
    ///
    /// `nil` for a failure or a stream. Of a long answer, the result says only that it was given.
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
