internal import API
internal import Fields
internal import Manifests
internal import Vocabulary

/// Adds up what the pages of a backup contain and lack; each page is one response from the master.
///
/// Secrets stay encrypted in a backup. A recovery file is the separate key file that decrypts them.
struct BackupSummary {
    /// The kinds of object that tenants have.
    private static let kinds = ObjectKind.allCases.filter { $0.owner != .cluster }
    /// The kinds of history that a backup contains.
    private static let historyKinds = ["run", "log"]
    /// How many missing logs the summary lists at most; the backup file lists all of them.
    private static let (missingLogsInJSON, missingLogsInText) = (1_000, 3)

    private var backupIdentity = BackupMarkView()
    private var counts: [String: Int] = [:]
    private var missing: [Encoded<BackupContents.MissingLog>] = []
    /// The recovery files that decrypt the secrets: none or one, unless it was just being replaced.
    private(set) var recoveryFiles: Set<String> = []
    /// The keys of each page that has secrets, encrypted for a recovery file.
    private(set) var encryptedKeys: [String] = []

    var id: String { backupIdentity.id }
    var createdAt: Instant { backupIdentity.created }

    mutating func add(_ page: BackupPage) {
        if let named = page.head.identity { backupIdentity = BackupMarkView(lenient: named) }
        if let name = page.contents.recoveryFile { recoveryFiles.insert(name.sanitized) }
        if let keys = page.contents.encryptedKeys { encryptedKeys.append(keys) }
        counts.merge(page.contents.counts ?? [:], uniquingKeysWith: &+)
        missing += (page.contents.missing ?? []).prefix(Self.missingLogsInJSON - missing.count)
    }

    /// The counts, as in `3 jobs, 0 calendars, 1 pool, 2 tokens, 40 runs, 40 logs`.
    ///
    /// Supporting kinds, such as channels, are omitted when their count is zero.
    var countsText: String {
        let objects = Self.kinds.filter { $0.owner != .tenantSupporting || count(of: $0) > 0 }
            .map { kind in
                let count = count(of: kind)
                return "\(count) \(count == 1 ? kind.rawValue : kind.plural)"
            }
        let timers = counts["timers"].map { [$0.counted("timer")] } ?? []
        let held =
            objects + timers + Self.historyKinds.map { counts[$0 + "s", default: 0].counted($0) }
        let expired = counts["logs_expired"].map { " (\($0) more logs were already deleted)" }
        return held.joined(separator: ", ") + (expired ?? "")
    }

    /// The logs that could not be fetched, in a few lines; `nil` if there are none.
    var warning: String? {
        guard let count = counts["logs_missing"] else { return nil }
        let shown = missing.prefix(Self.missingLogsInText).map { "\n  " + $0.why.sanitized }
        let more = count > shown.count ? "\n  Use -o json to list more." : ""
        return "The backup lacks \(count.counted("log")), wholly or in part:" + shown.joined()
            + more
    }

    /// A note that overdue timers are restored as failed; `nil` if the backup has no timers.
    var noteOnTimers: String? {
        guard counts["timers", default: 0] > 0 else { return nil }
        return
            "Timers that are already due may have run since the backup, so they are marked as "
            + "failed. Retry or cancel them: rota timer list JOB --state failed"
    }

    /// What the operator must keep in order to restore the secrets; `nil` if there are none.
    var noteOnWhatToKeep: String? {
        guard let note = noteOnEncryptedValues else { return nil }
        guard let name = recoveryFiles.min() else {
            return note + " To avoid that, run rota-master recovery create on a master, "
                + "keep the file that it writes, and back up again."
        }
        return "To restore the secrets, you will need the recovery file \(name). "
            + "Keep it apart from the backup and from the cluster's hosts."
    }

    /// A note on restoring encrypted values; `nil` if no object in the backup can have any.
    var noteOnEncryptedValues: String? {
        let kinds = ManifestKind.allCases.filter {
            $0.hasEncryptedValues && count(of: $0.objectKind) > 0
        }
        guard !kinds.isEmpty else { return nil }
        let lists = kinds.map { "rota \($0.rawValue) list" }.joined(separator: " and ")
        return
            "The values of \(kinds.map(\.plural).joined(separator: " and ")) stay encrypted, and "
            + "the key is not in the backup. If the target cluster lacks the key, set them "
            + "again: see \(lists)."
    }

    /// Returns the fields of the machine-readable summary.
    func members(file: String) -> [String: Value] {
        var members: [String: Value] = [
            "file": .string(file), "id": .string(id), "made": .of(createdAt),
            "missing": .array(missing.map(\.value)),
        ]
        members["recovery_file"] = recoveryFiles.min().map(Value.string)
        for kind in Self.kinds { members[kind.plural] = .of(count(of: kind)) }
        let others = ["timers", "skips", "logs_expired", "logs_missing"]
        for name in Self.historyKinds.map({ $0 + "s" }) + others {
            members[name] = .of(counts[name, default: 0])
        }
        return members
    }

    private func count(of kind: ObjectKind) -> Int { counts[kind.nameInBackupCounts, default: 0] }
}
