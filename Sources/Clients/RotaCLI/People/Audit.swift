// Lists and follows the audit log.

internal import API
internal import CommandTable
internal import Vocabulary

/// The command `audit list`.
struct Audit: CommandHandler {
    static let start = TimeOption.since("List all entries since this time, such as 2h")
    static let follow = Option.flag("follow", short: "f", "Keep printing new entries")
    static let actors = Option.repeated("by", "NAME", "Only actions by this user or token")
    static let actions = Option.repeated(
        "action",
        "WORD",
        "Only this action or group of actions, such as job.pause or token"
    )
    static let subjects = Option.repeated(
        "subject",
        "NAME",
        "Only actions on the object of this name, such as report"
    )

    let session: Session

    func list() async throws(Failure) {
        let since = try session.time(Self.start)
        var query = AuditQuery()
        query.actors = given.texts(Self.actors)
        query.actions = given.texts(Self.actions)
        query.subjects = given.texts(Self.subjects).flatMap(Noun.possibleNames)
        query.from = since
        var head = try await newestID()
        var entries = try await api.list(
            Endpoints.audit(query: query),
            limit: given.number(RotaTable.limit) ?? (since == nil ? RotaTable.defaultLimit : .max)
        )
        print(entries)
        if entries.isEmpty, format.isForPeople {
            session.printNote("No entry matches.")
        }
        while given.has(Self.follow), !Task.isCancelled {
            query.after = Int(max(head, entries.first?.id ?? 0))
            await session.system.clock.wait(.seconds(1))
            try await ignoring(.unreachable) {
                let newest = try await newestID()  // Read first, so that no entry is skipped.
                entries = try await api.list(Endpoints.audit(query: query))
                head = newest
                print(entries)
            }
        }
    }

    /// Returns the id of the newest entry, after which `--follow` resumes; 0 without that option.
    private func newestID() async throws(Failure) -> Int64 {
        guard given.has(Self.follow) else { return 0 }
        let query = AuditQuery { $0.page.limit = 1 }
        return try await api.get(Endpoints.audit(query: query)).more.head
    }

    /// Prints the entries oldest first, like a log.
    private func print(_ entries: [Encoded<AuditEntryView>]) {
        let format = format == .json && given.has(Self.follow) ? .jsonl : format
        if let text = format.text(ofAll: entries.reversed(), as: { "audit/\($0.id)" }) {
            return session.print(text)
        }
        for entry in entries.reversed() {
            let tenant = entry.tenant == "*" ? "" : " in \(entry.tenant)"
            let origin = [entry.address, entry.via, entry.master].filter { !$0.isEmpty }
            session.printChange(
                at: entry.time,
                "\(entry.actor)  \(entry.action) \(entry.subject)\(tenant)",
                aside: origin.joined(separator: ", "),
                diff: entry.diff
            )
        }
    }
}

extension Session {
    /// Prints one line that describes a change and its author, followed by the diff.
    func printChange(at time: Instant, _ summary: String, aside: String, diff: [String]) {
        let styler = settings.styler
        let head = [
            times.absolute(time), styler.apply(.bold, summary.sanitized),
            styler.apply(.dim, "(\(aside.sanitized))"),
        ]
        print(head.joined(separator: "  ") + "\n")
        for line in diff { print("    \(line.sanitized)\n") }
    }
}
