/// The service that a channel sends to, with its limits.
package enum ChannelType: String, CaseIterable, Sendable {
    case mail, sendmail, webhook, dingtalk, wecom, feishu, slack, teams, telegram, pagerduty,
        alertmanager, http
    case aliyunSMS = "aliyun-sms"
    case aliyunCall = "aliyun-call"
    case twilioSMS = "twilio-sms"
    case twilioCall = "twilio-call"

    /// The way a channel's messages reach people.
    package enum Medium: Sendable {
        case mail, chat, sms, call
        /// A program, which receives each message individually and deduplicates by key.
        case program
    }

    package var medium: Medium {
        switch self {
        case .mail, .sendmail: .mail
        case .dingtalk, .wecom, .feishu, .slack, .teams, .telegram, .http: .chat
        case .aliyunSMS, .twilioSMS: .sms
        case .aliyunCall, .twilioCall: .call
        case .webhook, .pagerduty, .alertmanager: .program
        }
    }

    /// Whether the URL alone is enough to post to the channel, which makes it a secret.
    package var hasSecretURL: Bool { medium == .chat || self == .webhook }

    package var needsRecipient: Bool { [.mail, .sms, .call].contains(medium) || self == .telegram }

    var standardURL: String {
        switch self {
        case .telegram: "https://api.telegram.org"
        case .pagerduty: "https://events.pagerduty.com/v2/enqueue"
        case .aliyunSMS: "https://dysmsapi.aliyuncs.com"
        case .aliyunCall: "https://dyvmsapi.aliyuncs.com"
        case .twilioSMS, .twilioCall: "https://api.twilio.com"
        default: ""
        }
    }

    /// The default rate limit, in requests per minute.
    var standardRate: Int {
        switch medium {
        case .chat: 20
        case .call: 60
        case .program where self == .pagerduty: 120
        case .mail, .sms, .program: 600
        }
    }

    /// The text limit per request in bytes, which leaves room for mentions and JSON escapes.
    var textLimit: Int {
        switch self {
        case .mail, .sendmail: 100_000
        case .dingtalk, .feishu, .slack, .teams, .webhook, .pagerduty, .alertmanager: 9_000
        case .wecom, .telegram: 3_400
        case .http: 2_000
        case .aliyunSMS, .aliyunCall, .twilioSMS, .twilioCall: 600
        }
    }

    /// The age at which an unsent message expires, since a stale alert is misleading.
    var staleAfter: Duration {
        switch medium {
        case .call: .seconds(900)
        case .sms: .seconds(3_600)
        case .chat, .program: .seconds(86_400)
        case .mail: .seconds(3 * 86_400)
        }
    }
}
