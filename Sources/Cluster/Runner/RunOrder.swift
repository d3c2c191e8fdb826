// What a manager is asked to run, and what it answers.

package import LockLease
package import Vocabulary

/// A granted run with the body that may be run.
package struct RunOrder: Equatable, Sendable {
    package var grant: Grant
    package let name: ObjectKey
    package var spec: JobSpec { didSet { body = StoredBody() } }
    /// Spares writing ``spec`` anew.
    package var body = StoredBody()
    package let node: NodeName
    /// The session that claimed it; its end is reported under it.
    package let session: SessionID
    /// The values of the tenant's secrets that it names; its document, as in the journal, has none.
    package var secrets = OpenedSecrets()
    /// The name of the Pod that an earlier run has created for this one.
    package var adoptedPod: String?
    /// The earliest time at which a run that must not overlap with this one could begin elsewhere.
    ///
    /// A past time means: as soon as this run is taken over.
    package var successorAt = Instant.epoch
    /// `nil` from a node before release 0.4.0, and if the host lacks the zone.
    package var localTime: LocalTime?

    package init(
        grant: Grant,
        name: ObjectKey,
        spec: JobSpec,
        node: NodeName,
        session: SessionID
    ) {
        self.grant = grant
        self.name = name
        self.spec = spec
        self.node = node
        self.session = session
    }
}

extension RunOrder {
    /// Whether encoding it takes only microseconds.
    package var isBrief: Bool {
        body.bytes?.count ?? .max <= 2_048 && grant.inputs.isEmpty && secrets.values.isEmpty
    }
}

/// What became of a run; exactly one per order.
package struct RunReport: Equatable, Sendable {
    package let run: RunID
    package let key: RunKey
    package let fence: Fence
    /// Never ``RunState/open``.
    package let state: RunState
    package let exit: ExitStatus?
    package let ending: RunEnding
    /// What its task has printed with `::set`.
    package var results: [String: String] = [:]
    /// Those that are not among them.
    package var dropped: [String: ResultLoss] = [:]
    /// When its handler wants the next attempt; below zero: never.
    package var retry: Duration?
    /// Whether it has left no log at all, as a timer's run does that goes well without a word.
    package var isSilent = false
    /// Whether its Pod is gone or can never start, so that there is none to take over.
    package var hasNoPod = false

    package init(
        run: RunID,
        key: RunKey,
        fence: Fence,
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

    /// Why it ended as it did, in words; empty for a success.
    package var reason: String { ending.text }

    /// The report of `grant`.
    package init(_ grant: Grant, _ state: RunState, _ exit: ExitStatus?, _ ending: RunEnding) {
        self.init(
            run: grant.run,
            key: grant.key,
            fence: grant.fence,
            state: state,
            exit: exit,
            ending: ending
        )
    }
}
