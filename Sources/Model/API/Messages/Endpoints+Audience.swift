// The endpoints that show a job's alert recipients and the uses of a channel.

package import Fields
package import Messages
internal import Vocabulary

extension Endpoints {
    package static let audience = GetEndpoint<String, AudienceQuery, AudienceView>(
        "/v1/jobs/{name}/audience",
        "Shows who is notified if a job fails"
    )
    package static let channelUse = GetEndpoint<String, Nothing, ChannelUseView>(
        "/v1/channels/{name}/use",
        "Shows the policies and jobs that use a channel, and its last message"
    )
}

extension Audience: Payload {
    package static let schemaName: String? = "AudienceItem"

    private var waitMilliseconds: Int64 {
        get { wait.milliseconds }
        set { wait = .milliseconds(newValue) }
    }

    package static let table = FieldTable<Self>([
        .always("policy", \.policy, "The policy's name.", as: "nightly"),
        .always("channel", \.channel, "The channel used for the notification.", as: "ops"),
        .always(
            "to",
            \.recipients,
            "The recipients; empty if the channel requires none.",
            as: ["ada"]
        ),
        .always(
            "after_ms",
            \.waitMilliseconds,
            "How long after an incident's first alert these recipients are notified, in "
                + "milliseconds.",
            as: 900_000
        ),
        .always(
            "failures",
            \.failuresInARow,
            "The number of consecutive failed runs that triggers the alert."
        ),
    ])
}

/// The fields by which policies would select a job that is not saved yet.
package struct AudienceQuery: PayloadStruct {
    package var isDraft = false
    package var owner = ""
    package var labels: [String] = []

    package static let table = FieldTable<Self>([
        .defaulted(
            "draft",
            \.isDraft,
            "Answer for a job with this name, `owner` and `labels`, instead of the stored one."
        ),
        .defaulted("owner", \.owner, "With `draft`: the job's owner.", as: "ada"),
        .defaulted("labels", \.labels, "With `draft`: the job's labels.", as: ["nightly"]),
    ])
}

/// The recipients who are notified if a job fails.
package struct AudienceView: PayloadStruct {
    package var items: [Audience] = []

    package static let table = FieldTable<Self>([
        .always("items", \.items, "The notifications, earliest first; empty if no one is notified.")
    ])
}

/// The policies and jobs that use a channel.
package struct ChannelUseView: PayloadStruct {
    package var policies: [String] = []
    package var jobs: [String] = []
    package var last: Encoded<MessageView>?
    package var suggestedPolicy: SpecTree<PolicySpec>?

    package static let table = FieldTable<Self>([
        .always("policies", \.policies, "The policies that use the channel.", as: ["nightly"]),
        .always("jobs", \.jobs, "The first 20 jobs that use the channel.", as: ["report"]),
        .always(
            "last",
            \.last,
            "The channel's latest message, if it is among the tenant's last 1,000."
        ),
        .always(
            "offer",
            \.suggestedPolicy,
            "A suggested alert policy that would use this channel; null if a policy already "
                + "exists or none is suitable."
        ),
    ])
}
