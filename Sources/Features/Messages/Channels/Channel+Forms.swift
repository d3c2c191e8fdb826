// Requests built from a channel's own settings: SMS, calls and generic HTTP services.

internal import Sealing
package import Vocabulary

extension Channel {
    /// The byte limits for a rendered `body`, and for a rendered `url`, header or variable.
    package static let bodyBytes = TaskTemplate.byteLimit
    package static let fieldBytes = 64 << 10

    /// Parses a channel's `url`, `body`, header or variable as a template.
    package static func parse(_ text: String) throws(ValidationError) -> TaskTemplate {
        try TaskTemplate(
            text,
            allowing: ["title", "text", "to", "id", "secret", "receipt", "field."]
        )
    }

    /// Renders the template `source` for `message`, truncating its text to fit `limit` bytes.
    private func fill(
        _ source: String,
        _ message: Message,
        limit: Int = Channel.fieldBytes,
        escape: (String) -> String
    ) -> String {
        var values = [
            "title": message.document.headline, "text": text(message.document),
            "to": message.address.recipient, "id": message.id, "secret": secret,
            "receipt": message.receiptURL, "job": message.job, "run": message.run,
            "tenant": message.tenant,
        ]
        for field in message.document.fields { values["field." + field.name] = field.value }
        guard let template = ifValid({ try Self.parse(source) }) else { return source }
        values = values.completed(template.names)
        if let whole = ifValid({ try template.filled(with: values, limit: limit, escape: escape) })
        {
            return whole
        }
        // Placeholders share the remaining room equally; escaping turns a byte into six at most.
        let share = (limit - source.utf8.count) / 6 / max(1, template.names.count)
        for (name, value) in values
        where ["title", "text"].contains(name) || name.hasPrefix("field.") {
            values[name] = value.truncated(to: share)
        }
        return ifValid { try template.filled(with: values, limit: limit, escape: escape) } ?? source
    }

    /// Builds the request of an `http` channel from its URL, header and body templates.
    func generic(_ message: Message) -> ChannelRequest {
        if let error = errorInHost {
            return ChannelRequest(url: "", refusal: "\(error.field): \(error.detail)")
        }
        let request = filledRequest(message)
        do throws(ValidationError) {
            // Refuses `.` and `..` in the path, but allows empty segments from missing fields.
            try ifValid { try Self.parse(url) }?.checkSegments(of: request.url) { _ in true }
            return request
        } catch {
            return ChannelRequest(url: "", refusal: error.detail)
        }
    }

    private func filledRequest(_ message: Message) -> ChannelRequest {
        let body = fill(spec.body, message, limit: Self.bodyBytes, escape: spec.encoding.escaped)
        var headers = spec.headers.byName.map {
            (name: $0, value: fill($1, message, escape: \.oneLine))
        }
        if !headers.contains(where: { $0.name.lowercased() == "content-type" }) {
            headers.append(("Content-Type", spec.encoding.mediaType))
        }
        let request = ChannelRequest(
            method: spec.method.rawValue,
            url: fill(url, message, escape: \.inURL),
            headers: headers,
            body: body.utf8Bytes
        )
        return spec.user == nil ? request : request.authorized(by: self)
    }

    func twilio(_ message: Message) -> ChannelRequest {
        var fields = [
            "To": message.address.recipient, "From": spec.sender,
            "StatusCallback": message.receiptURL,
        ]
        if type == .twilioCall {
            let voice = language == .chinese ? " language=\"zh-CN\"" : ""
            fields["Twiml"] =
                "<Response><Say loop=\"2\"\(voice)>\(speech(of: message).inXML)</Say></Response>"
        } else {
            fields["Body"] = text(message.document)
        }
        let resource = type == .twilioCall ? "Calls" : "Messages"
        let path = "/2010-04-01/Accounts/\((spec.user ?? "").inURL)/\(resource).json"
        return ChannelRequest(
            url: url.ending(in: path),
            headers: [("Content-Type", "application/x-www-form-urlencoded")],
            body: ChannelRequest.query(fields).utf8Bytes
        ).authorized(by: self)
    }

    /// The spoken text of a call, which spells out an open incident's id for acknowledging it.
    private func speech(of message: Message) -> String {
        let line = text(MessageDocument(title: message.document.title, text: message.document.text))
        guard let alert = message.alert, !alert.isRecovery, !alert.isOfRun else { return line }
        let letters = alert.incident.uppercased().map(String.init).joined(separator: ", ")
        return language == .chinese ? "\(line)。事件编号：\(letters)。" : "\(line). Incident \(letters)."
    }

    /// Builds an Aliyun request, which carries only the variables of a pre-approved template.
    ///
    /// - SeeAlso: Alibaba Cloud, "Request syntax and signature method V3".
    func aliyun(_ message: Message, _ now: Instant, nonce: String) -> ChannelRequest {
        let variables = spec.variables.byName.map {
            "\"\($0.inJSON)\":\"\(fill($1, message) { $0 }.inJSON)\""
        }
        let names =
            type == .aliyunCall
            ? ["CalledNumber", "CalledShowNumber", "TtsCode", "TtsParam"]
            : ["PhoneNumbers", "SignName", "TemplateCode", "TemplateParam"]
        let values = [
            message.address.recipient, spec.sender, spec.templateCode,
            "{\(variables.joined(separator: ","))}",
        ]
        let query = ChannelRequest.query(Dictionary(uniqueKeysWithValues: zip(names, values)))
        let (origin, emptyBody) = (Self.origin(of: url), Hashing.sha256([]).hexadecimal)
        let path = url.count > origin.count ? String(url.dropFirst(origin.count)) : "/"
        let headers: [(name: String, value: String)] = [
            ("host", String(origin.split(separator: "/").last ?? "")),
            ("x-acs-action", type == .aliyunCall ? "SingleCallByTts" : "SendSms"),
            ("x-acs-content-sha256", emptyBody),
            ("x-acs-date", Instant(unixSeconds: now.unixSeconds).description),
            ("x-acs-signature-nonce", nonce), ("x-acs-version", "2017-05-25"),
        ]
        let signed = headers.map(\.name).joined(separator: ";")
        let canonical = [
            "POST", path, query, headers.map { "\($0):\($1)\n" }.joined(), signed, emptyBody,
        ].joined(separator: "\n")
        let signature = Hashing.hmacSHA256(
            "ACS3-HMAC-SHA256\n\(Hashing.sha256(canonical.utf8Bytes).hexadecimal)".utf8Bytes,
            key: secret.utf8Bytes
        )
        let authorization =
            "ACS3-HMAC-SHA256 Credential=\(spec.user ?? ""),SignedHeaders=\(signed),"
            + "Signature=\(signature.hexadecimal)"
        let allHeaders = headers + [("Authorization", authorization)]
        return ChannelRequest(url: "\(origin)\(path)?\(query)", headers: allHeaders)
    }
}

extension ChannelSpec.Encoding {
    fileprivate var mediaType: String {
        switch self {
        case .form: "application/x-www-form-urlencoded"
        case .json: "application/json"
        case .text: "text/plain; charset=utf-8"
        case .xml: "application/xml"
        }
    }

    fileprivate func escaped(_ value: String) -> String {
        switch self {
        case .form: value.inURL
        case .json: value.inJSON
        case .text: value
        case .xml: value.inXML
        }
    }
}

extension [String: String] {
    var byName: [Element] { sorted { $0.key < $1.key } }

    /// Returns a copy with an empty string for each of `names` that is missing.
    func completed(_ names: [String]) -> Self { merging(names.map { ($0, "") }) { own, _ in own } }
}
