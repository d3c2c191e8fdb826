// Masks a channel's secrets in requests and responses.

internal import Sealing

extension Channel {
    private static let mask = "***"
    /// The shortest URL component to mask; shorter ones are words such as `https` and `send`.
    private static let shortestURLPart = 6
    /// The shortest base64 fragment to mask; shorter ones match by chance.
    private static let shortestFragment = 4

    /// A copy of the channel with its secrets masked, whose requests are safe to display.
    package var masked: Self {
        var spec = spec
        spec.url = maskedURL
        spec.secret = secret.isEmpty ? "" : Self.mask
        return Self(type: type, spec: spec)
    }

    private var maskedURL: String {
        // The URL may come from any stored secret, so even its host must be hidden.
        if isURLSecretReference { return Self.mask }
        return hasSecretURL ? "\(Self.shownOrigin(of: url))/\(Self.mask)" : url
    }

    /// Masks any secrets echoed in `text`, which comes from a provider or libcurl.
    package func masking(_ text: String) -> String {
        let forms = Set((secretURLParts + [secret]).flatMap(Self.forms)).subtracting([""])
        // Masking a short secret inside a longer one first would expose the rest of the longer.
        let longestFirst = forms.sorted { ($0.utf8.count, $0) > ($1.utf8.count, $1) }
        return longestFirst.reduce(text) { $0.replacing($1, with: Self.mask) }
    }

    private var secretURLParts: [String] {
        let origin = Self.shownOrigin(of: url)
        let parts = url.split { "/?&=:@".contains($0) }.map(String.init)
        let long = parts.filter { $0.count >= Self.shortestURLPart }
        if isURLSecretReference { return [url, origin] + long }
        return hasSecretURL ? long.filter { !origin.contains($0) } : []
    }

    /// The encodings in which `secret` can appear in a request or be quoted in a response.
    private static func forms(of secret: String) -> [String] {
        let traces = Base64.fragments(of: secret.utf8Bytes).filter { $0.count >= shortestFragment }
        return ([secret] + traces).flatMap { form in
            // PHP, for one, escapes the slashes in JSON.
            [form, form.inURL, form.inXML, form.inJSON, form.inJSON.replacing("/", with: "\\/")]
        }
    }
}
