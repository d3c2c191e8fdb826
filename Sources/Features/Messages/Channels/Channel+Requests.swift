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
        switch type {
        case .mail, .sendmail:
            let mail = MailText(message: message, sender: sender, now: now, sheet: sheet)
            return ChannelRequest(method: "MAIL", url: url, body: mail.bytes)
        case .webhook: return webhook(message, now)
        case .dingtalk: return dingTalk(document, now)
        case .wecom:
            let content = text(document, .markdown) { "<@\($0)>" }
            return .json(url, ["msgtype": "markdown", "markdown": ["content": .string(content)]])
        case .feishu: return feishu(document, now)
        case .slack:
            let content = text(document, .slack) { "<@\($0)>" }
            return .json(url, ["text": .string(content), "mrkdwn": false, "unfurl_links": false])
        case .teams: return teams(document)
        case .telegram: return telegram(document, to: message.address.recipient)
        case .pagerduty: return pagerDuty(message, action: PagerDutyAction(message.alert))
        case .alertmanager: return alertmanager(message, now)
        case .http: return generic(message)
        case .aliyunSMS, .aliyunCall:
            return aliyun(message, now, nonce: "\(message.id)-\(now.unixMilliseconds)")
        case .twilioSMS, .twilioCall: return twilio(message)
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
        let html = text(document, .telegram)
        let body: Value = ["chat_id": .string(chat), "parse_mode": "HTML", "text": .string(html)]
        return .json(url.ending(in: "/bot\(secret)/sendMessage"), body)
    }

    private func dingTalk(_ document: MessageDocument, _ now: Instant) -> ChannelRequest {
        let time = now.unixMilliseconds
        let signature = Base64.text(
            Hashing.hmacSHA256("\(time)\n\(secret)".utf8Bytes, key: secret.utf8Bytes)
        )
        let query = "\(url.contains("?") ? "&" : "?")timestamp=\(time)&sign=\(signature.inURL)"
        let lines = text(document, .markdown).split(separator: "\n").joined(separator: "\n\n")
        let body: Value = [
            "msgtype": "markdown",
            "markdown": [
                "title": .string(document.headline.withoutMarkup), "text": .string(lines),
            ],
            "at": ["atMobiles": .of(document.mentions), "isAtAll": false],
        ]
        return .json(secret.isEmpty ? url : url + query, body)
    }

    private func feishu(_ document: MessageDocument, _ now: Instant) -> ChannelRequest {
        let body: Value = [
            "msg_type": "text",
            "content": ["text": .string(text(document, .feishu) { "<at user_id=\"\($0)\"></at>" })],
        ]
        guard !secret.isEmpty else { return .json(url, body) }
        let time = "\(now.unixSeconds)"
        // Feishu signs an empty message, with the time and the secret as the key.
        let signature = Base64.text(Hashing.hmacSHA256([], key: "\(time)\n\(secret)".utf8Bytes))
        return .json(url, body.with(["timestamp": .string(time), "sign": .string(signature)]))
    }

    /// Builds a Teams card from `TextRun` elements, which unlike `TextBlock` ignore Markdown.
    private func teams(_ document: MessageDocument) -> ChannelRequest {
        var rest = document
        (rest.title, rest.links) = ("", [])
        let texts = [(document.title.truncated(to: 500), "bolder"), (text(rest), "default")]
        let blocks = texts.filter { !$0.0.isEmpty }.map { text, weight -> Value in
            let run: Value = ["type": "TextRun", "text": .string(text), "weight": .string(weight)]
            return ["type": "RichTextBlock", "inlines": [run]]
        }
        let actions = document.webLinks.map { link -> Value in
            ["type": "Action.OpenUrl", "title": .string(link.name), "url": .string(link.value)]
        }
        let card: Value = [
            "type": "AdaptiveCard", "version": "1.2", "body": .array(blocks),
            "actions": .array(actions),
        ]
        let mediaType: Value = "application/vnd.microsoft.card.adaptive"
        let attachment: Value = ["contentType": mediaType, "contentUrl": .null, "content": card]
        return .json(url, ["type": "message", "attachments": [attachment]])
    }
}

extension String {
    /// Returns this URL with `path` appended, unless it already ends with it.
    func ending(in path: String) -> String {
        hasSuffix(path) ? self : (hasSuffix("/") ? String(dropLast()) : self) + path
    }
}
