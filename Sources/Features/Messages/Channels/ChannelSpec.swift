// The fields of a channel.

package import Fields
internal import Vocabulary

/// The user-defined configuration of a channel.
package struct ChannelSpec: Equatable, Sendable {
    enum Method: String, CaseIterable, Sendable {
        case post = "POST"
        case put = "PUT"
        case get = "GET"
    }

    /// How the values in the `body` of a channel of type `http` are escaped.
    enum Encoding: String, CaseIterable, Sendable {
        case form, json, text, xml
    }

    /// The channel's type, or `nil` if this release does not support it.
    package var type: ChannelType?
    var description = ""
    /// The destination URL, or `nil` for the type's default.
    package var url: String?
    package var secret: String?
    package var user: String?
    package var sender = ""
    package var recipients: [String] = []
    /// The rate limit in requests per minute, or `nil` for the type's default.
    var rate: Int?
    package var language = MessageLanguage.english
    var keep = Duration.seconds(30 * 86_400)
    /// The file of trusted certificate authorities, or `nil` for the system's.
    package var authorities: String?
    /// Whether STARTTLS is required (`true`) or never used (`false`).
    ///
    /// If `nil`, it is required when `user` or `authorities` is set, and otherwise used if offered.
    var startsTLS: Bool?
    /// The URLs of additional servers that receive the same requests.
    var replicas: [String] = []
    var templateCode = ""
    var variables: [String: String] = [:]
    var method = Method.post
    var headers: [String: String] = [:]
    var body = ""
    var encoding = Encoding.json
    /// The response values, by path, that indicate success or call for a retry, respectively.
    var success: [String: String]?
    var later: [String: String]?
    /// The path of the provider's message id in a response.
    var idPath: String?
    /// The URL of the master that receives delivery receipts.
    var receipts: String?
}

extension ChannelSpec: Document {
    package static let blank = Self()

    /// The fields of all types; `keepsEncryptedValues` marks those that cannot redirect a secret.
    package static let table = FieldTable<Self>(commonFields, typeSpecificFields, httpFields)
        .checked(check)

    /// A format that accepts the fields of the spec's type, or only the common ones without a type.
    package static let format: Format<Self> = {
        let key = name(of: \.type)
        let formats = Dictionary(
            uniqueKeysWithValues: ChannelType.allCases.map { ($0, table(of: $0).format) }
        )
        let untyped = table(of: nil).format
        let variants = ChannelType.allCases.map {
            Shape.Variant(word: $0.rawValue, fields: table(of: $0).descriptions)
        }
        let shape = Shape.variants(key: key, variants)
        return table.format.described(as: shape).reading { value, location in
            let type = value[key]?.string.flatMap(ChannelType.init)
            return (type.flatMap { formats[$0] } ?? untyped).read(value, location)
        }
    }()

    private static func table(of type: ChannelType?) -> FieldTable<Self> {
        let foreign = ChannelType.allCases.flatMap(\.ownFields).filter {
            type?.ownFields.contains($0) != true
        }
        return table.without(foreign).requiring([\Self.type] + (type?.requiredFields ?? []))
    }

    private static let commonFields: [Field<Self>] = [
        Field("type", \.type, .oneOfCases, help: "The service that the channel sends to."),
        Field(
            "description",
            \.description,
            .shortText,
            [.keepsEncryptedValues],
            help: "A description of the channel.",
            example: "The room of the night shift."
        ),
        Field(
            "url",
            \.url,
            .channelURL(schemes: webSchemes),
            [.secret],
            help: """
                The destination URL, or `secret:NAME` for a stored secret, or `file:PATH` for a \
                file on every node. Chat and webhook URLs are stored encrypted.
                """,
            example: "https://hooks.example.com/T01/B02",
            narrowed: { .channelURL(schemes: $0.type == .mail ? mailSchemes : webSchemes) }
        ),
        Field(
            "secret",
            \.secret,
            .secretText(bytes: 1_000).orSecretReference,
            [.secret, .keepsEncryptedValues],
            help: """
                The password, token or key, which is stored encrypted; or `secret:NAME` for a \
                stored secret, or `file:PATH` for a file on every node.
                """,
            example: "file:/etc/rota/secrets/chat"
        ),
        Field(
            "user",
            \.user,
            .shortText,
            [.keepsEncryptedValues],
            help: "The user name, account or key id that goes with `secret`.",
            example: "rota"
        )
        .known(as: "username"),
        Field(
            "from",
            \.sender,
            .shortText,
            [.keepsEncryptedValues],
            help: "The sender: an address or `Name <address>`, a number, or Aliyun's signature.",
            example: "rota@example.com"
        ),
        Field(
            "to",
            \.recipients,
            .names(),
            [.keepsEncryptedValues],
            help: "The default recipients, for messages that name none.",
            example: "ops@example.com"
        ),
        Field(
            "rate",
            \.rate,
            .integer(in: 1...6_000),
            [.keepsEncryptedValues],
            help: """
                The maximum requests per minute, across the cluster. Default: 20 for chats and \
                `http`, 60 for calls, 120 for PagerDuty, otherwise 600.
                """,
            example: 30
        ),
        Field(
            "language",
            \.language,
            .oneOfCases,
            [.keepsEncryptedValues],
            help: "The language of the default alert text and of templates."
        ),
        Field(
            "keep",
            \.keep,
            .duration(in: .seconds(4 * 86_400) ... .seconds(400 * 86_400)),
            [.keepsEncryptedValues],
            help: "How long messages sent to this channel stay in the message log."
        ),
    ]

    private static let typeSpecificFields: [Field<Self>] = [
        Field(
            "authorities",
            \.authorities,
            .path,
            help: """
                A PEM file on every node with the certificate authorities to trust, instead of the \
                system's.
                """,
            example: "/etc/rota/ca.pem"
        )
        .known(as: "ca"),
        Field(
            "starttls",
            \.startsTLS,
            .flag,
            help: """
                Whether STARTTLS is required (true) or never used (false). By default it is \
                required with `user` or `authorities`, and otherwise used if the server offers it.
                """
        ),
        Field(
            "replicas",
            \.replicas,
            .list(of: .replicaURL, count: 8),
            help: "Additional Alertmanagers, which receive the same alerts as `url`.",
            example: ["https://alerts-2.example.com:9093"]
        ),
        Field(
            "template_code",
            \.templateCode,
            .shortText,
            [.keepsEncryptedValues],
            help: "The template that Aliyun has approved.",
            example: "SMS_100001"
        ),
        Field(
            "variables",
            \.variables,
            .stringMap.templates(Channel.parse),
            help: "The variables for the Aliyun template.",
            example: ["job": "{{title}}"]
        ),
    ]

    private static let httpFields: [Field<Self>] = [
        Field(
            "method",
            \.method,
            .oneOfCases,
            [.keepsEncryptedValues],
            help: "The request's method."
        ).known(as: "verb"),
        Field(
            "headers",
            \.headers,
            .stringMap.templates(Channel.parse).inspected(checkHeaders),
            help: "The request's headers. `Authorization` must contain `{{secret}}`.",
            example: ["Authorization": "Bearer {{secret}}"]
        ),
        Field(
            "body",
            \.body,
            .text(bytes: 8_192).templates(Channel.parse),
            help: """
                The request's body, with `{{title}}`, `{{text}}`, `{{field.NAME}}`, `{{to}}`, \
                `{{id}}`, `{{secret}}` and `{{receipt}}`.
                """,
            example: #"{"text": "{{text}}"}"#
        ),
        Field(
            "encoding",
            \.encoding,
            .oneOfCases,
            [.keepsEncryptedValues],
            help: "How values in `body` are escaped, and its `Content-Type`."
        ),
        Field(
            "success",
            \.success,
            .stringMap,
            [.keepsEncryptedValues],
            help: "The values, by path, in a JSON response that mean the message was accepted.",
            example: ["result.code": "0"]
        )
        .known(as: "success_codes"),
        Field(
            "later",
            \.later,
            .stringMap,
            [.keepsEncryptedValues],
            help:
                "The values, by path, in a JSON response that mean the message should be retried.",
            example: ["result.code": "429"]
        ),
        Field(
            "id",
            \.idPath,
            .shortText,
            [.keepsEncryptedValues],
            help: "The path of the provider's message id in a JSON response.",
            example: "messages.0.id"
        ),
        Field(
            "receipts",
            \.receipts,
            .address(schemes: webSchemes),
            [.keepsEncryptedValues],
            help: "The URL of a master to which the provider can send delivery receipts.",
            example: "https://rota.example.com"
        ),
    ]
}

extension ChannelSpec {
    /// The fields that are set but ignored, because a chat webhook has a fixed sender and room.
    package var ignoredFields: [String] {
        guard let type, [.slack, .teams, .dingtalk, .wecom, .feishu].contains(type) else {
            return []
        }
        return [
            user == nil ? nil : Self.name(of: \.user),
            sender.isEmpty ? nil : Self.name(of: \.sender),
            recipients.isEmpty ? nil : Self.name(of: \.recipients),
        ].compactMap(\.self)
    }
}

extension ChannelType {
    /// The fields that this type supports in addition to the common ones.
    fileprivate var ownFields: [PartialKeyPath<ChannelSpec>] {
        switch self {
        case .sendmail: []
        case .mail: [\.authorities, \.startsTLS]
        case .alertmanager: [\.authorities, \.replicas]
        case .aliyunSMS, .aliyunCall: [\.authorities, \.templateCode, \.variables]
        case .webhook, .twilioSMS, .twilioCall: [\.authorities, \.receipts]
        case .http:
            [
                \.authorities, \.method, \.headers, \.body, \.encoding, \.success, \.later,
                \.idPath, \.receipts,
            ]
        case .dingtalk, .wecom, .feishu, .slack, .teams, .telegram, .pagerduty: [\.authorities]
        }
    }

    fileprivate var requiredFields: [PartialKeyPath<ChannelSpec>] {
        switch self {
        case .sendmail: []
        case .mail: [\.url, \.sender]
        case .webhook, .dingtalk, .wecom, .feishu, .slack, .teams, .alertmanager, .http: [\.url]
        case .telegram, .pagerduty: [\.secret]
        case .aliyunSMS: [\.user, \.secret, \.sender, \.templateCode]
        case .aliyunCall: [\.user, \.secret, \.templateCode]
        case .twilioSMS, .twilioCall: [\.user, \.secret, \.sender]
        }
    }
}
