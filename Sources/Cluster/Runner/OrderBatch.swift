// Several runs of one job that a node sends to its runner in one message.

internal import Documents
internal import LockLease
internal import Messages
internal import Vocabulary

/// Orders that share a definition, a session and secrets, all of which are encoded only once.
package struct OrderBatch: Equatable, Sendable {
    private enum Key: String { case shared, runs }

    /// The limit on the definition, and on the inputs of all orders together.
    ///
    /// Larger orders are sent one by one, so that renewals and other tenants can pass between them.
    private static let byteLimit = 8 << 10

    /// At least one order.
    package let orders: [RunOrder]
    private let shared: Value
    private let runs: [Value]

    /// Takes the leading `candidates` that can share a message; `nil` if there are fewer than two.
    package init?(leading candidates: ArraySlice<RunOrder>) {
        guard let first = candidates.first else { return nil }
        var inputBytes = first.inputBytes
        let others = candidates.dropFirst().prefix { order in
            inputBytes += order.inputBytes
            return inputBytes <= Self.byteLimit && order.canShareMessage(with: first)
        }
        guard !others.isEmpty, first.specText.utf8.count <= Self.byteLimit else { return nil }
        orders = Array(candidates.prefix(1 + others.count))
        shared = first.sharedValue
        runs = orders.map(\.row.array)
    }

    var value: Value {
        let members: KeyedMapping<Key> = [.shared: shared, .runs: .array(runs)]
        return orders[0].secrets.added(to: members.value)
    }

    /// Decodes a batch; `nil` unless this release can execute all of its orders.
    init?(_ value: Value) {
        let members = KeyedMapping<Key>(value)
        shared = members[.shared] ?? .null
        runs = members.items(.runs)
        guard let fields = RunOrder.SharedFields(shared) else { return nil }
        let secrets = DecryptedSecrets(in: value)
        orders = runs.compactMap { run in
            var order = RunOrder(FieldRow(run), sharing: fields)
            order?.secrets = secrets
            return order
        }
        guard !orders.isEmpty, orders.count == runs.count else { return nil }
    }

    /// The journal entry of each order, which is complete without the others.
    ///
    /// Its fields have names, so that an earlier release can recover the run after a rollback.
    var intents: [RunJournal.Intent] {
        let sharedMembers = JSON.bytes(shared).dropFirst()
        return zip(orders, runs).map { order, run in
            var encoded = FieldRow<RunOrder.Column>(run).objectJSON
            // This joins the two JSON objects into one.
            encoded[encoded.count - 1] = UInt8(ascii: ",")
            encoded += sharedMembers
            return RunJournal.Intent(order, encodedAs: encoded)
        }
    }
}

extension RunOrder {
    fileprivate func canShareMessage(with other: RunOrder) -> Bool {
        guard grant.digest == other.grant.digest, name == other.name, node == other.node,
            session == other.session, secrets == other.secrets
        else { return false }
        // An order loses its stored body when the node adapts its spec for the run.
        return body.bytes.map { $0 == other.body.bytes } ?? (shared == other.shared)
    }
}
