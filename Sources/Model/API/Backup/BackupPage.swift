// The pages of a backup; they are saved in files, which later releases must be able to read.

package import Fields
package import Vocabulary

/// Any page of a backup: the first has a head, and all others have contents.
package struct BackupPage: PayloadStruct {
    package var head = BackupHead()
    package var contents = BackupContents()

    package static let table = FieldTable<Self>(.fields(of: \.head), .fields(of: \.contents))
}

package struct BackupMarkView: PayloadStruct {
    package var id = ""
    package var created = Instant.epoch
    package var revision = Revision.zero

    package static let table = FieldTable<Self>([
        .always("id", \.id, "The backup's id, used in restore requests.", as: "5f0c9a7e3b1d4c62"),
        .always("made", \.created, "When the backup started."),
        .always("revision", \.revision, "The job list's revision when the backup started."),
    ])
}

/// The first page of a backup.
package struct BackupHead: PayloadStruct {
    /// The backup's identity, decoded only once ``pageFormat`` shows that this release can read it.
    package var identity: Value?
    package var pageFormat: Int64?
    package var release: String?

    package static let table = FieldTable<Self>([
        .optional(
            "backup",
            \.identity,
            "The backup's id, time and revision.",
            format: Value.wireFormat.described(as: BackupMarkView.format.shape)
        ),
        .optional(
            "format",
            \.pageFormat,
            "The format version; it increases when older masters could not restore the backup."
        ),
        .optional("release", \.release, "The release that created the backup.", as: "0.2.0"),
    ])
}

/// A backup page after the first; only masters can decode its data.
package struct BackupContents: PayloadStruct {
    /// A log that could not be fetched, or only in part.
    package struct MissingLog: PayloadStruct {
        package var run = RunID("")
        package var why = ""

        package static let table = FieldTable<Self>([
            .always("run", \.run, "The run that the log belongs to."),
            .always("why", \.why, "Why the log could not be fetched.", as: "web1 does not answer."),
        ])
    }

    package var objects: String?
    /// The store's key-value records, such as users and tenants.
    package var ledger: String?
    package var history: String?
    package var timers: String?
    package var logs: [Value]?
    package var missing: [Encoded<MissingLog>]?
    package var counts: [String: Int]?
    package var recoveryFile: String?
    package var encryptedKeys: String?
    package var keys: String?

    /// The fields; a `null` in place of data to restore indicates corruption, and is rejected.
    package static let table = FieldTable<Self>([
        opaque("objects", \.objects, "Jobs and other objects, in an opaque encoding."),
        opaque("ledger", \.ledger, "Users, tenants and other records, in an opaque encoding."),
        opaque("past", \.history, "Past runs or skipped times, in an opaque encoding."),
        opaque("timers", \.timers, "Timers, in an opaque encoding; restore them after their jobs."),
        Field.optional("logs", \.logs, "Chunks of the runs' logs.").readingNull,
        .optional(
            "recovery_file",
            \.recoveryFile,
            "The recovery file that decrypts `encrypted_keys`.",
            as: "recovery-5f0c9a7e.key"
        ),
        opaque(
            "encrypted_keys",
            \.encryptedKeys,
            "The keys of the secrets among `objects`, encrypted for the recovery file."
        ),
        opaque(
            "keys",
            \.keys,
            "In a restore, the text of a key file with which to decrypt those secrets."
        ),
        .optional("missing", \.missing, "The logs that could not be fetched completely."),
        .optional(
            "counts",
            \.counts,
            "The number of items in the page, by kind.",
            as: ["jobs": 120]
        ),
    ])

    /// Returns a field of encoded data that clients pass on without decoding it.
    private static func opaque(
        _ name: String,
        _ path: Field<Self>.Path<String?>,
        _ help: String
    ) -> Field<Self> {
        .optional(name, path, help, as: "").readingNull
    }
}
