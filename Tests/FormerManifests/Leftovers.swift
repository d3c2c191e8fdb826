// What the former readers have used of other modules, which no longer have it.

internal import Messages
internal import Vocabulary

extension ChannelType {
    var needs: [String] {
        switch self {
        case .sendmail: []
        case .mail: ["url", "from"]
        case .webhook, .dingtalk, .wecom, .feishu, .slack, .teams, .alertmanager, .http: ["url"]
        case .telegram, .pagerduty: ["secret"]
        case .aliyunSMS: ["user", "secret", "from", "template_code"]
        case .aliyunCall: ["user", "secret", "template_code"]
        case .twilioSMS, .twilioCall: ["user", "secret", "from"]
        }
    }
}

extension Channel {
    static let encodings = ["json": "", "form": "", "xml": "", "text": ""]
}

extension Policy {
    static func minutes(_ text: String) -> (Int, Int)? {
        let ends = text.split(separator: "-").map {
            Instant(rfc3339: "1970-01-01T\($0):00Z").map { Int($0.unixSeconds) / 60 }
        }
        guard ends.count == 2, let from = ends[0], let until = ends[1], from != until else {
            return nil
        }
        return (from, until)
    }
}

extension MessageTemplate {
    static func names(in spec: Value) -> [String] {
        spec.with(["languages": .null]).allTexts.sorted().flatMap { (try? parse($0))?.names ?? [] }
    }
}
