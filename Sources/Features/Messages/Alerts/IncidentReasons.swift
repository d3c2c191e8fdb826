// Why incidents are opened.

package import Vocabulary

extension Reasons {
    package static let incidents = IncidentReasons()
}

/// Incident reasons, where "it" is the affected job, member or store; they are stored as text and
/// read back by ``StoredSentences``.
package final class IncidentReasons: Catalogue {
    package let timeSkipped = Sentence<Instant, String, String>(
        "instant-skipped",
        "{at} was skipped ({why}); see rota why {job} --at {at}"
    )
    package let chainPaused = Sentence<Instant>(
        "chain-cut",
        "it was paused when its turn came in the chain of {at}"
    )
    package let upstreamLate = Sentence<Instant, String>(
        "chain-starved",
        "{at} was skipped, since {job} did not end in time"
    )
    /// Only incidents that release 0.4.0 has stored have this reason.
    package let startOverdue = Sentence<Instant, String>(
        "start-overdue",
        "it was due at {due}; see rota why {job} --at {due}"
    )
    package let noNodeMatches = Sentence<Instant>(
        "start-homeless",
        "it was due at {due}, and no node matches it"
    )
    package let noNodeEligible = Sentence<Instant, String>(
        "start-barred",
        "it was due at {due}, and no node may run it: {nodes}"
    )
    package let alwaysReplaced = Sentence<Int>(
        "always-replaced",
        "{count} runs in a row were replaced before they could end"
    )
    package let killedByDrain = Sentence<NodeName>(
        "killed-by-drain",
        "it was killed at the deadline of the drain of {node}"
    )
    package let leftoversUnstated = Sentence<String>(
        "leftovers-unstated",
        "its command succeeded, but {what}. Set shell.leftovers to wait, leave or end"
    )
    package let stillRunning = Sentence<NodeName>("still-running", "it is still running on {node}")
    package let stillWaiting = Sentence<RunID>(
        "still-waiting",
        "it still waits: rota run approve {run}"
    )
    package let approvalWanted = Sentence<RunID>(
        "approval-wanted",
        "it waits for a person: rota run approve {run}"
    )
    package let jobUnreadable = PlainSentence(
        "job-unreadable",
        "cannot be read, and does not start"
    )
    package let appHasNoWorker = Sentence<String>(
        "app-has-no-worker",
        "the app {app} has jobs, and no worker"
    )
    package let channelFails = Sentence<String, String>(
        "channel-fails",
        "the channel {channel} does not take messages: {answer}"
    )
    package let memberFailed = PlainSentence(
        "member-failed",
        "it does not answer; its jobs move to other nodes, or wait if no other may run them"
    )
    package let masterFailed = PlainSentence(
        "master-failed",
        "it does not answer; jobs run without it"
    )
    package let clockSkewed = PlainSentence(
        "left-the-race",
        "its clock is wrong, so it starts no runs"
    )
    package let diskFull = PlainSentence(
        "disk-full",
        "its disk is full: what its runs print is no longer kept"
    )
    package let endsLate = PlainSentence(
        "ends-late",
        "runs have ended on it, and the store does not record that"
    )
    package let checkFails = PlainSentence(
        "check-fails",
        "a check fails; an operator of the cluster sees which with rota doctor"
    )
    package let sessionUnrenewed = PlainSentence(
        "session-unrenewed",
        "the node cannot renew its session in the store, so it cannot start runs"
    )
    package let noNodeAlive = PlainSentence("no-node-alive", "no node is alive, so no job starts")
    package let noRunnerResponds = PlainSentence(
        "no-runner-answers",
        "no job can start: no node's runner (the process that executes its tasks) is responding"
    )
    package let storeUnreachable = Sentence<NodeName>(
        "store-unreached",
        "{member} cannot reach it, and starts no run"
    )
    package let storeRefusesWrites = Sentence<NodeName, String>(
        "store-refuses-writes",
        "{member} cannot write to it, and starts no run: {error}"
    )
    package let timersExpired = Sentence<Int>(
        "timers-expired",
        "timers that have expired without a start: {count}"
    )
    package let timersFull = Sentence<Int, Int>(
        "timers-full",
        """
        new timers and webhooks are refused: the tenant's quota timers={limit} is used up, {count} \
        of it by this job
        """
    )
}

extension Incident {
    private static let reasons = StoredSentences(
        of: Reasons.incidents,
        formerly: [
            "left-the-race": "it has left the race: its clock is off",
            "member-failed": "it does not answer; its jobs go to the nodes that are left",
            "instant-skipped": "{at} was skipped ({why}); see rota why {job}",
            "start-overdue": "it was due at {due}; see rota why {job}",
        ]
    )

    /// Why the incident is open, as a coded reason; a run's own reason is passed through.
    package var reason: Reason {
        codedReason.flatMap(Reason.init(decoding:))
            ?? Self.reasons.reason(parsing: facts[Self.reasonFact] ?? "")
    }
}
