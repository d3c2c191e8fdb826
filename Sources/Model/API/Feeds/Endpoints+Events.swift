// The endpoints that stream live events, as feeds.

package import Fields
package import Manifests
package import Vocabulary

extension Endpoints {
    package static let events = GetEndpoint<Nothing, EventsQuery, Nothing>(
        "/v1/events",
        "Streams live events",
        media: EndpointDescription.feed,
        lines: [EventView.self],
        [.listsAllTenants]
    )
    /// A node's feed of job list changes; it always streams, even if no watch is requested.
    package static let jobFeed = GetEndpoint<Nothing, WatchQuery, Nothing>(
        "/v1/jobs",
        "Streams changes to the job list",
        media: EndpointDescription.feed,
        lines: [EventView.self],
        [.listsAllTenants]
    )
}

/// The topics, mode and starting position of a feed.
package struct EventsQuery: PayloadStruct {
    package var since: String?
    package var mode: OpenEnum<FeedMode>?
    package var topics: [String] = []

    package static let table = FieldTable<Self>([
        .feedPosition(\.since),
        .feedMode(\.mode),
        .defaulted(
            "topics",
            \.topics,
            "The topics to stream: `runs`, `skips`, `nodes`, or object kinds such as "
                + "`jobs`. The default is all object kinds.",
            as: ["jobs", "runs", "nodes"]
        ),
    ])
}

/// One event of a feed.
package struct EventView: PayloadStruct {
    /// The type of an event.
    ///
    /// A `bookmark` only reports the feed's position, `lagging` warns that the client is falling
    /// behind, and `reset` ends a feed that cannot continue.
    package enum EventType: String, WireEnum { case put, delete, bookmark, lagging, reset }

    /// Why a feed cannot resume: its position is too old, predates a restore, or is in the future.
    package enum ResetReason: String, WireEnum { case compacted, epoch, future }

    package var type = OpenEnum(EventType.bookmark)
    package var position: String?
    package var kind: String?
    package var object: Value?
    package var lag: Int64?
    package var head: Revision?
    package var reason: OpenEnum<ResetReason>?
    package var detail: String?

    package init() {}

    /// Creates an event; a new feed can resume from `position` without a gap.
    package init(_ type: EventType, at position: some CustomStringConvertible) {
        self.type = OpenEnum(type)
        self.position = position.description
    }

    /// Creates the last event of a feed that cannot continue.
    package init(reset reason: ResetReason, _ detail: String, head: Revision? = nil) {
        type = OpenEnum(.reset)
        self.reason = OpenEnum(reason)
        self.detail = detail
        self.head = head
    }

    package static let table = FieldTable<Self>([
        .always(
            "type",
            \.type,
            "The event type; after `reset` the feed ends, and the client must reload the "
                + "full list."
        ),
        .optional(
            "rev",
            \.position,
            "The position to pass as `since` to resume after this event.",
            as: "1.4172"
        ),
        .optional("kind", \.kind, "The object's kind, or `run`, `skip` or `node`.", as: "job"),
        .optional(
            "object",
            \.object,
            "The object that was written or deleted; its schema depends on `kind`.",
            format: Value.wireFormat.described(as: objects)
        ),
        .optional(
            "behind",
            \.lag,
            "In a `lagging` event: the number of revisions that the client is behind."
        ),
        .optional(
            "head",
            \.head,
            "In a `lagging` or `reset` event: the job list's latest revision."
        ),
        .optional(
            "reason",
            \.reason,
            "In a `reset` event: why the feed cannot resume; `epoch` means that the store "
                + "was restored."
        ),
        .optional(
            "detail",
            \.detail,
            "A human-readable explanation of `reason`.",
            as: "1.7 is no longer kept"
        ),
    ])

    private static let objects = Shape.oneOf([
        ChangedObjectView.format.shape, RunView.format.shape, SkipEventView.format.shape,
        MemberNewsView.format.shape, GoneNodeView.format.shape,
    ])
}

/// An object of any kind in a feed, as stored and without the fields that a master adds.
///
/// Feeds copy the stored bytes instead of encoding this type; a test checks that the two agree.
package struct ChangedObjectView: PayloadStruct {
    package var head = ObjectHead()
    package var spec: Value?
    package var pause: Value?
    package var status: Value?
    package var isDeleted = false

    package static let table = FieldTable<Self>(
        .fields(of: \.head),
        [
            .optional(
                "spec",
                \.spec,
                "The object's spec; omitted if the object is deleted or unreadable.",
                as: ["shell": "make report"],
                format: Value.wireFormat.described(as: specs)
            ),
            .optional(
                "pause",
                \.pause,
                "For a paused job: the reason, start and end of the pause."
            ),
            .optional("status", \.status, "For a channel: the secrets that are missing, if any."),
            .defaulted("deleted", \.isDeleted, "True if the object was deleted."),
        ]
    )

    private static let specs = Shape.oneOf(
        ManifestKind.allCases.map { Manifest.Subject.object($0).specInAPI }
    )
}

/// A range of a job's scheduled times that were skipped for the same reason.
package struct SkipEventView: PayloadStruct {
    package var tenant = ""
    package var job = ""
    package var first = Instant.epoch
    package var last = Instant.epoch
    package var count = 0
    package var reason = OpenEnum<SkipReason>(text: "")

    package static let table = FieldTable<Self>([
        .tenant(\.tenant),
        .job(\.job),
        .always("from", \.first, "The first skipped scheduled time."),
        .always("through", \.last, "The last skipped scheduled time."),
        .always("count", \.count, "The number of skipped scheduled times."),
        .always("reason", \.reason, "The reason for the skip."),
    ])
}

/// A node that is no longer known.
package struct GoneNodeView: PayloadStruct {
    package var name = NodeName("")

    package static let table = FieldTable<Self>([.memberName(\.name)])
}
