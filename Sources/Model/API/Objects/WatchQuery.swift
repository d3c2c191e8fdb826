// The parameters for watching the job list.

package import Fields
package import Manifests
package import Vocabulary

extension FeedMode: WireEnum {}

/// The query parameters that turn a listing into a feed of changes.
package struct WatchQuery: PayloadStruct {
    package var isWatching = false
    package var since: String?
    package var mode: OpenEnum<FeedMode>?

    package static let table = FieldTable<Self>([
        .defaulted("watch", \.isWatching, "Stream changes instead of returning a page."),
        .feedPosition(\.since),
        .feedMode(\.mode),
    ])
}

/// The revision of the job list that a page shows.
package struct ListRevisionView: PayloadStruct {
    package var revision = Revision.zero

    package static let table = FieldTable<Self>([
        .always(
            "rev",
            \.revision,
            "The job list revision; pass it as `since` to watch for later changes."
        )
    ])
}

extension Field where Owner: Payload {
    static func feedPosition(_ path: Path<String?>) -> Self {
        .optional(
            "since",
            path,
            "Stream the changes after this position: the `rev` of an earlier event or listing.",
            as: "1.4172"
        )
    }

    static func feedMode(_ path: Path<OpenEnum<FeedMode>?>) -> Self {
        .optional(
            "mode",
            path,
            "Whether to send every change (the default) or only the latest state."
        )
    }
}
