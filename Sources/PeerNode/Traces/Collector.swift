internal import HTTPClient
internal import Membership
internal import Platform
internal import Vocabulary

/// The destination of exported trace spans: a server that takes OTLP over HTTP.
struct Collector: Sendable {
    private typealias Headers = [(name: String, value: String)]

    private static let path = "/v1/traces"

    var proxy = ProxyChoice.environment
    private let url: String
    private let headers: FileSetting<Headers>

    /// Creates a collector for `endpoint`, which may include or omit the traces path.
    ///
    /// `headerLines` holds headers such as `Authorization: Bearer x`, which errors never quote.
    /// They are read again from `file` for each call.
    init(endpoint: String, headerLines: String = "", from file: String? = nil) throws(MemberError) {
        guard endpoint.wholeMatch(of: #/https?://[^\s/?#:][^\s?#]*/#) != nil else {
            throw MemberError("--otlp-endpoint is not a URL. Use one such as http://localhost:4318")
        }
        let base = endpoint.hasSuffix("/") ? String(endpoint.dropLast()) : endpoint
        url = base.hasSuffix(Self.path) ? base : base + Self.path
        headers = FileSetting(try Self.headers(in: headerLines), path: file) {
            try Self.headers(in: TextFileDecoder.read($0))
        }
    }

    /// The URL for messages, without any path of its own, since that may hold a key.
    var shownURL: String {
        let path = HTTPTask.path(of: url)
        return String(url.dropLast(path.count)).withoutCredentials
            + (path == Self.path ? "" : "/***") + Self.path
    }

    private static func headers(in headerLines: String) throws(MemberError) -> Headers {
        var headers = [(name: "Content-Type", value: "application/json")]
        for (number, line) in zip(1..., TextFileDecoder.lines(in: headerLines))
        where !line.allSatisfy(\.isWhitespace) && !line.hasPrefix("#") {
            guard let match = line.wholeMatch(of: #/([A-Za-z0-9_-]+):\s*([ -~]+?)\s*/#) else {
                throw MemberError(
                    "--otlp-headers-file, line \(number): write a header such as X-Api-Key: abc"
                )
            }
            headers.append((String(match.1), String(match.2)))
        }
        return headers
    }

    /// Builds the request that posts `body`, without sending it.
    func call(with body: [UInt8]) -> HTTPCall {
        HTTPCall(
            method: "POST",
            url: url,
            headers: headers.current(),
            body: body,
            timeout: .seconds(10),
            maximumResponse: 1 << 20,
            proxy: proxy
        )
    }
}
