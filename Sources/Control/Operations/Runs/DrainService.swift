internal import LockLease
internal import Manifests
internal import Platform
package import Vocabulary

/// Drains nodes, so that they take no new runs, and kills what remains at a drain's deadline.
package struct DrainService: OperationService {
    package let editor: Editor

    /// Starts or stops draining a node; runs in progress continue.
    ///
    /// The node must be known, but need not be up. Runs that remain at `deadline` are killed. The
    /// caller needs a cluster-wide role, because nodes serve all tenants.
    ///
    /// - Returns: The node's drain setting as stored in the job list.
    /// - Throws: If the node does not exist, or its setting has changed in the meantime.
    /// - Complexity: One commit, and one or two reads of the store.
    package func drain(
        _ name: NodeName,
        _ isDraining: Bool = true,
        deadline: Instant? = nil,
        expecting expectation: ObjectExpectation = .anything,
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws -> ObjectRecord {
        try caller.require(.drainNode)
        let nodes =
            try await fleet.nodes
            + store.sessions().filter(\.isLive).map(\.node.name)
        guard nodes.contains(name) else {
            let near = name.text.nearest(among: nodes.map(\.text))
            throw Problems.edits.noSuchNode(name, near)
        }
        let key = NodeDocument.key(of: name)
        var version: EditExpectation?
        if expectation.requiresExactState {
            let present = try await editor.current(key)
            version = try expectation.edit(of: key, on: present)
            // A node has no object, and so no version, until its drain setting is first stored.
            if case .version? = version, present == nil {
                throw Problems.edits.nodeNeverDrained(name)
            }
        }
        let body = NodeDocument.body(isDraining: isDraining, deadline: deadline)
        let edit = Editor.put(body, as: key, expecting: version ?? .any)
        return try await editor.change(edit, as: caller, intent)
    }

    /// Kills the runs left on draining nodes after the deadline, except runs in Kubernetes Pods.
    ///
    /// Runs that wait for a person's approval are instead moved to another node, without waiting
    /// for the deadline. Both actions are attributed to the drain's author. Any number of masters
    /// may do this concurrently, because a run's first kill order wins.
    package func enforceDrainDeadlines() async throws {
        // The replica only supplies candidates. Each drain is confirmed against the store.
        var drained: [ObjectKey] = []
        try await editor.replica.forEach(.node, in: NodeDocument.tenant) {
            if NodeDocument.isDraining($0.body) { drained.append($0.key) }
        }
        guard !drained.isEmpty else { return }
        let live = Set(try await store.sessions().filter(\.isLive).map(\.node.name.text))
        try await drained.filter { live.contains($0.name) }.attemptEach { key in
            let node = NodeName(key.name)
            var filter = RunFilter()
            (filter.node, filter.states, filter.limit) = (node, [.open], 1_000)
            let open =
                try await store.runs(filter)
                + store.openTimerRuns(in: nil).filter { $0.node == node }
            guard !open.isEmpty, let drain = try await editor.current(key),
                NodeDocument.isDraining(drain.body)
            else { return }
            let isOverdue = NodeDocument.deadline(drain.body).map { $0 <= clock.now } ?? false
            // A node hands over its Pods itself.
            try await open.filter { $0.kill == nil && !$0.outlivesNode }.attemptEach { run in
                let cause = "drain of \(node)"
                let caller = Caller(onBehalfOf: drain.author, in: run.name.tenant, via: cause)
                if case .approval? = try await editor.replica.jobSpec(of: run.key.job)?.task {
                    try await runs.move(approval: run, as: caller)
                } else if isOverdue {
                    _ = try await runs.kill(run.id, cancellingTimer: false, as: caller)
                }
            }
        }
    }
}
