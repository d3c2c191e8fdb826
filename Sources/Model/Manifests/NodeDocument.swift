// What the list says about a node: whether it is to take no more runs.

internal import Documents
package import Vocabulary

/// The body of a `node` object.
package enum NodeDocument {
    package static let tenant = "system"

    /// Where the wishes about the node called `name` are kept.
    package static func key(of name: NodeName) -> ObjectKey {
        ObjectKey(tenant: tenant, kind: .node, name: name.text)
    }

    package static func body(isDraining: Bool, deadline: Instant? = nil) -> [UInt8] {
        var fields: [String: Value] = ["draining": .bool(isDraining)]
        fields["deadline"] = deadline.map { .of($0) }
        return JSON.bytes(.object(fields))
    }

    /// When the runs are killed that a draining node still has; `nil`: never.
    package static func deadline(_ body: [UInt8]) -> Instant? {
        JSON.parseIfValid(body)?["deadline"]?.instant
    }

    package static func isDraining(_ body: [UInt8]) -> Bool {
        JSON.parseIfValid(body)?["draining"]?.bool ?? false
    }
}
