// One member as a row, the same for nodes and for the whole cluster.

internal import API
internal import Gossip
internal import Vocabulary

/// Columns about members, and what stands in them.
struct MemberTable {
    /// How much of a member is shown.
    enum Breadth {
        case brief, whole
    }

    private struct Field: Sendable {
        let column: TextTable.Column
        let cell: @Sendable (MemberView) -> Cell
    }

    private let fields: [Field]

    /// `clocks`: Also off wide tables: who asks for the cluster's state wants to see them.
    init(_ breadth: Breadth, clocks: Bool) {
        var fields = Self.always
        if breadth == .whole || clocks { fields += Self.measured }
        if breadth == .whole { fields += Self.descriptions }
        self.fields = fields
    }

    func table(_ members: [MemberView]) -> TextTable {
        var table = TextTable(fields.map(\.column))
        table.rows = members.map { member in fields.map { $0.cell(member) } }
        return table
    }

    private static let always = [
        Field(column: .elastic("NAME")) { Cell($0.name.text, .bold) },
        Field(column: .fixed("ROLE")) { Cell($0.role.text) },
        Field(column: .fixed("STATE")) { StateSign.cell(stateWord($0)) },
        Field(column: .fixed("RUNS")) { Cell(runs($0)) },
        Field(column: .fixed("REVISION")) { Cell($0.revision.description) },
        Field(column: .fixed("BEHIND")) { behind($0) },
    ]

    private static let measured = [
        Field(column: .fixed("CLOCK")) { clock($0) },
        Field(column: .optional("RTT")) { Cell(roundTrip($0)) },
        Field(column: .optional("KEY")) { Cell($0.key.map { "\($0)" } ?? "-") },
    ]

    private static let descriptions = [
        Field(column: .optional("ZONES")) { Cell(orDash($0.zoneData)) },
        Field(column: .fixed("VERSION")) { Cell(orDash($0.release)) },
        Field(column: .fixed("ADDRESS")) { Cell(orDash($0.address)) },
        Field(column: .optional("GOSSIP")) { Cell(orDash($0.gossipAddress)) },
        Field(column: .elastic("TAGS")) { Cell(tags($0)) },
    ]

    /// What matters most of it, in one word.
    private static func stateWord(_ member: MemberView) -> String {
        guard member.state == .alive else { return member.state.text }
        if member.isStale { return "stale" }
        return member.isDraining ? "draining" : member.state.text
    }

    private static func runs(_ member: MemberView) -> String {
        guard member.role != .master else { return "-" }
        return "\(member.openRuns)" + (member.load.map { "/\($0.slots)" } ?? "")
    }

    private static func behind(_ member: MemberView) -> Cell {
        guard let count = member.lag else { return Cell("-", .dim) }
        return count == 0 ? Cell("0") : Cell("\(count)", .warning)
    }

    /// Such as `+12ms`: how far it is ahead of the answering master's.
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

    private static func tags(_ member: MemberView) -> String {
        member.tags.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }.joined(
            separator: ","
        )
    }

    private static func orDash(_ text: String) -> String { text.isEmpty ? "-" : text }
}
