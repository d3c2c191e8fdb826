internal import Documents
package import Vocabulary

/// The JSON body of a `node` object in the job list, which says whether the node is draining.
package enum NodeDocument {
    /// The reserved tenant under which node objects are stored.
    package static let tenant = "system"

    package static func key(of name: NodeName) -> ObjectKey {
        ObjectKey(tenant: tenant, kind: .node, name: name.text)
    }

    package static func body(isDraining: Bool, deadline: Instant? = nil) -> [UInt8] {
        var fields: [String: Value] = ["draining": .bool(isDraining)]
        fields["deadline"] = deadline.map { .of($0) }
        return JSON.bytes(.object(fields))
    }

    /// The time at which a draining node's remaining runs are killed; `nil` for never.
    package static func deadline(_ body: [UInt8]) -> Instant? {
        JSON.parseIfValid(body)?["deadline"]?.instant
    }

    package static func isDraining(_ body: [UInt8]) -> Bool {
        JSON.parseIfValid(body)?["draining"]?.bool ?? false
    }
}
