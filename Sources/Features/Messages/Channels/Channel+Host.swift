// Ensures that only a channel's editor, never a message, chooses which host receives its secret.

internal import Fields
internal import Vocabulary

extension Channel {
    /// The error that blocks sending if a message could choose the host that receives the secret.
    ///
    /// This applies if a placeholder such as `{{to}}` appears in the scheme, host or port of `url`,
    /// or in the `Host` header. A channel without a `secret` is blocked too, because the URL's path
    /// and query count as secrets.
    package var errorInHost: (field: String, detail: String)? {
        guard type == .http else { return nil }
        let detail =
            "a message could choose the host that receives this channel's secret; use a fixed "
            + "host, with one channel for each host"
        if variesByMessage(url, in: Self.server) { return (ChannelSpec.name(of: \.url), detail) }
        let varies = spec.headers.contains { name, text in
            name.lowercased() == "host" && variesByMessage(text) { $0 }
        }
        return varies ? (ChannelSpec.name(of: \.headers), detail) : nil
    }

    /// Whether the given `part` of the rendered `source` can differ between messages.
    private func variesByMessage(_ source: String, in part: (String) -> String) -> Bool {
        guard let template = ifValid({ try Self.parse(source) }) else { return false }
        // Render with two samples and compare. Values are percent-encoded, so they cannot shift
        // the boundaries of URL components.
        let parts = ["a", "b"].map { sample in
            var values = Dictionary(template.names.map { ($0, sample) }) { first, _ in first }
            values["secret"] = secret.inURL
            values["tenant"] = "tenant"
            return ifValid { try template.filled(with: values, limit: .max) }.map(part)
        }
        return parts[0] != parts[1]
    }

    /// The scheme, host and port as parsed by libcurl, which accepts a third slash or no scheme.
    private static func server(of url: String) -> String {
        let halves = url.split(separator: "://", maxSplits: 1, omittingEmptySubsequences: false)
        let rest = (halves.last ?? "").utf8.drop { $0 == UInt8(ascii: "/") }
        let authority = rest.prefix { !"/?#".utf8.contains($0) }
        let host = authority.split(separator: UInt8(ascii: "@"), maxSplits: 1).last ?? authority
        return halves.dropLast().joined() + " " + String(decoding: host, as: UTF8.self)
    }
}
