// The start orders and outcome reports between a node and its runner.

package import LockLease
package import Vocabulary

/// A node's instruction to its runner to start a run: the store's permission and the job's spec.
package struct RunOrder: Equatable, Sendable {
    package var grant: Grant
    package let name: ObjectKey
    private(set) var shared: SharedSpec
    package var spec: JobSpec {
        // A getter would copy the whole spec for each field that is read.
        _read { yield shared.spec }
        set { (shared, body) = (SharedSpec(newValue), StoredBody()) }
    }
    /// The stored encoding of ``spec``, which avoids encoding it again.
    package var body = StoredBody()
    package let node: NodeName
    /// The node's lease in the store under which the run was claimed and its end is reported.
    package let session: SessionID
    /// The values of the tenant secrets that the job uses; omitted from its JSON and the journal.
    package var secrets = DecryptedSecrets()
    /// The name of the existing Kubernetes Pod that this run takes over instead of creating one.
    package var adoptedPod: String?
    /// The earliest time at which a run that must not overlap with this one could begin elsewhere.
    ///
    /// A task may continue through a store outage until shortly before this time. A past time, like
    /// the default, grants no extra time: such a run could begin as soon as the other nodes
    /// consider this one lost.
    package var successorAt = Instant.epoch
    /// The scheduled time in the job's time zone.
    ///
    /// It is `nil` from nodes before 0.4.0, or if the host lacks the zone.
    package var localTime: LocalTime?

    package init(grant: Grant, name: ObjectKey, spec: JobSpec, node: NodeName, session: SessionID) {
        self.init(grant: grant, name: name, sharing: SharedSpec(spec), node: node, session: session)
    }

    package init(
        grant: Grant,
        name: ObjectKey,
        sharing spec: SharedSpec,
        node: NodeName,
        session: SessionID
    ) {
        self.grant = grant
        self.name = name
        shared = spec
        self.node = node
        self.session = session
    }
}

extension RunOrder {
    /// The deadline of an approval that has already waited on another node.
    var deadlineOfMovedApproval: Instant? {
        guard case .approval(let task) = spec.task, let start = grant.waitStart else { return nil }
        return start + task.deadline
    }

    /// Whether the order is small enough to encode in microseconds.
    package var isSmall: Bool {
        (body.bytes?.count ?? .max) <= 2_048 && grant.inputs.byteCount <= 1_024
            && secrets.values.isEmpty
    }

    package var isHTTPCall: Bool { if case .http = spec.task { true } else { false } }
}

/// The outcome of a run; there is exactly one per order.
package struct RunReport: Equatable, Sendable {
    package let run: RunID
    package let key: RunKey
    package let fence: FencingToken
    /// Never ``RunState/open``.
    package let state: RunState
    package let exit: ExitStatus?
    package let ending: RunEnding
    /// The results that the task printed with `::set`.
    package var results: [String: String] = [:]
    /// The results that were left out of `results`, each with the reason.
    package var dropped: [String: ResultLoss] = [:]
    package var retry: RetryAdvice?
    /// Whether the run left no log, as when a timer's run succeeds without output.
    package var isSilent = false
    /// Whether its Pod is gone or can never start, so that there is none to take over.
    package var hasNoPod = false

    package init(
        run: RunID,
        key: RunKey,
        fence: FencingToken,
        state: RunState,
        exit: ExitStatus?,
        ending: RunEnding
    ) {
        self.run = run
        self.key = key
        self.fence = fence
        self.state = state
        self.exit = exit
        self.ending = ending
    }

    /// Why the run ended as it did, in words; empty for a success.
    package var reason: String { ending.text }

    package init(_ grant: Grant, _ state: RunState, _ exit: ExitStatus?, _ ending: RunEnding) {
        let (run, key, fence) = (grant.run, grant.key, grant.fence)
        self.init(run: run, key: key, fence: fence, state: state, exit: exit, ending: ending)
    }
}
