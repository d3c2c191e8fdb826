// The endpoints that show a job's alert recipients and the uses of a channel.

package import Fields
package import Messages
internal import Vocabulary

extension Endpoints {
    package static let audience = Endpoint<String, Nothing, Nothing, AudienceView>(
        .get,
        "/v1/jobs/{name}/audience",
        "Says who is told if a job fails"
    )
    package static let channelUse = Endpoint<String, Nothing, Nothing, ChannelUseView>(
        .get,
        "/v1/channels/{name}/use",
        "Shows what names a channel, and its last message"
    )
}

/// The recipients who are notified if a job fails.
package struct AudienceView: Payload {
    /// One escalation level of one policy.
    package struct Item: Payload {
        package var policy = ""
        package var channel = ""
        package var recipients: [String] = []
        package var waitMilliseconds: Int64 = 0
        package var failures = 1

        package init() {}

        package static let table = FieldTable<Self>([
            .always("policy", \.policy, "Its name.", as: "nightly"),
            .always("channel", \.channel, "By which way.", as: "ops"),
            .always(
                "to",
                \.recipients,
                "Who there; none where the channel needs none.",
                as: ["ada"]
            ),
            .always(
                "after_ms",
                \.waitMilliseconds,
                "How long after the first alert; 0: at once.",
                as: 900_000
            ),
            .always("failures", \.failures, "How many runs in a row must have failed."),
        ])
    }

    package var items: [Item] = []

    package init() {}

    package static let table = FieldTable<Self>([
        .always("items", \.items, "The soonest first; none if nobody is told.")
    ])
}

/// The policies and jobs that use a channel.
package struct ChannelUseView: Payload {
    package var policies: [String] = []
    package var jobs: [String] = []
    package var last: Encoded<MessageView>?
    package var suggestedPolicy: SpecTree<PolicySpec>?

    package init() {}

    package static let table = FieldTable<Self>([
        .always("policies", \.policies, "The policies that name it.", as: ["nightly"]),
        .always("jobs", \.jobs, "The first 20 jobs that name it.", as: ["report"]),
        .always("last", \.last, "Its newest message among the tenant's last thousand."),
        .always(
            "offer",
            \.suggestedPolicy,
            "A first policy for it; null if there is one, or none fits."
        ),
    ])
}
