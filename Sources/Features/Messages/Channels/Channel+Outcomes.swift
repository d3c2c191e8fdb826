// Interprets providers' responses, many of which report errors with status 200.

internal import Vocabulary

extension Channel {
    /// An outcome, and the number of seconds to pause the whole channel, if any.
    private typealias Interpretation = (outcome: Attempt.Outcome, pauseSeconds: Int?)

    /// Interprets `response` as the result of a delivery attempt.
    package func outcome(_ response: ChannelResponse) -> Attempt {
        let body = response.json
        let interpretation = interpretation(response, body)
        var attempt = Attempt(
            interpretation.outcome,
            "\(response.status) \(Self.gist(of: masking(response.body)))"
        )
        if interpretation.outcome == .later {
            let asked =
                response.retryAfterSeconds
                ?? body.text(at: "parameters.retry_after").flatMap { Int($0) }
            attempt.pause = (asked ?? interpretation.pauseSeconds).map {
                min(.seconds(max(1, $0)), ChannelQueue.longestWait)
            }
        }
        // Standard Webhooks 1.0.0, "Delivery success and failure".
        attempt.isFinal = type == .webhook && response.status == 410
        let usualPaths = ["sid", "BizId", "CallId", "result.message_id", "dedup_key"]
        let id = (spec.idPath.map { [$0] } ?? usualPaths).lazy.compactMap(body.text(at:)).first
        attempt.providerID = masking(id ?? "").truncated(to: 100)
        return attempt
    }

    /// Reduces an HTML body to its title, since the response becomes the title of an alert.
    private static func gist(of body: String) -> String {
        let start = body.drop(while: \.isWhitespace).prefix(20).lowercased()
        guard start.hasPrefix("<!doctype html") || start.hasPrefix("<html") else { return body }
        let title = body.prefix(4_096).firstMatch(of: /(?i)<title>([^<]+)</)
        return title.map { String($0.1) } ?? "(a web page)"
    }

    private func interpretation(_ response: ChannelResponse, _ body: Value) -> Interpretation {
        let status = response.status
        // EX_TEMPFAIL of sysexits(3), and RFC 5321, 4.2.1.
        if type == .sendmail {
            return (status == 0 ? .sent : status == 75 ? .later : .refused, nil)
        }
        if type == .mail { return (status < 300 ? .sent : status < 500 ? .later : .refused, nil) }
        if status == 429 || body.text("Code").hasPrefix("Throttling") { return (.later, 60) }
        if let interpretation = busyInterpretation(body) { return interpretation }
        if status == 408 || status >= 500 || body.matches(spec.later) == true {
            return (.later, nil)
        }
        guard (200...299).contains(status) else { return (.refused, nil) }
        return (outcome(ofAccepted: response, body), nil)
    }

    /// Asks for a retry if `body` reports a temporary failure, whatever the HTTP status.
    private func busyInterpretation(_ body: Value) -> Interpretation? {
        if [.aliyunSMS, .aliyunCall].contains(type), body["Code"] == "isp.SYSTEM_ERROR" {
            return (.later, nil)
        }
        // With these codes, a chat service says that it is busy or that its rate is exceeded.
        switch robotCode(in: body) {
        case -1, 45_033: return (.later, nil)
        case 130_101: return (.later, 600)
        case 410_100, 660_026, 45_009, 11_232: return (.later, 60)
        // With any other message, this code means that Feishu cannot parse the body.
        case 9_499 where body.text("msg").lowercased().contains("too many request"):
            return (.later, 60)
        default: return nil
        }
    }

    /// The result code in a DingTalk, WeCom or Feishu response; 0 means success.
    private func robotCode(in body: Value) -> Int? {
        if type == .feishu { return body.count("code") }
        return [.dingtalk, .wecom].contains(type) ? body.count("errcode") : nil
    }

    /// Interprets a 2xx response, which proves nothing unless it is in the provider's format.
    private func outcome(ofAccepted response: ChannelResponse, _ body: Value) -> Attempt.Outcome {
        switch type {
        case .dingtalk, .wecom, .feishu:
            return robotCode(in: body).map { $0 == 0 ? .sent : .refused } ?? .unknown
        case .telegram: return body["ok"].map { $0 == true ? .sent : .refused } ?? .unknown
        case .aliyunSMS, .aliyunCall:
            return body["Code"].map { $0 == "OK" ? .sent : .refused } ?? .unknown
        case .twilioSMS, .twilioCall: return body["sid"] == nil ? .unknown : .sent
        // Other servers implement these APIs too, and each reports success differently.
        case .slack, .pagerduty, .alertmanager:
            if response.isHTML { return .unknown }
            return body["ok"] == false ? .refused : .sent
        case .mail, .sendmail, .webhook, .teams, .http:
            return body.matches(spec.success) == false ? .refused : .sent
        }
    }
}

extension Value {
    /// Whether the value has the `wanted` string at each path; `nil` if `wanted` is `nil`.
    fileprivate func matches(_ wanted: [String: String]?) -> Bool? {
        wanted?.allSatisfy { text(at: $0) == $1 }
    }
}
