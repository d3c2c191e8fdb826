// Selects the request for each channel type, and builds the requests for chat services.

internal import Sealing
package import Vocabulary

extension Channel {
    /// Builds the request for `message`, signed with the time `now`.
    ///
    /// `sheet` is the document's table as a spreadsheet, if it is to be attached.
    package func request(
        _ message: Message,
        at now: Instant,
        sheet: [UInt8]? = nil
    ) -> ChannelRequest {
        let document = message.document
        return switch type {
        case .mail, .sendmail:
            ChannelRequest(
                method: "MAIL",
                url: url,
                body: MailText(message: message, sender: sender, now: now, sheet: sheet)
                    .bytes
            )
        case .webhook: webhook(message, now)
        case .dingtalk: dingTalk(document, now)
        case .wecom:
            .json(
                url,
                [
                    "msgtype": "markdown",
                    "markdown": ["content": .string(text(document, .markdown) { "<@\($0)>" })],
                ]
            )
        case .feishu: feishu(document, now)
        case .slack:
            .json(
                url,
                [
                    "text": .string(text(document, .slack) { "<@\($0)>" }), "mrkdwn": false,
                    "unfurl_links": false,
                ]
            )
        case .teams: teams(document)
        case .telegram: telegram(document, to: message.address.recipient)
        case .pagerduty: pagerDuty(message, action: PagerDutyAction(message.alert))
        case .alertmanager: alertmanager(message, now)
        case .http: generic(message)
        case .aliyunSMS, .aliyunCall:
            aliyun(message, now, nonce: "\(message.id)-\(now.unixMilliseconds)")
        case .twilioSMS, .twilioCall: twilio(message)
        }
    }

    /// Renders `document` within the channel's size limit, followed by its mentions.
    func text(
        _ document: MessageDocument,
        _ markup: Markup = .plain,
        mention: (String) -> String = { "@" + $0 }
    ) -> String {
        let people = document.mentions.map(mention).joined(separator: " ")
        return markup.text(of: document, limit: type.textLimit)
            + (people.isEmpty ? "" : "\n" + people)
    }

    func telegram(_ document: MessageDocument, to chat: String) -> ChannelRequest {
        .json(
            url.ending(in: "/bot\(secret)/sendMessage"),
            [
                "chat_id": .string(chat), "parse_mode": "HTML",
                "text": .string(text(document, .telegram)),
            ]
        )
    }

    private func dingTalk(_ document: MessageDocument, _ now: Instant) -> ChannelRequest {
        let time = now.unixMilliseconds
        let signature = Base64.text(
            Hashing.hmacSHA256("\(time)\n\(secret)".utf8Bytes, key: secret.utf8Bytes)
        )
        let query = "\(url.contains("?") ? "&" : "?")timestamp=\(time)&sign=\(signature.inURL)"
        let lines = text(document, .markdown).split(separator: "\n").joined(separator: "\n\n")
        return .json(
            secret.isEmpty ? url : url + query,
            [
                "msgtype": "markdown",
                "markdown": [
                    "title": .string(document.headline.withoutMarkup), "text": .string(lines),
                ], "at": ["atMobiles": .of(document.mentions), "isAtAll": false],
            ]
        )
    }

    private func feishu(_ document: MessageDocument, _ now: Instant) -> ChannelRequest {
        let body: Value = [
            "msg_type": "text",
            "content": ["text": .string(text(document, .feishu) { "<at user_id=\"\($0)\"></at>" })],
        ]
        let signature = Base64.text(
            Hashing.hmacSHA256([], key: "\(now.unixSeconds)\n\(secret)".utf8Bytes)
        )
        return .json(
            url,
            secret.isEmpty
                ? body
                : body.with([
                    "timestamp": .string("\(now.unixSeconds)"), "sign": .string(signature),
                ])
        )
    }

    /// Builds a Teams card from `TextRun` elements, which unlike `TextBlock` ignore Markdown.
    private func teams(_ document: MessageDocument) -> ChannelRequest {
        var rest = document
        (rest.title, rest.links) = ("", [])
        let blocks = [(document.title.truncated(to: 500), "bolder"), (text(rest), "default")].filter
        {
            !$0.0.isEmpty
        }.map { text, weight -> Value in
            [
                "type": "RichTextBlock",
                "inlines": [["type": "TextRun", "text": .string(text), "weight": .string(weight)]],
            ]
        }
        let actions = document.webLinks.map { link -> Value in
            ["type": "Action.OpenUrl", "title": .string(link.name), "url": .string(link.value)]
        }
        let card: Value = [
            "type": "AdaptiveCard", "version": "1.2", "body": .array(blocks),
            "actions": .array(actions),
        ]
        return .json(
            url,
            [
                "type": "message",
                "attachments": [
                    [
                        "contentType": "application/vnd.microsoft.card.adaptive",
                        "contentUrl": .null, "content": card,
                    ]
                ],
            ]
        )
    }
}

extension String {
    /// Returns this URL with `path` appended, unless it already ends with it.
    func ending(in path: String) -> String {
        hasSuffix(path) ? self : (hasSuffix("/") ? String(dropLast()) : self) + path
    }
}
