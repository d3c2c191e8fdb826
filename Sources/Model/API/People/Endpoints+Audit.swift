// The endpoint that lists the audit log.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let audit = Endpoint<Nothing, AuditQuery, Nothing, AuditListing>(
        .get,
        "/v1/audit",
        "Lists the audit log, newest first",
        media: [EndpointDescription.lines],
        [.listsAllTenants]
    )
}

/// A page of the audit log.
package typealias AuditListing = Listing<AuditEntryView, HeadView>

/// The position that a listing has reached in the audit log.
package struct HeadView: Payload {
    package var head: Int64 = 0

    package init() {}

    package static let table = FieldTable<Self>([
        .always("head", \.head, "The highest id that was looked at; `after` goes on from there.")
    ])
}

/// The filters for the audit log; an entry must match any one value of each given list.
package struct AuditQuery: Payload {
    package var page = PageQuery()
    package var actors: [String] = []
    package var actions: [String] = []
    package var subjects: [String] = []
    package var from: Instant?
    package var to: Instant?
    package var after: Int?

    package init() {}

    package static let table = FieldTable<Self>(
        .fields(of: \.page),
        [
            .defaulted("by", \.actors, "Who did it.", as: ["ada"]),
            .defaulted(
                "action",
                \.actions,
                "What was done, or its noun.",
                as: ["job.pause", "token"]
            ),
            .defaulted("subject", \.subjects, "To what.", as: ["report"]),
            .optional("from", \.from, "Then or later."),
            .optional("to", \.to, "Then or earlier."),
            .optional(
                "after",
                \.after,
                "An earlier answer's `head`.",
                format: .integer(in: 0...Int.max)
            ),
        ]
    )
}

/// One action recorded in the audit log.
package struct AuditEntryView: Payload {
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

    package init() {}

    package static let table = FieldTable<Self>([
        .always("id", \.id, "Grows with every entry."),
        .always("at", \.time, "When."),
        .always("by", \.actor, "Who.", as: "ada"),
        .always("address", \.address, "From where.", as: "192.0.2.7"),
        .always("via", \.via, "How they were signed in.", as: "password"),
        .always("master", \.master, "The member that has done it.", as: "m1"),
        .always("action", \.action, "What was done.", as: "job.pause"),
        .always("subject", \.subject, "To what.", as: "report"),
        .always("tenant", \.tenant, "Whose that is; `*` for the cluster's own.", as: "shop"),
        .always("diff", \.diff, "What has changed, a line each.", as: ["timeout: 1h → 2h"]),
    ])
}
