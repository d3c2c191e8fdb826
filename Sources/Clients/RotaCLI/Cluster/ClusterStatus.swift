internal import API
internal import Gossip
internal import Vocabulary

/// The command `cluster status`, which reports the health of every node and master.
struct ClusterStatus: CommandHandler {
    let session: Session

    func show() async throws(Failure) -> ExitCode {
        let cluster = try await allMembers()
        let members = cluster.items.map(\.content)
        let warnings = members.flatMap { member in
            member.incidents.map { (name: member.name.text.sanitized, words: $0.sanitized) }
        }
        let code: ExitCode = warnings.isEmpty ? .done : .failed
        let isByMember = format == .name || format == .jsonl
        let text =
            isByMember
            ? format.text(ofAll: cluster.items, as: \.title)
            : format.text(of: cluster.value, as: [])
        if let text {
            session.print(text)
            return code
        }
        session.print(headline(cluster.more, members, warnings.count) + "\n")
        let columns = format == .wide ? MemberTable.allColumns : MemberTable.statusColumns
        session.print(TextTable(columns, of: members))
        if !warnings.isEmpty {
            session.print("\n" + styler.apply(.bold, "NEEDS ATTENTION") + "\n")
            let width = warnings.map { $0.name.displayWidth }.max() ?? 0
            let sign = styler.apply(.warning, "!")
            for (name, words) in warnings {
                session.print("  \(sign) \(name.rightPadded(to: width))  \(words)\n")
            }
        }
        return code
    }

    /// Fetches all pages of the member list and merges them.
    ///
    /// Masters of release 0.2.0 return one page, and reject `limit`.
    private func allMembers() async throws(Failure) -> Encoded<MemberListing> {
        var page = try await api.get(Endpoints.members())
        var items = page.items
        var cursor = ""
        while let next = page.next, next > cursor {  // Stop if the cursor does not advance.
            cursor = next
            page = try await api.get(Endpoints.members(query: PageQuery(limit: nil, cursor: next)))
            items += page.items
        }
        return page.changed { $0.items = items }
    }

    /// Returns the summary line; `observer` is the master whose view of the cluster is shown.
    private func headline(
        _ observer: ObserverView,
        _ members: [MemberView],
        _ warnings: Int
    ) -> String {
        let states = MemberState.allCases.compactMap { state -> String? in
            let count = members.count { $0.state == state }
            return count == 0 ? nil : "\(count) \(state.word)"
        }
        let facts = [
            states.joined(separator: ", "), "as \(observer.name) sees it",
            "revision \(observer.revision)", "key \(observer.activeKey)",
        ]
        let verdict = warnings == 0 ? "all healthy" : warnings.counted("problem")
        return facts.joined(separator: " · ").sanitized + " · "
            + styler.apply(warnings == 0 ? .good : .warning, verdict) + "\n"
    }
}
