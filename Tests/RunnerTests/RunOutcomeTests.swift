import Platform
import Testing
import Vocabulary

@testable import Runner

@Suite struct `A task that ends while Rota stops it` {
    struct Row: Sendable {
        var stop = RunMachine.Event.sessionLost(grace: nil)
        let ending: RunMachine.Ending
        /// Whether a container's exit or an executor's callback was known before the stop.
        var hasExited = false
        /// Whether the task sends a request, whose effects a stop cannot take back.
        var isRequest = false
        let state: RunState
        /// Whether the outcome says that the loss of the session certainly cut the task short.
        var isStoppedInOutage = false
    }

    private static let kill = RunMachine.Event.kill(author: "li", grace: nil)

    /// The stop is the loss of the session unless a row names another.
    ///
    /// After a lost session, an ending that the stop cannot have caused counts: an earlier exit, a
    /// response, a statement's result or a report. After any other the run is lost.
    /// A kill overrides even a response.
    private static let rows = [
        Row(ending: .exit(.signal(15)), state: .lost, isStoppedInOutage: true),
        Row(ending: .exit(.code(143)), state: .lost, isStoppedInOutage: true),
        // It may have obeyed TERM, or have done all its work.
        Row(ending: .exit(.code(0)), state: .lost),
        Row(ending: .failed(Reason.relaying("cancelled")), isRequest: true, state: .lost),
        Row(ending: .abandoned("no response"), state: .lost),
        Row(ending: .exit(.code(0)), hasExited: true, state: .succeeded),
        Row(ending: .exit(.code(3)), hasExited: true, state: .failed),
        Row(ending: .exit(.httpStatus(204)), state: .succeeded),
        Row(ending: .exit(.httpStatus(503)), state: .failed),
        Row(ending: .judged(nil, failure: nil), state: .succeeded),
        Row(ending: .noRows, state: .skipped),
        Row(ending: .reported(.succeeded, nil), state: .succeeded),
        Row(ending: .reported(.failed, nil), state: .failed),
        Row(stop: .shutdown(grace: .zero), ending: .exit(.signal(15)), state: .lost),
        Row(stop: kill, ending: .exit(.code(0)), state: .killed),
        Row(stop: kill, ending: .exit(.httpStatus(204)), state: .killed),
    ]

    @Test(arguments: rows)
    func `keeps its own outcome, unless the stop may have caused that`(_ row: Row) throws {
        var machine = RunMachine(modified(RunMachine.Rules()) { $0.isRequest = row.isRequest })
        let now = MonotonicInstant(sinceBoot: .zero)
        for event in [RunMachine.Event.granted, .started] { _ = machine.handle(event, at: now) }
        machine.hasTaskExited = row.hasExited
        for event in [row.stop, .ended(row.ending)] { _ = machine.handle(event, at: now) }
        let (state, ending) = machine.outcome
        #expect(state == row.state)
        #expect(ending.isStoppedInOutage == row.isStoppedInOutage)
    }
}
