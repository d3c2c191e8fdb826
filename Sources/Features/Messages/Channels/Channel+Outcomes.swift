// What a provider's answer means; many say 200 and refuse.

internal import Documents
internal import Vocabulary

extension Channel {
    /// What has become of the request that was answered with `answer`.
    package func outcome(_ answer: ChannelAnswer) -> Attempt {
        let body = (try? JSON.parse(answer.body.utf8Bytes)) ?? .null
        let (verdict, seconds) = verdict(answer.status, body)
        var attempt = Attempt(verdict, covered("\(answer.status) \(answer.body)"))
        let asked = (answer.retryAfter ?? body.text(at: "parameters.retry_after")).flatMap {
            Int($0)
        }
        if verdict == .later {
            attempt.pause = (asked ?? seconds).map {
                min(.seconds(max(1, $0)), ChannelQueue.longestWait)
            }
        }
        let paths =
            spec.idPath.map { [$0] } ?? [
                "sid", "BizId", "CallId", "result.message_id", "dedup_key",
            ]
        attempt.providerID = covered(paths.lazy.compactMap(body.text(at:)).first ?? "").cut(to: 100)
        return attempt
    }

    /// With the seconds for which the whole channel is to rest, if any.
    private func verdict(_ status: Int, _ body: Value) -> (Attempt.Outcome, Int?) {
        // EX_TEMPFAIL of sysexits(3), and RFC 5321, 4.2.1.
        if type == .sendmail {
            return (status == 0 ? .sent : status == 75 ? .later : .refused, nil)
        }
        if type == .mail { return (status < 300 ? .sent : status < 500 ? .later : .refused, nil) }
        if status == 429 || body.text("Code").hasPrefix("Throttling") { return (.later, 60) }
        if status == 408 || status >= 500 || body.fits(spec.later) == true { return (.later, nil) }
        guard (200...299).contains(status) else { return (.refused, nil) }
        switch type {
        case .dingtalk, .wecom, .feishu:
            switch body.count(type == .feishu ? "code" : "errcode") {
            case nil: return (.unknown, nil)
            case 0: return (.sent, nil)
            case -1: return (.later, nil)
            case 130_101: return (.later, 600)
            case 410_100, 45_009, 11_232: return (.later, 60)
            case _: return (.refused, nil)
            }
        case .telegram: return (body["ok"].map { $0 == true ? .sent : .refused } ?? .unknown, nil)
        case .slack: return (body["ok"] == false ? .refused : .sent, nil)
        case .aliyunSMS, .aliyunCall:
            return (body["Code"].map { $0 == "OK" ? .sent : .refused } ?? .unknown, nil)
        case _: return (body.fits(spec.success) == false ? .refused : .sent, nil)
        }
    }
}

extension Value {
    /// Whether it has the `wanted` text at each path; `nil` if nothing is wanted.
    fileprivate func fits(_ wanted: [String: String]?) -> Bool? {
        wanted?.allSatisfy { text(at: $0) == $1 }
    }
}
