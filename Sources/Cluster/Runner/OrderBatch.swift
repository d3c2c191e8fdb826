internal import Documents
internal import LockLease
internal import Messages
internal import Vocabulary

/// The small orders, of any jobs, that a node sends to its runner in one message.
///
/// They are encoded as their definitions and a table of what differs between runs.
package struct OrderBatch: Equatable, Sendable {
    private enum Key: String { case definitions, runs }

    /// The limit on the definitions, secrets and inputs together.
    ///
    /// Larger orders are sent one by one, so that renewals and other tenants can pass between them.
    static let byteLimit = 8 << 10
    /// The most orders or reports in one message.
    package static let countLimit = 64

    /// The orders; a decoded batch has none if all of them are ``unreadable``.
    package private(set) var orders: [RunOrder] = []
    /// The runs whose encoded orders this release cannot execute; they are not in ``orders``.
    private(set) var unreadable: [RunID] = []

    /// Takes the leading `candidates` that fit into a message; `nil` if not even the first does.
    package init?(leading candidates: ArraySlice<RunOrder>) {
        var bytes = 0
        orders.reserveCapacity(min(candidates.count, Self.countLimit))
        for order in candidates.prefix(Self.countLimit) {
            bytes += order.grant.inputs.byteCount
            if orders.last?.sharesDefinition(with: order) != true { bytes += order.definitionBytes }
            guard bytes <= Self.byteLimit else { break }
            orders.append(order)
        }
        guard !orders.isEmpty else { return nil }
    }

    /// Stands for an order that was sent alone, and that this release cannot execute.
    init(unreadable run: RunID) { unreadable = [run] }

    /// The orders, split wherever the definition changes.
    private var groups: [ArraySlice<RunOrder>] {
        let starts = orders.indices.filter {
            $0 == 0 || !orders[$0 - 1].sharesDefinition(with: orders[$0])
        }
        return zip(starts, starts.dropFirst() + [orders.count]).map { orders[$0..<$1] }
    }

    /// The JSON of each order, which is complete without the others and has no secrets.
    var separateOrders: [[UInt8]] {
        groups.flatMap { group in
            let shared = group[group.startIndex].sharedValue.object ?? [:]
            return FieldRow.objects(of: group.map(\.row), with: shared)
        }
    }

    /// The message to the runner, with the values of the secrets.
    var value: Value {
        var definitions: [Value] = []
        var rows: [FieldRow<RunOrder.Column>] = []
        for group in groups {
            for order in group {
                var row = order.row
                row[.definition] = .of(definitions.count)  // The index of the one appended below.
                rows.append(row)
            }
            let first = group[group.startIndex]
            definitions.append(first.secrets.added(to: first.sharedValue))
        }
        let members: KeyedMapping<Key> = [
            .definitions: .array(definitions), .runs: FieldRow.table(of: rows),
        ]
        return members.value
    }

    /// Decodes the orders that this release can execute; `nil` if `value` has no table of runs.
    init?(_ value: Value) {
        let members = KeyedMapping<Key>(value)
        let definitions = members.items(.definitions).map {
            (fields: RunOrder.SharedFields($0), secrets: DecryptedSecrets(in: $0))
        }
        let rows = FieldRow<RunOrder.Column>.rows(in: members[.runs] ?? .null)
        guard !rows.isEmpty else { return nil }
        orders.reserveCapacity(rows.count)
        for row in rows {
            let index = Int(row[.definition]?.integer ?? -1)
            guard definitions.indices.contains(index), let fields = definitions[index].fields,
                var order = RunOrder(row, sharing: fields)
            else {
                unreadable.append(RunID(row.text(.run)))
                continue
            }
            order.secrets = definitions[index].secrets
            orders.append(order)
        }
    }
}

extension RunOrder {
    fileprivate var definitionBytes: Int {
        secrets.values.values.reduce(body.bytes?.count ?? specText.utf8.count) {
            $0 + $1.utf8.count
        }
    }

    /// Whether the orders have the same ``SharedFields`` and secrets.
    fileprivate func sharesDefinition(with other: RunOrder) -> Bool {
        guard grant.digest == other.grant.digest, name == other.name, node == other.node,
            session == other.session, secrets == other.secrets
        else { return false }
        // Compare the stored bodies, or the fields if the node has adapted this order's spec.
        return body.bytes.map { $0 == other.body.bytes } ?? (shared == other.shared)
    }
}
