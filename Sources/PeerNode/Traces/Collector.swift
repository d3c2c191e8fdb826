// Where spans go.

internal import HTTPClient
internal import Membership
internal import Vocabulary

/// A server that takes OTLP over HTTP.
struct Collector: Sendable {
    private static let path = "/v1/traces"

    private let url: String
    private var headers = [(name: "Content-Type", value: "application/json")]

    /// `endpoint`: With or without the path of traces.
    ///
    /// `headerLines`: Such as `Authorization: Bearer x`; errors do not repeat them.
    init(endpoint: String, headerLines: String = "") throws(MemberError) {
        guard endpoint.wholeMatch(of: #/https?://[^\s/?#:][^\s?#]*/#) != nil else {
            throw MemberError("--otlp-endpoint is no URL. Write one such as http://localhost:4318")
        }
        let base = endpoint.hasSuffix("/") ? String(endpoint.dropLast()) : endpoint
        url = base.hasSuffix(Self.path) ? base : base + Self.path
        for (number, line) in zip(1..., SavedText.lines(in: headerLines))
        where !line.allSatisfy(\.isWhitespace) && !line.hasPrefix("#") {
            guard let match = line.wholeMatch(of: #/([A-Za-z0-9_-]+):\s*([ -~]+?)\s*/#) else {
                throw MemberError(
                    "--otlp-headers-file, line \(number): write a header such as X-Api-Key: abc"
                )
            }
            headers.append((String(match.1), String(match.2)))
        }
    }

    func call(with body: [UInt8]) -> HTTPCall {
        HTTPCall(
            method: "POST",
            url: url,
            headers: headers,
            body: body,
            timeout: .seconds(10),
            maximumResponse: 1 << 20
        )
    }
}
