// Taking a node out of the race for runs, and back in.

internal import LockLease
internal import Manifests
package import Vocabulary

extension Operations {
    /// Has a node take no more runs, or take them again; those under way go on.
    ///
    /// - Parameters:
    ///   - name: A node that is known, whether it is up or not.
    ///   - isDraining: Whether it is to take no more.
    ///   - expectation: What was wished of it last.
    ///   - caller: Who wants it; he must be of all tenants, since nodes serve all of them.
    ///   - intent: Whether to do it, or only to see what it would come to.
    /// - Returns: The wish as the list has it.
    /// - Throws: That there is no such node, or that others have wished something since.
    /// - Complexity: One commit, and one read of the store if a version is expected.
    package func drain(
        _ name: NodeName,
        _ isDraining: Bool = true,
        expecting expectation: ObjectExpectation = .anything,
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws(Problem) -> ObjectRecord {
        try caller.demand(.drainNode)
        let nodes = fleet.nodes
        guard nodes.contains(name) else {
            let near = name.text.nearest(among: nodes.map(\.text))
            throw Problem(
                .notFound,
                "There is no node \(name).",
                hint: near.map { "Did you mean \($0)?" } ?? "rota node list"
            )
        }
        let key = NodeDocument.key(of: name)
        let present = expectation.isBased ? try await editor.current(key) : nil
        let version = expectation.isBased ? try expectation.edit(of: key, on: present) : nil
        if case .version? = version, present == nil {
            throw Problem(
                .changed,
                "Nobody has drained \(name) yet, so that it has no version that it could be at.",
                hint: "rota node list, then repeat your change"
            )
        }
        let edit = ObjectEdit(
            key: key,
            expecting: version ?? .any,
            uid: Editor.newUID(),
            change: .put(body: NodeDocument.body(isDraining: isDraining), gate: nil)
        )
        return try await editor.change(edit, as: caller, intent)
    }
}
