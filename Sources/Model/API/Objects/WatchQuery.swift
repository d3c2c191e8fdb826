// Lists of objects that can be watched.

package import Fields
package import Manifests
package import Vocabulary

extension FeedMode: WireEnum {}

/// The query parameters that turn a listing into a feed of changes.
package struct WatchQuery: Payload {
    package var isWatching = false
    package var since: String?
    package var mode: OpenEnum<FeedMode>?

    package init() {}

    package static let table = FieldTable<Self>([
        .defaulted("watch", \.isWatching, "Answer a feed of changes instead of a page."),
        .optional("since", \.since, "The `rev` behind which the feed goes on.", as: "1.4172"),
        .optional("mode", \.mode, "Every change, which is the default, or only the newest state."),
    ])
}

/// The revision of the job list that a page shows.
package struct ListRevisionView: Payload {
    package var revision = Revision.zero

    package init() {}

    package init(_ revision: Revision) { self.revision = revision }

    package static let table = FieldTable<Self>([
        .always("rev", \.revision, "That of the list; a watch goes on from it by `since`.")
    ])
}
