import Documents
import Fields
import Testing
import Vocabulary
@testable import Messages

let start = Instant(unixSeconds: 1_700_000_000)

func channel(_ type: ChannelType, _ spec: Value = [:]) -> Channel {
    Channel(type: type, spec: ChannelSpec(lenient: spec.with(["type": .string(type.rawValue)])))
}

func message(_ text: String = "hello", to recipient: String = "") -> Message {
    Message(
        key: [text],
        tenant: "acme",
        to: .init(channel: "ops", recipient: recipient),
        MessageDocument(text: text),
        at: start
    )
}

@Suite struct Channels {
    @Test func `sign as DingTalk requires`() {
        let robot = channel(
            .dingtalk,
            ["url": "https://chat/?t=1", "secret": "SEC0123456789abcdef"]
        )
        let signature = "TSZbRFUuvaSQaRKUpF970OPCb2%2FLcQAP3wOvwZIzBZk%3D"
        #expect(
            robot.request(message(), at: start).url
                == "https://chat/?t=1&timestamp=1700000000000&sign=" + signature
        )
    }

    @Test func `sign as Feishu requires`() throws {
        let body = try JSON.parse(
            channel(.feishu, ["secret": "rota-demo-secret"]).request(message(), at: start).body
        )
        #expect(body["sign"] == "2aOzVa13SaCsmRI7iRAEPYIAjFPn5B8Y9/RRRhR8aq4=")
        #expect(body["timestamp"] == "1700000000")
    }

    @Test func `sign as Standard Webhooks require`() {
        let hook = channel(.webhook, ["secret": "whsec_cm90YS1kZW1vLXNlY3JldC0yNC1ieXRl"])
        let body = #"{"type":"run.failed","data":{"job":"backup"}}"#.utf8Bytes
        #expect(
            hook.webhookSignature(id: "msg_1", at: start, body: body)
                == "v1,A1GZjRdaW7RqvRa2pYnpOw8u8Udti7bzeFIoK9LZM3I="
        )
    }

    @Test func `sign as Aliyun requires`() {
        let sms = channel(
            .aliyunSMS,
            [
                "secret": "testsecret", "from": "Rota", "template_code": "SMS_1",
                "variables": ["job": "{{text}}"],
            ]
        )
        let request = sms.aliyun(message("backup", to: "13800138000"), start, nonce: "n1")
        #expect(
            request.headers.last?.value.suffix(64)
                == "e7171c50ff599777e20f8b8de177d0327813fa3dcf832d61a148f912f9347387"
        )
    }

    /// Each line has a type of channel, the expected outcome, and the response's status and body.
    ///
    /// `-` is a body that does not matter. The status of `sendmail` is its exit code, of which 75
    /// is `EX_TEMPFAIL`. `later` is for codes that mean busy or rate-limited, and `unknown` for a
    /// successful status with a body that is not in the provider's format. Feishu's 9499 means
    /// busy only with the message "too many request". A `webhook` accepts any body, and the codes
    /// of `http` come from the channel's settings in the test.
    @Test(
        arguments: """
            mail sent 250 queued
            mail later 451 greylisted
            mail refused 550 unknown
            sendmail sent 0 -
            sendmail later 75 -
            sendmail refused 67 -
            dingtalk sent 200 {"errcode":0,"errmsg":"ok"}
            dingtalk later 200 {"errcode":130101}
            dingtalk refused 200 {"errcode":310000,"errmsg":"keywords not in content"}
            dingtalk unknown 200 <html>
            dingtalk later 200 {"errcode":660026}
            wecom later 200 {"errcode":45033}
            feishu later 400 {"code":9499,"msg":"too many request"}
            feishu later 200 {"code":9499,"msg":"too many request"}
            feishu refused 400 {"code":9499,"msg":"Bad Request"}
            feishu later 400 {"code":11232}
            feishu refused 400 {"code":0}
            aliyun-sms later 200 {"Code":"isp.SYSTEM_ERROR"}
            slack unknown 200 <!DOCTYPE html>
            slack sent 200 {"success":true}
            slack refused 200 {"ok":false}
            pagerduty unknown 200 <html>
            alertmanager unknown 200 <html>
            twilio-call unknown 200 <html>
            webhook sent 200 <html>
            wecom sent 200 {"errcode":0}
            wecom later 200 {"errcode":45009}
            wecom later 200 {"errcode":-1}
            wecom refused 200 {"errcode":93000}
            feishu sent 200 {"code":0,"msg":"success"}
            feishu later 200 {"code":11232}
            feishu refused 200 {"code":19021}
            slack sent 200 ok
            slack refused 410 channel_is_archived
            teams sent 202 -
            telegram sent 200 {"ok":true,"result":{"message_id":1}}
            telegram refused 403 {"ok":false}
            pagerduty sent 202 {"status":"success"}
            alertmanager sent 200 -
            webhook sent 204 -
            aliyun-sms sent 200 {"Code":"OK","BizId":"1"}
            aliyun-sms later 400 {"Code":"Throttling.User"}
            aliyun-call refused 200 {"Code":"isv.BUSINESS_LIMIT_CONTROL"}
            twilio-sms sent 201 {"sid":"SM1"}
            twilio-call refused 400 {"code":21211}
            http sent 200 {"messages":[{"status":"0"}]}
            http later 200 {"messages":[{"status":"1"}]}
            http refused 200 {"messages":[{"status":"4"}]}
            """.split(separator: "\n")
    )
    func `parse the responses of providers`(_ line: Substring) throws {
        let words = line.split(separator: " ", maxSplits: 3).map(String.init)
        let type = try #require(ChannelType(rawValue: words[0]))
        let spec: Value =
            type == .http
            ? ["success": ["messages.0.status": "0"], "later": ["messages.0.status": "1"]] : [:]
        #expect(
            channel(type, spec).outcome(.init(status: Int(words[2]) ?? -1, body: words[3])).outcome
                .rawValue == words[1]
        )
    }

    @Test(arguments: ChannelType.allCases.filter { $0.medium != .mail })
    func `decide by the status, and show no secret`(_ type: ChannelType) {
        let way = channel(type, ["url": "https://host/hook?key=hunter2a", "secret": "hunter2b"])
        let tries = [302, 400, 408, 429, 503].map {
            way.outcome(.init(status: $0, body: "hunter2a hunter2b", retryAfter: "7"))
        }
        #expect(tries.map(\.outcome) == [.refused, .refused, .later, .later, .later])
        #expect(tries[3].pause == .seconds(7))
        #expect(
            // Both secrets are masked in the recorded response, and in the request as it is shown.
            !(tries[0].response + way.masked.request(message(), at: start).text).contains("hunter")
        )
    }

    @Test(arguments: ["https://u:p@hunter/2@host/x", "https://u:123/hunter@host/x"])
    func `show no host that might be a piece of a password`(_ url: String) {
        #expect(channel(.webhook, ["url": .string(url)]).masked.url == "https://***/***")
    }

    @Test(arguments: [Markup.plain, .markdown, .slack, .telegram])
    func `truncate the output first, and never the link`(_ markup: Markup) {
        var document = MessageDocument(title: "FAILED backup", text: "disk full")
        // `code` is the run's output, of which the end is kept. The unsafe link is dropped.
        (document.code, document.links) = (
            String(repeating: "失<👩‍🔧", count: 900) + "end",
            [.init("Run", "https://rota/r"), .init("No", "javascript:1")]
        )
        let text = markup.text(of: document, limit: 300)
        #expect(text.utf8.count <= 300 && !text.contains("javascript"))
        #expect(
            ["FAILED backup", "disk full", "end", "https://rota/r"].allSatisfy { text.contains($0) }
        )
    }

    @Test(arguments: ["a@b\r\nRCPT TO:<c@d>", "-oQ/tmp", "|/bin/sh", "/etc/passwd", "a@b, c@d", ""])
    func `take only one address for a mail`(_ recipient: String) {
        #expect(Channel.sendmail.validationError(ofRecipient: recipient) != nil)
    }
}
