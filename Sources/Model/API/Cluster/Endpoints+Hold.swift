// Holding the whole cluster, and releasing it.

package import Fields
package import Vocabulary
internal import Manifests

extension Endpoints {
    /// The header of a master's response to a change while the cluster is on hold.
    package static let holdHeader = "Rota-Hold"

    package static let holdCluster = Endpoint<Nothing, Nothing, HoldRequest, HoldView>(
        method: .post,
        "/v1/cluster:hold",
        "Holds the cluster, so that no run starts and no message is sent"
    )
    package static let releaseCluster = Endpoint<Nothing, Nothing, EmptyRequest, HoldView>(
        method: .post,
        "/v1/cluster:release",
        "Ends the cluster's hold"
    )
}

/// Why the cluster is to be held.
package struct HoldRequest: PayloadStruct {
    package var reason = ""

    package static let table = FieldTable<Self>([
        Field(
            "reason",
            \.reason,
            .text(bytes: ClusterHold.reasonBytes),
            help: "Why the cluster is held; the status shows this to all tenants.",
            example: "database maintenance"
        ).required()
    ])
}

/// Whether the cluster is on hold after a request.
package struct HoldView: PayloadStruct {
    package var isHeld = false
    package var revision = Revision.zero

    package static let table = FieldTable<Self>([
        .always("held", \.isHeld, "Whether the cluster is on hold."),
        .always("rev", \.revision, "The job list revision that includes this change."),
    ])
}
