// Who did what.

internal import CommandTable
internal import Vocabulary

/// The command `audit list`.
enum Audit {
    static func list(_ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation
        var query = ["by", "action", "subject"].flatMap { name in
            given.texts(name).map { (name, $0) }
        }
        let since = given.duration("since")
        if let since {
            query.append(("from", session.world.clock.now.advanced(by: .zero - since).description))
        }
        var head = try await newest(session)
        var entries = try await session.api.list(
            "/v1/audit",
            query,
            limit: given.number("limit") ?? (since == nil ? 50 : .max)
        )
        print(entries, session)
        if entries.isEmpty, session.settings.format.isForPeople {
            session.note("No entry matches.")
        }
        while given.flag("follow"), !Task.isCancelled {
            let after = max(head, entries.first?["id"]?.integer ?? 0)
            await session.world.clock.wait(.seconds(1))
            do throws(Failure) {
                (head, entries) = (
                    try await newest(session),
                    try await session.api.list("/v1/audit", query + [("after", "\(after)")])
                )
                print(entries, session)
            } catch {
                guard error.code == .unreachable else { throw error }
            }
        }
        return .done
    }

    /// The newest entry's number; a list that is asked for afterwards has all up to there.
    private static func newest(_ session: Session) async throws(Failure) -> Int64 {
        guard session.invocation.flag("follow") else { return 0 }
        return try await session.api.get("/v1/audit", [("limit", "1")])["head"]?.integer ?? 0
    }

    /// Oldest first, like a log.
    private static func print(_ entries: [Value], _ session: Session) {
        let isLines = session.settings.format == .json && session.invocation.flag("follow")
        if let text = (isLines ? .jsonl : session.settings.format).text(
            ofAll: entries.reversed(),
            as: OutputFormat.titles("audit", by: "id")
        ) {
            return session.print(text)
        }
        for entry in entries.reversed() {
            let tenant = entry.text("tenant") == "*" ? "" : " in \(entry.text("tenant"))"
            let way = ["address", "via", "master"].map(entry.text).filter { !$0.isEmpty }
            session.printChange(
                at: entry["at"],
                "\(entry.text("by"))  \(entry.text("action")) \(entry.text("subject"))\(tenant)",
                aside: way.joined(separator: ", "),
                diff: entry["diff"]
            )
        }
    }
}

extension Session {
    /// One line that says who did what, and below it the difference.
    func printChange(at time: Value?, _ words: String, aside: String, diff: Value?) {
        let paint = settings.paint
        let head = [
            times.absolute(time?.instant ?? .epoch), paint.apply(.bold, words.plain),
            paint.apply(.dim, "(\(aside.plain))"),
        ]
        print(head.joined(separator: "  ") + "\n")
        for line in (diff?.array ?? []).compactMap(\.string) { print("    \(line.plain)\n") }
    }
}
