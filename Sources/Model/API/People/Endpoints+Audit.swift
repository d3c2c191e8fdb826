// The endpoint that lists the audit log.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let audit = GetEndpoint<Nothing, AuditQuery, AuditListing>(
        "/v1/audit",
        "Lists the audit log, newest first",
        media: [EndpointDescription.lines],
        [.listsAllTenants]
    )
}

package typealias AuditListing = Listing<AuditEntryView, HeadView>

/// The position that a listing has reached in the audit log.
package struct HeadView: PayloadStruct {
    package var head: Int64 = 0

    package static let table = FieldTable<Self>([
        .always(
            "head",
            \.head,
            "The id of the newest audit entry that this request examined; pass it as "
                + "`after` to get newer entries."
        )
    ])
}

/// The filters for the audit log; an entry must match any one value of each given list.
package struct AuditQuery: PayloadStruct {
    package var page = PageQuery()
    package var actors: [String] = []
    package var actions: [String] = []
    package var subjects: [String] = []
    package var from: Instant?
    package var to: Instant?
    package var after: Int?

    package static let table = FieldTable<Self>(
        .fields(of: \.page),
        [
            .defaulted("by", \.actors, "Return only actions by these users.", as: ["ada"]),
            .defaulted(
                "action",
                \.actions,
                "Return only these actions; a prefix such as `token` matches every "
                    + "`token.*` action.",
                as: ["job.pause", "token"]
            ),
            .defaulted(
                "subject",
                \.subjects,
                "Return only actions on these subjects.",
                as: ["report"]
            ),
            .optional("from", \.from, "Return only entries at or after this time."),
            .optional("to", \.to, "Return only entries at or before this time."),
            .optional(
                "after",
                \.after,
                "Return only entries newer than this id; pass the `head` of an earlier response.",
                format: .integer(in: 0...Int.max)
            ),
        ]
    )
}

/// One action recorded in the audit log.
package struct AuditEntryView: PayloadStruct {
    package var id: Int64 = 0
    package var time = Instant.epoch
    package var actor = ""
    package var address = ""
    package var via = ""
    package var master = ""
    package var action = ""
    package var subject = ""
    package var tenant = ""
    package var diff: [String] = []

    package static let table = FieldTable<Self>([
        .always("id", \.id, "The entry's id, which increases with every entry."),
        .always("at", \.time, "When the action took place."),
        .always("by", \.actor, "Who performed the action.", as: "ada"),
        .always("address", \.address, "The client's address.", as: "192.0.2.7"),
        .always("via", \.via, "How the caller authenticated.", as: "password"),
        .always("master", \.master, "The member that handled the request.", as: "m1"),
        .always("action", \.action, "The action performed.", as: "job.pause"),
        .always("subject", \.subject, "The target of the action.", as: "report"),
        .always(
            "tenant",
            \.tenant,
            "The subject's tenant; `*` for cluster-wide actions.",
            as: "shop"
        ),
        .always("diff", \.diff, "The changes, one per line.", as: ["timeout: 1h → 2h"]),
    ])
}
