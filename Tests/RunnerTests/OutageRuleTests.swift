// When a task is ended whose node has lost the store.

import LockLease
import Runner
import Testing
import Vocabulary

@Suite struct `A task whose node has lost the store` {
    private let start = Instant(unixSeconds: 1_800_000_000)

    /// All numbers are seconds, and times count from the last renewal.
    ///
    /// A task may go on while its session is trusted (6 s) and for its outage grace. It may also
    /// go on until 7 s before its successor, which leaves 5 s to stop it and a margin of 2 s.
    /// The wall clock has jumped by `clockStep`, which can only shorten that time. So `end` is
    /// `max(6 + grace, successor - 7 - max(0, clockStep))`.
    private static let table: [(successor: Int, grace: Int, clockStep: Int, end: Int)] = [
        (0, 0, 0, 6), (10, 0, 0, 6), (100, 0, 0, 93), (0, 60, 0, 66), (100, 60, 0, 93),
        (100, 0, -3_600, 93), (100, 0, 30, 63), (100, 60, 3_600, 66),
    ]

    @Test(arguments: table)
    func `ends before its successor is due`(successor: Int, grace: Int, clockStep: Int, end: Int) {
        func elapsed(_ seconds: Int) -> MonotonicInstant { .init(sinceBoot: .seconds(seconds)) }
        let key = RunKey(job: UID("j"), scheduledTime: start)
        var order = RunOrder(
            grant: Grant(
                run: RunID("r"),
                key: key,
                cause: .schedule,
                fence: FencingToken(1),
                digest: .zero
            ),
            name: ObjectKey(tenant: "t", kind: .job, name: "j"),
            spec: JobSpec(task: .shell(ShellTask(command: "true"))),
            node: NodeName("n1"),
            session: SessionID(1)
        )
        order.successorAt = start.advanced(by: .seconds(successor))
        order.spec.flow.outageGrace = .seconds(grace)
        // For each trusted session, find the first second at which the task has no time left.
        let ends = [SessionID(1), SessionID(2)].map { session -> Int? in
            let trust = SessionTrust(session: session, until: elapsed(6), term: .seconds(10))
            let rule = OutageRule(trust, at: start, elapsed(0))
            return (0...200).first { second in
                let wall = start.advanced(by: .seconds(second + clockStep))
                return rule.timeLeft(for: order, atMost: .seconds(1), at: wall, elapsed(second))
                    == .zero
            }
        }
        // The order belongs to session 1, so under session 2 its task ends at once.
        #expect(ends == [end, 0])
    }
}
