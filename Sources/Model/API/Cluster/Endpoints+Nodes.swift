// The members of a cluster: listing them, draining a node, removing one.

package import Fields
package import Gossip
package import Vocabulary

extension Endpoints {
    package static let nodes = GetEndpoint<Nothing, PageQuery, Listing<MemberView, Nothing>>(
        "/v1/nodes",
        "Lists nodes and masters"
    )
    package static let members = GetEndpoint<Nothing, PageQuery, MemberListing>(
        "/v1/cluster/members",
        "Lists members and their problems"
    )
    package static let viewpoints = GetEndpoint<Nothing, PageQuery, ViewpointListing>(
        "/v1/cluster/views",
        "Shows each member's view of the other members"
    )
    package static let drainNode = Endpoint<NodeName, DryRunQuery, DrainRequest, DrainView>(
        method: .post,
        "/v1/nodes/{name}:drain",
        "Drains a node, so that it accepts no new runs"
    )
    package static let undrainNode = Endpoint<NodeName, DryRunQuery, EmptyRequest, DrainView>(
        method: .post,
        "/v1/nodes/{name}:undrain",
        "Lets a drained node accept runs again"
    )
    package static let forgetMember = Endpoint<
        NodeName, Nothing, EmptyRequest, ForgottenMemberView
    >(
        method: .post,
        "/v1/nodes/{name}:forget",
        "Removes a member without changing the cluster's keys"
    )
    package static let removeMember = Endpoint<NodeName, Nothing, Nothing, RemovedMemberView>(
        method: .delete,
        "/v1/nodes/{name}",
        "Removes a member permanently"
    )
}

extension NodeName: PathParameters {
    package static let segmentCount = 1

    package init(segments: [String]) { self.init(segments.joined()) }

    package var segments: [String] { [text] }
}

/// A page of members, with the responding master's own state for comparison.
package typealias MemberListing = Listing<MemberView, ObserverView>
/// A page of the members' views of each other's states.
package typealias ViewpointListing = Listing<ViewpointView, Nothing>

/// The master that reports on the members.
package struct ObserverView: PayloadStruct {
    package struct Limits: PayloadStruct {
        package var skewedMilliseconds: Int64 = 0
        package var outMilliseconds: Int64 = 0

        package static let table = FieldTable<Self>([
            .always(
                "clock_warn_ms",
                \.skewedMilliseconds,
                "The clock offset in milliseconds above which a member is reported as `skewed`.",
                as: 250
            ),
            .always(
                "clock_out_ms",
                \.outMilliseconds,
                "The clock offset in milliseconds above which a member is reported as "
                    + "`out`, which stops a node from claiming runs.",
                as: 1_000
            ),
        ])
    }

    package var name = NodeName("")
    package var cluster = ""
    package var revision = Revision.zero
    package var zoneData = ""
    package var release = rotaVersion
    package var activeKey = 0
    package var clockOffsetMilliseconds: Int64?
    package var limits = Limits()
    package var incidentCount = 0

    package static let table = FieldTable<Self>([
        .always("seen_by", \.name, "The responding master.", as: "m1"),
        .clusterFingerprint(\.cluster),
        .always("revision", \.revision, "The revision of the master's copy of the job list."),
        .zoneData("zone_data", \.zoneData),
        .release("release", \.release),
        .activeKey(\.activeKey),
        .clockOffset(
            \.clockOffsetMilliseconds,
            "The offset of the master's clock from the other members' clocks."
        ),
        .always("limits", \.limits, "The thresholds for clock offsets."),
        .always(
            "troubles",
            \.incidentCount,
            "The total number of problems of all members, across all pages.",
            as: 0
        ),
    ])
}

/// The state of every member, as one member sees it.
package struct ViewpointView: PayloadStruct {
    package var name = NodeName("")
    package var states: [String: OpenEnum<MemberState>]?

    package static let table = FieldTable<Self>([
        .memberName(\.name),
        .always(
            "sees",
            \.states,
            "The state of every member as this member sees it, by name; null if this member "
                + "did not respond.",
            as: ["web2": "alive"]
        ),
    ])
}

package struct DrainRequest: PayloadStruct {
    package var deadline: Duration?

    package static let table = FieldTable<Self>([
        .optional(
            "deadline",
            \.deadline,
            "How long the draining node's runs may continue before they are killed.",
            as: "1h"
        )
    ])
}

/// A node's desired drain state after a request.
package struct DrainView: PayloadStruct {
    package var name = NodeName("")
    package var isDraining = false
    package var revision = Revision.zero
    package var isDryRun = false

    package static let table = FieldTable<Self>([
        .memberName(\.name),
        .draining(\.isDraining),
        .always("rev", \.revision, "The job list revision that includes this change."),
        .dryRun(\.isDryRun),
    ])
}

package struct ForgottenMemberView: PayloadStruct {
    package var name = NodeName("")
    package var lostRuns = 0

    package static let table = FieldTable<Self>([
        .memberName(\.name),
        .always(
            "lost_runs",
            \.lostRuns,
            "How many of its unfinished runs were recorded as lost.",
            as: 0
        ),
    ])
}

package struct RemovedMemberView: PayloadStruct {
    package var name = NodeName("")
    private var isRemoved = true
    package var lostRuns = 0
    package var key = 0
    package var sameHostMembers: [NodeName] = []
    package var hadAuthorityKey = false
    package var joinTokens: [String] = []

    package static let table = FieldTable<Self>([
        .memberName(\.name),
        .always("removed", \.isRemoved, "Always true.", as: true),
        .always(
            "lost_runs",
            \.lostRuns,
            "How many unfinished runs of the removed member were recorded as lost.",
            as: 0
        ),
        .always(
            "key",
            \.key,
            "The id of the cluster's new encryption key, which the removed member does not have.",
            as: 2
        ),
        .always(
            "same_host",
            \.sameHostMembers,
            "Stopped members on the removed member's host. Remove them too, or that host "
                + "can still get the new encryption key through them.",
            as: ["web1-master"]
        ),
        .always(
            "knew_authority",
            \.hadAuthorityKey,
            "Whether the member had the CA's private key."
        ),
        .defaulted(
            "join_tokens",
            \.joinTokens,
            "The join tokens that are still valid. Revoke any that the member's host had.",
            as: ["web"]
        ),
    ])
}
