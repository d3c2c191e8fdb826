import Testing
import Vocabulary

@Suite struct `The end of a run` {
    private let shell = TaskSpec.shell(ShellTask(command: "true"))
    private let worker = TaskSpec.worker(WorkerTask(app: "billing", handler: "close"))

    /// Why the end of a run is unconfirmed, or `nil` if it is certain.
    ///
    /// `task` is `nil` if the job is gone.
    /// `reason` is the text of an old record, from which the facts are inferred.
    private func doubt(_ state: RunState, _ reason: String, _ task: TaskSpec?) -> UnconfirmedEnd? {
        doubt(state, RunEnding(legacyText: reason), task)
    }

    private func doubt(_ state: RunState, _ ending: RunEnding, _ task: TaskSpec?) -> UnconfirmedEnd?
    {
        let run = RunRecord(
            id: RunID("A"),
            key: RunKey(job: UID("u"), scheduledTime: .epoch),
            name: ObjectKey(tenant: "acme", kind: .job, name: "a"),
            cause: .schedule,
            fence: FencingToken(1),
            revision: .zero,
            node: NodeName("n1"),
            session: SessionID(1),
            state: state,
            claimedAt: .epoch,
            ending: ending
        )
        return UnconfirmedEnd(of: run, isLost: state == .lost, task: task)
    }

    @Test(arguments: [
        "", "node n1 was lost", "node n1 ended its session", "the store was restored and accepted",
        "a reason of a later release",
    ])
    func `is unconfirmed if another node has closed it`(reason: String) {
        #expect(doubt(.lost, reason, shell) == .nodeSilent)
        #expect(doubt(.lost, reason, worker) == .handlerSilent)
    }

    @Test(arguments: ["its node was stopped", "the runner of its node was ended"])
    func `is proven by its runner only for work that was done there`(reason: String) {
        #expect(doubt(.lost, reason, shell) == nil)
        #expect(doubt(.lost, reason, worker) == .handlerSilent)
        #expect(doubt(.lost, reason, nil) == .nodeSilent)
    }

    @Test func `is proven if it never began, or its handler has said so`() {
        #expect(
            doubt(.lost, "not started: its node never received the response to its claim", worker)
                == nil
        )
        #expect(doubt(.lost, "its worker w/1 has given it up", worker) == nil)
        #expect(doubt(.lost, "its worker w/1 has gone silent", nil) == .handlerSilent)
        for state in RunState.allCases where state != .lost {
            #expect(doubt(state, "", nil) == nil)
        }
    }

    @Test func `is confirmed for a lost run once its handler has stopped`() {
        let task = TaskSpec.worker(WorkerTask(app: "billing", handler: "close"))
        let reason = "the runner of its node was ended"
        #expect(doubt(.lost, reason, task) == .handlerSilent)
        #expect(doubt(.lost, "\(reason); \(Reasons.endings.handlerStopped().text)", task) == nil)
    }

    @Test func `is unconfirmed after a kill that left processes`() {
        #expect(
            doubt(.killed, "killed by li; \(Reasons.endings.survivedKill().text)", nil)
                == .survivedKill
        )
        #expect(
            doubt(.timedOut, "late; \(Reasons.endings.handlerUnconfirmed().text)", nil)
                == .handlerSilent
        )
    }

    @Test(arguments: [
        "not started: so says the task", "it has given it up", "its node was stopped",
        "its server has not confirmed the end", "node n1 was lost",
    ])
    func `does not depend on its wording once the facts are recorded`(text: String) {
        for recorded in UnconfirmedEnd.allCases + [nil] {
            let ending = RunEnding(.relaying(text), unconfirmedEnd: recorded)
            #expect(doubt(.lost, ending, shell) == recorded)
            #expect(doubt(.lost, ending.replacingText(with: "***"), shell) == recorded)
            #expect(ending.reason?.code == "relayed")
        }
    }

    @Test func `keeps no masked text among its values`() {
        let ending = RunEnding(Reasons.endings.podFailed("hunter2"))
        #expect(ending.replacingText(with: "failed: ***").reason == .relaying("failed: ***"))
    }

    @Test func `has the same codes as an old record with the same notes`() {
        let ending = RunEnding(Reasons.endings.killed("li"))
            .adding(note: Reasons.endings.termIgnored(.seconds(3)))
            .adding(note: Reasons.endings.survivedKill())
        #expect(ending.reason == RunEnding(legacyText: ending.text).reason)
    }
}
