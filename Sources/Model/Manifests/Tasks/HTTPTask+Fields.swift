// The fields of an HTTP task.

package import Fields
internal import Messages
package import Vocabulary

extension HTTPTask: Document {
    package static let blank = Self(url: "")

    package static let table = FieldTable<Self>(requestFields, connectionFields, responseFields)

    private static let requestFields: [Field<Self>] = [
        Field(
            "url",
            \.url,
            .url,
            help: "The URL to request. After the host it is a template. It can also begin with, or "
                + "be, a `{{secret.NAME}}` that holds a URL.",
            example: "https://billing.example/v1/close/{{instant}}"
        )
        .required(write: "a URL"),
        Field("method", \.method, .method, help: "The request's method.").known(as: "verb"),
        Field(
            "headers",
            \.headers,
            .map(
                of: .looseText(bytes: Limits.headerBytes),
                count: Limits.headers,
                validationError: headerError
            ),
            help: "The request's headers; their values are templates.",
            example: ["X-Source": "rota"]
        ),
        Field(
            "body",
            \.body,
            .template(bytes: Limits.bodyBytes),
            help: "The request's body, a template.",
            example: #"{"run": "{{run}}"}"#
        ),
        Field(
            "credentials",
            \.credentials,
            .credentials,
            help: "`user` and `password` for Basic, or a `token` for Bearer."
        )
        .known(as: "auth")
        .checked { task, members in
            guard task.credentials != nil,
                task.headers.keys.contains(where: { $0.lowercased() == "authorization" })
            else { return }
            members.report(\.credentials, Reasons.tasks.twoAuthorizations())
        },
        Field(
            "sign",
            \.signingSecret,
            .secretTemplate(bytes: Limits.headerBytes),
            help: "A reference to the secret with which requests are signed by Standard Webhooks.",
            example: "{{secret.TOKEN}}"
        ),
    ]

    private static let connectionFields: [Field<Self>] = [
        Field(
            "fallbacks",
            \.fallbacks,
            .list(of: .origin, count: fallbackLimit),
            help:
                "Other addresses of the service, tried in order if the request could not be sent.",
            example: ["https://billing-2.example:8443"]
        )
        .checked { task, members in
            // Only an `http:` URL may have `http:` fallbacks; one from a secret may be HTTPS.
            guard !task.url.lowercased().hasPrefix("http:"),
                let plain = task.fallbacks.first(where: { $0.lowercased().hasPrefix("http:") })
            else { return }
            members.report(\.fallbacks, Reasons.tasks.fallbackUnencrypted(plain))
        },
        Field(
            "tls",
            \.files,
            .document,
            help: "The certificate and key files on the node to use for HTTPS."
        ),
        Field(
            "redirects",
            \.redirectLimit,
            .integer(in: Limits.redirects),
            help: "How many redirects are followed. If not given: 5 for GET and HEAD, else none.",
            example: 3
        )
        .known(as: "follow"),
        Field(
            "connect_timeout",
            \.connectTimeout,
            .duration(in: Limits.connectTimeout),
            help: "How long connecting may take."
        ),
    ]

    private static let responseFields: [Field<Self>] = [
        Field(
            "expect",
            \.expectedStatus,
            .list(of: .statuses, count: Limits.expectedStatuses),
            help: "The statuses that count as success. If not given: 200 to 299.",
            example: [200, "201-204"]
        )
        .known(as: "status"),
        Field(
            "expect_body",
            \.expectedBody,
            .text(bytes: Limits.patternBytes).checked { text, location in
                location.validate { try BytePattern(text) }
            },
            help: "A regular expression that must match in the first MiB of the response.",
            example: #""state": *"done""#
        ),
        Field(
            "async",
            \.isAsynchronous,
            .flag,
            help:
                "Whether a 202 response keeps the run open until the server calls `Rota-Callback`."
        ),
        Field(
            "skip",
            \.skipStatuses,
            .list(of: .integer(in: Limits.expectedStatus), count: Limits.expectedStatuses),
            help: "The statuses that mean there was nothing to do.",
            example: [304]
        ),
        Field(
            "no_retry",
            \.finalStatuses,
            .list(of: .statuses, count: Limits.expectedStatuses),
            help: "The statuses after which a failed run is not retried.",
            example: [410, "400-404"]
        ),
    ]

    /// Returns why `name` or the template `text` is invalid in a header; `nil` if both are valid.
    ///
    /// - SeeAlso: RFC 9110, section 5.
    private static func headerError(_ name: String, _ text: String) -> String? {
        let isToken = name.utf8.allSatisfy {
            $0.isLetterOrDigit || "!#$%&'*+-.^_`|~".utf8.contains($0)
        }
        guard isToken, !name.isEmpty, name.utf8.count <= Limits.tagBytes else {
            let shown = Value.string(name).forDisplay
            return "\(shown) is not a valid header name; write one such as X-Source"
        }
        // A line break would smuggle in further headers.
        let isLine = text.unicodeScalars.allSatisfy {
            ($0.value >= 0x20 && $0.value != 0x7F) || $0 == "\t"
        }
        guard isLine else {
            return "a header cannot contain control characters; remove them"
        }
        do throws(ValidationError) {
            _ = try TaskTemplate(text)
            return nil
        } catch {
            return error.detail
        }
    }
}

extension HTTPFiles: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>([
        Field(
            "authorities",
            \.authorities,
            .path,
            help: "A PEM file of certificate authorities to trust instead of the system's.",
            example: "/etc/rota/ca.pem"
        )
        .known(as: "ca"),
        Field(
            "certificate",
            \.certificate,
            .path,
            help: "The client certificate, as PEM.",
            example: "/etc/rota/me.pem"
        )
        .known(as: "cert"),
        Field(
            "key",
            \.key,
            .path,
            help: "The certificate's key. It must be in a folder that the host allows for secrets.",
            example: "/etc/rota/secrets/me.key"
        )
        .checked { files, members in
            guard files.key != nil, !members.has(\.certificate) else { return }
            members.report(\.key, Reasons.tasks.keyWithoutCertificate())
        },
    ])
}

private struct CredentialsDocument: Document {
    var user: String?
    var password: String?
    var token: String?

    static let blank = Self()

    /// An invalid combination of fields is reported once, and the fields are then not decoded.
    static let table = FieldTable<Self>(fields.map { $0.read(if: isBasicOrBearer) })
        .checked { _, members in
            if !isBasicOrBearer(members) {
                members.location.report(Reasons.tasks.credentialsIncomplete())
            }
        }

    private static let fields: [Field<Self>] = [
        Field(
            "user",
            \.user,
            .template(bytes: Limits.headerBytes).checked { user, location in
                if user.contains(":") { location.report(Reasons.tasks.userHasColon()) }
            },
            help: "The user's name, a template.",
            example: "rota"
        )
        .known(as: "username"),
        Field(
            "password",
            \.password,
            .secretTemplate(bytes: Limits.headerBytes),
            help: "The user's password, as a reference to a secret.",
            example: "{{secret.TOKEN}}"
        ),
        Field(
            "token",
            \.token,
            .secretTemplate(bytes: Limits.headerBytes),
            help: "The token, as a reference to a secret.",
            example: "{{secret.TOKEN}}"
        ),
    ]

    /// Whether there is either a user with a password, or only a token.
    private static func isBasicOrBearer(_ members: MappingMembers<Self>) -> Bool {
        members.has(\.user) == members.has(\.password)
            && members.has(\.user) != members.has(\.token)
    }
}

extension Format<HTTPCredentials> {
    fileprivate static var credentials: Self {
        CredentialsDocument.format.converted { written, _ in
            if let token = written.token { return .bearer(token: token) }
            guard let user = written.user, let password = written.password else { return nil }
            return .basic(user: user, password: password)
        } back: { credentials in
            switch credentials {
            case .basic(let user, let password): CredentialsDocument(user: user, password: password)
            case .bearer(let token): CredentialsDocument(token: token)
            }
        }
    }
}

extension Format<String> {
    fileprivate static var url: Self {
        text(bytes: Limits.urlBytes)
            .only("a URL such as https://example.org/hook, percent-encoded") { url in
                // A space is allowed only next to the braces of a placeholder, as in `{{ run }}`.
                let hasSpace = url.utf8.contains(UInt8(ascii: " "))
                let withoutPadding =
                    hasSpace ? url.replacing(" }}", with: "}}").replacing("{{ ", with: "{{") : url
                guard let first = authority(of: url)?.utf8.first else { return false }
                return first != UInt8(ascii: ":")
                    && withoutPadding.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F }
            }
            .checked { url, location in
                let authority = authority(of: url) ?? ""
                if authority.utf8.contains(UInt8(ascii: "{")), authority.contains("{{") {
                    location.report(Reasons.tasks.hostVaries())
                } else if authority.utf8.contains(UInt8(ascii: "@")) {
                    location.report(Reasons.tasks.credentialsInURL())
                }
                location.checkTemplate(url)
            }
    }

    fileprivate static var origin: Self {
        url.only("only scheme, host and port, such as https://example.org:8443") {
            !$0.hasPrefix("{{") && ["", "/"].contains(HTTPTask.path(of: $0))
        }
    }

    /// Returns the URL's authority, or `nil` unless its scheme is HTTP or HTTPS.
    ///
    /// A leading `{{secret.NAME}}` supplies the scheme and authority, and yields `NAME`. Only a
    /// path or a query may follow it, since anything else could change the host.
    private static func authority(of url: String) -> Substring? {
        if url.hasPrefix("{{") {
            return url.prefixMatch(of: /\{\{ *secret\.([\w.-]+) *\}\}(?:$|[\/?])/)?.1
        }
        let start = String(url.prefix(8)).lowercased()
        return ["http://", "https://"].first(where: start.hasPrefix).map { scheme in
            Substring(url.utf8.dropFirst(scheme.utf8.count).prefix { !"/?#".utf8.contains($0) })
        }
    }

    fileprivate static var method: Self {
        let methods = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"]
        return text(bytes: 32).described(as: .word(methods))
            .expecting(methods.joined(separator: ", ")) { methods.contains($0) }
    }
}

extension Format<ClosedRange<Int>> {
    /// The format of a status code, or of a range such as `"200-299"`.
    fileprivate static var statuses: Self {
        let all = Limits.expectedStatus
        let range = Shape.phrase(forms: ["\"NNN-NNN\""], pattern: "[0-9]{3}-.*[0-9]{3}")
        let codes = "a whole number from \(all.lowerBound) to \(all.upperBound)"
        let advice = #"\#(codes), or a range such as "200-299""#
        return Self(.oneOf([.integer(all), range]), advice: advice) { value in
            if let code = value.integer.map({ Int($0) }) {
                return all.contains(code) ? code...code : nil
            }
            let ends = (value.string ?? "").split(separator: "-").compactMap { Int($0) }
            guard ends.count == 2, ends.allSatisfy({ all.contains($0) }) else { return nil }
            return ends[0] <= ends[1] ? ends[0]...ends[1] : nil
        } write: {
            $0.count == 1 ? .of($0.lowerBound) : .string("\($0.lowerBound)-\($0.upperBound)")
        }
    }
}
