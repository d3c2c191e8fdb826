internal import API
internal import Gossip
internal import Vocabulary

/// The columns of the table of members that the node and cluster commands share.
enum MemberTable {
    private typealias Field = ListColumn<MemberView>

    static let statusColumns: [ListColumn<MemberView>] = baseColumns + clockColumns
    static let allColumns: [ListColumn<MemberView>] = statusColumns + wideColumns

    private static let states = MemberState.exposedCases.map(\.word) + ["stale", "draining"]

    static let baseColumns: [ListColumn<MemberView>] = [
        Field(.elastic("NAME")) { Cell($0.name.text, .bold) },
        Field(.fixed("ROLE").of(MemberRole.exposedCases.map(\.word))) { Cell($0.role.text) },
        Field(.fixed("STATE").of(states)) { StateSign.cell(stateWord($0)) },
        Field(.fixed("RUNS")) { Cell(runs($0)) },
        Field(.fixed("REVISION")) { Cell($0.revision.description) },
        Field(.fixed("BEHIND")) { behind($0) },
    ]

    private static let clockColumns = [
        Field(.fixed("CLOCK")) { clock($0) },
        Field(.optional("RTT")) { Cell(roundTrip($0)) },
        Field(.optional("KEY")) { Cell($0.key.map { "\($0)" } ?? "-") },
    ]

    private static let wideColumns = [
        Field(.optional("ZONES")) { $0.zoneData },
        Field(.fixed("VERSION")) { $0.release },
        Field(.fixed("ADDRESS")) { $0.address },
        Field(.optional("GOSSIP")) { $0.gossipAddress },
        Field(.elastic("TAGS")) { Cell($0.tags.sortedAssignments.joined(separator: ",")) },
    ]

    /// Returns the member's most significant state, as one word.
    private static func stateWord(_ member: MemberView) -> String {
        guard member.state == .alive else { return member.state.text }
        if member.isStale { return "stale" }
        return member.isDraining ? "draining" : member.state.text
    }

    /// Returns a node's open runs and its capacity, as in `3/64`.
    ///
    /// Runs in workers take no slot, so a node that only looks full is shown as `3/64+200`.
    private static func runs(_ member: MemberView) -> String {
        guard member.role != .master else { return "-" }
        guard let load = member.load else { return "\(member.openRuns)" }
        guard member.openRuns >= load.slots, member.openRuns > load.running else {
            return "\(member.openRuns)/\(load.slots)"
        }
        return "\(load.running)/\(load.slots)+\(member.openRuns - load.running)"
    }

    private static func behind(_ member: MemberView) -> Cell {
        guard let count = member.lag else { return Cell("-", .dim) }
        return count == 0 ? Cell("0") : Cell("\(count)", .warning)
    }

    /// Returns how far the member's clock is ahead of the responding master's, as in `+12ms`.
    private static func clock(_ member: MemberView) -> Cell {
        guard let offset = member.clockOffsetMilliseconds else { return Cell("-", .dim) }
        let text = offset.magnitude >= 10_000 ? "\(offset / 1_000)s" : "\(offset)ms"
        let signed = offset > 0 ? "+\(text)" : text
        switch member.clock.known {
        case .out: return Cell("✕ \(signed)", .bad)
        case .skewed: return Cell("! \(signed)", .warning)
        case .ok, .unknown, nil: return Cell(signed)
        }
    }

    private static func roundTrip(_ member: MemberView) -> String {
        guard let time = member.roundTripMilliseconds,
            let tenths = Int(exactly: (time * 10).rounded())
        else { return "-" }
        return time == 0 || time >= 10
            ? "\(Int(time.rounded()))ms" : "\(tenths / 10).\(tenths % 10)ms"
    }
}
