package import CommandTable
package import Platform
internal import Vocabulary

/// The outbound proxy for HTTP tasks, alerts, single sign-on and traces.
package struct ProxySettings: Sendable {
    static let options: [Option] = [
        .text("proxy", "URL", "The proxy for HTTP tasks, alerts, sign-on and traces"),
        .filePath("proxy-file", "A file with the proxy's URL, if that contains a password"),
        .repeated("no-proxy", "HOSTS", "Domains and networks to reach without the proxy"),
    ]

    /// The proxy's URL; `nil` leaves the choice to the environment.
    package private(set) var url: FileSetting<String>?
    /// The domains, addresses and networks that are reached directly.
    package private(set) var exceptions: [String] = []

    package init() {}

    /// Reads and checks the options; errors never quote the URL.
    package init(_ invocation: Invocation) throws(MemberError) {
        switch (invocation.text("proxy"), invocation.text("proxy-file")) {
        case (nil, nil): break
        case (_?, _?):
            throw MemberError("--proxy and --proxy-file cannot be used together. Remove one")
        case (let text?, nil):
            guard !text.contains("@") else {
                throw MemberError(
                    """
                    --proxy contains credentials, which the list of processes would show. Put the \
                    URL into a file, and name that with --proxy-file
                    """
                )
            }
            url = FileSetting(try Self.checked(text, of: "proxy"))
        case (nil, let path?):
            let text = try MemberOptions.setting("proxy-file", in: path)
            url = FileSetting(try Self.checked(text, of: "proxy-file"), path: path) {
                try Self.checked(TextFileDecoder.oneLine($0), of: "proxy-file")
            }
        }
        exceptions = invocation.texts("no-proxy").flatMap { text in
            text.split { $0 == "," || $0.isWhitespace }.map(String.init)
        }
        if let invalid = exceptions.first(where: { !Self.isException($0) }) {
            let advice = "Write domains or networks without ports, as in example.com, 10.0.0.0/8"
            throw .invalid("no-proxy", invalid, advice)
        }
    }

    /// These settings as arguments for a command line, which contain no credentials.
    package var arguments: [String] {
        let source = url.map {
            [$0.path == nil ? "--proxy" : "--proxy-file", $0.path ?? $0.initial]
        }
        return (source ?? []) + exceptions.flatMap { ["--no-proxy", $0] }
    }

    private static func checked(_ url: String, of option: String) throws(MemberError) -> String {
        guard let parts = CredentialURL(url),
            ["http", "https", "socks5", "socks5h"].contains(parts.scheme),
            ["", "/"].contains(parts.path), parts.options.isEmpty,
            let (host, port) = SocketAddress.split(parts.hosts), TLSSettings.isHost(host), port > 0
        else {
            throw MemberError(
                "--\(option) needs a URL with a port, as in http://proxy.example.com:3128"
            )
        }
        return parts.escaped
    }

    private static func isException(_ text: String) -> Bool {
        guard let (_, host, length) = text.wholeMatch(of: #/(.+)/([0-9]{1,3})/#)?.output else {
            return text == "*" || TLSSettings.isHost(text)
        }
        guard let prefixBits = Int(length) else { return false }
        let addressBits = host.contains(":") ? 128 : 32
        return SocketAddress(SocketAddress.join(String(host), 0)) != nil
            && prefixBits <= addressBits
    }
}
