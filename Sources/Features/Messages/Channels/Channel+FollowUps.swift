// Delivery attempts that need more than one request.

internal import Vocabulary

/// A second request that a response makes necessary within the same attempt.
package enum FollowUp: Sendable {
    /// Sends again to a Telegram group's new id, after it became a supergroup.
    case resend(ChannelRequest, toChat: String)
    /// Resolves the PagerDuty alert that a test message opened.
    case resolveTest(ChannelRequest)

    /// Combines the outcomes of both requests into the outcome of the attempt.
    package func outcome(first: Attempt, second: Attempt) -> Attempt {
        switch self {
        case .resend(_, let chat):
            second.prefixing("the Telegram chat has moved; change its id to \(chat)")
        case .resolveTest where second.outcome == .sent: first.prefixing("triggered and resolved")
        case .resolveTest:
            first.prefixing(
                """
                the test alert could not be resolved (\(second.response.truncated(to: 200))); \
                resolve it manually
                """
            )
        }
    }
}

extension Channel {
    /// The follow-up request, if any, that `response` requires for `message`.
    package func followUp(to response: ChannelResponse, for message: Message) -> FollowUp? {
        if type == .telegram, let chat = response.json["parameters"]?["migrate_to_chat_id"]?.integer
        {
            return .resend(telegram(message.document, to: "\(chat)"), toChat: "\(chat)")
        }
        guard type == .pagerduty, message.isTest, outcome(response).outcome == .sent else {
            return nil
        }
        return .resolveTest(pagerDuty(message, action: .resolve))
    }
}

extension Attempt {
    /// Combines the attempts at several replicas by taking the most successful one.
    ///
    /// - Returns: `nil` if `attempts` is empty.
    package init?(ofReplicas attempts: [Attempt]) {
        let ranks: [Outcome] = [.sent, .unknown, .later, .refused]
        let best = ranks.lazy.compactMap { rank in attempts.first { $0.outcome == rank } }.first
        guard let best else { return nil }
        let acceptedCount = attempts.count { $0.outcome == .sent }
        let count = "\(acceptedCount) of \(attempts.count) replicas accepted it"
        self = attempts.count == 1 ? best : best.prefixing(count)
        isHostFailure = acceptedCount == 0 && attempts.contains(where: \.isHostFailure)
    }
}
