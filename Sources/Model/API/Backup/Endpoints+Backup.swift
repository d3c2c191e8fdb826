// The endpoints that back up and restore a whole cluster, page by page.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let backup = GetEndpoint<Nothing, BackupQuery, BackupView>(
        "/v1/cluster/backup",
        "Reads a page of a backup"
    )
    package static let checkRestore = Endpoint<Nothing, Nothing, BackupContents, OversizeView>(
        method: .post,
        "/v1/cluster/restores:check",
        "Lists the items of a backup page that are too large for the store"
    )
    package static let beginRestore = Endpoint<Nothing, Nothing, BackupHead, BackupMarkView>(
        method: .post,
        "/v1/cluster/restores",
        "Begins a restore with a backup's first page"
    )
    package static let restorePage = Endpoint<String, Nothing, BackupContents, RestoredPageView>(
        method: .post,
        "/v1/cluster/restores/{id}/pages",
        "Restores the next page of a backup"
    )
    package static let restoreSecrets = Endpoint<
        Nothing, Nothing, SecretsRestoreRequest, RestoredView
    >(
        method: .post,
        "/v1/cluster/restores:decrypt",
        "Makes secrets readable that were restored without their keys"
    )
    package static let finishRestore = Endpoint<String, Nothing, EmptyRequest, RestoredView>(
        method: .post,
        "/v1/cluster/restores/{id}:finish",
        "Finishes a restore"
    )
}

package struct BackupQuery: PayloadStruct {
    /// The pagination cursor; empty for the first page.
    package var cursor = ""

    package static let table = FieldTable<Self>([
        .defaulted(
            "cursor",
            \.cursor,
            "The previous page's `next`; omit it to start a backup.",
            as: ""
        )
    ])
}

/// One page of a backup, and the cursor of the next.
package struct BackupView: PayloadStruct {
    package var page = Encoded<BackupPage>(reading: .null)
    package var next: String?

    package static let table = FieldTable<Self>([
        .always("page", \.page, "The page; save it unchanged and send it back during a restore."),
        .always("next", \.next, "The cursor of the next page; null at the end.", as: .null),
    ])
}

/// The items of a backup page that are too large for the store.
package struct OversizeView: PayloadStruct {
    /// An oversized item: an object such as a job, or a key-value record (ledger entry).
    package struct Piece: PayloadStruct {
        package var name = ""
        package var bytes = 0

        package static let table = FieldTable<Self>([
            .always(
                "name",
                \.name,
                "The name of the oversized object or internal record.",
                as: "default/job/report"
            ),
            .always("bytes", \.bytes, "The size in bytes.", as: 2_000_000),
        ])
    }

    package var pieces: [Piece] = []
    package var hint = ""

    package static let table = FieldTable<Self>([
        .always("too_large", \.pieces, "The items that are too large; empty if everything fits."),
        .always("hint", \.hint, "How to fix the problem; empty if everything fits.", as: ""),
    ])
}

/// The keys with which restored secrets are still encrypted.
package struct SecretsRestoreRequest: PayloadStruct {
    package var keys = ""

    package static let table = FieldTable<Self>([
        Field.always("keys", \.keys, "The text of the old cluster's key file.", as: "KEYS")
            .markedRequired
    ])
}

package struct RestoredPageView: PayloadStruct {
    package var taken: [String] = []

    package static let table = FieldTable<Self>([
        .always(
            "taken",
            \.taken,
            "Objects that were not restored because their names already exist in this cluster.",
            as: ["default/job/report"]
        )
    ])
}

package struct RestoredView: PayloadStruct {
    package var revision = Revision.zero

    package static let table = FieldTable<Self>([
        .always("rev", \.revision, "The job list revision that includes the whole backup.")
    ])
}
