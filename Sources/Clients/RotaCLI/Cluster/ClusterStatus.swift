// Reports the health of every cluster member.

internal import API
internal import Gossip
internal import Vocabulary

/// The command `cluster status`.
enum ClusterStatus {
    static func show(_ session: Session) async throws(Failure) -> ExitCode {
        let cluster = try await allMembers(session)
        let members = cluster.items.map(\.content)
        let troubles = members.flatMap { member in
            member.incidents.map { (name: member.name.text.plain, words: $0.plain) }
        }
        let code: ExitCode = troubles.isEmpty ? .done : .failed
        let format = session.settings.format
        let isByMember = format == .name || format == .jsonl
        let text =
            isByMember
            ? format.text(ofAll: cluster.items, as: \.title)
            : format.text(of: cluster.value, as: [])
        if let text {
            session.print(text)
            return code
        }
        session.print(headline(cluster.more, members, troubles.count, session) + "\n")
        let breadth: MemberTable.Breadth = session.settings.format == .wide ? .whole : .brief
        session.print(MemberTable(breadth, clocks: true).table(members))
        if !troubles.isEmpty {
            session.print("\n" + session.settings.styler.apply(.bold, "NEEDS YOU") + "\n")
            let width = troubles.map { $0.name.displayWidth }.max() ?? 0
            let lines = troubles.map { trouble in
                "  " + session.settings.styler.apply(.warning, "!") + " "
                    + trouble.name.filled(to: width) + "  \(trouble.words)\n"
            }
            session.print(lines.joined())
        }
        return code
    }

    /// Fetches all pages of the member list and merges them.
    ///
    /// Masters of release 0.2.0 return one page, and reject `limit`.
    private static func allMembers(
        _ session: Session
    ) async throws(Failure) -> Encoded<MemberListing> {
        var page = try await session.api.get(Endpoints.members())
        var items = page.items
        var cursor = ""
        while let next = page.next, next > cursor {
            cursor = next
            page = try await session.api.get(
                Endpoints.members(query: PageQuery(limit: nil, cursor: next))
            )
            items += page.items
        }
        return page.changed { $0.items = items }
    }

    private static func headline(
        _ observer: ObserverView,
        _ members: [MemberView],
        _ troubles: Int,
        _ session: Session
    ) -> String {
        let states = MemberState.allCases.compactMap { state -> String? in
            let count = members.count { $0.state == state }
            return count == 0 ? nil : "\(count) \(state.word)"
        }
        let facts = [
            states.joined(separator: ", "), "as \(observer.name) sees it",
            "revision \(observer.revision)", "key \(observer.activeKey)",
        ]
        let verdict = troubles == 0 ? "all are well" : troubles.counted("trouble")
        return facts.joined(separator: " · ").plain + " · "
            + session.settings.styler.apply(troubles == 0 ? .good : .warning, verdict) + "\n"
    }
}
