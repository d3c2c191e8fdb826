// Error messages for starting, approving and cancelling runs.

package import Vocabulary

extension Problems {
    package static let starts = StartProblems()
}

/// The refusals of starts, backfills, approvals and chains.
package final class StartProblems: Catalogue {
    package let onlyApproversStart = ProblemType<String, String, String>(
        "only-approvers-start",
        .notAllowed,
        "{job} comes after the approval {approval}, so only {approvers} may start it by hand.",
        hint: "Ask one of them, or start its chain: rota job graph {job}"
    )
    package let noScheduleToBackfill = ProblemType<String>(
        "no-schedule-to-backfill",
        .fieldInvalid,
        "{job} has no schedule, so no instants were due.",
        hint: "rota job run {job}"
    )
    package let backfillTooLong = ProblemType<Int, Int, Instant, Int>(
        "backfill-too-long",
        .tooLarge,
        """
        That stretch has more than {limit} instants: number {number} is {next}. Shorten it, or \
        say how many you want, at most {max}.
        """,
        hint: "--limit {max}, or --to {next}"
    )
    package let backfillTimeInvalid = Sentence<String>(
        "backfill-end-no-instant",
        "{field} is an instant, as in 2026-12-01T06:00:00Z"
    )
    package let toBeforeFrom = Sentence<Instant, Instant>(
        "to-before-from",
        "to is {to}, which is before from, {from}"
    )
    package let toInFuture = Sentence<Instant, Instant>(
        "to-still-to-come",
        "to is {to}, which is still to come; it is {now} now"
    )
    package let backfillLimitWrong = Sentence<Int>(
        "backfill-limit-wrong",
        "limit is a number from 1 to {max}"
    )
    package let notAnApproval = ProblemType<RunID>(
        "not-an-approval",
        .conflict,
        "Run {run} is no approval.",
        hint: "rota run show {run}"
    )
    package let onlyApproversDecide = ProblemType<[String]>(
        "only-approvers-answer",
        .notAllowed,
        "Only {approvers} may answer this."
    )
    package let reasonTooLong = PlainSentence("answer-too-long", "write at most 1000 bytes")
    package let runEnded = ProblemType<RunID, Reason>(
        "run-ended",
        .conflict,
        "Run {run} has ended already: {why}.",
        hint: "rota run tree {run}"
    )
    package let stepInProgress = ProblemType<String, String>(
        "instant-under-way",
        .conflict,
        "{job} runs for this instant, or waits to.",
        hint: "Wait for it, or end it: rota run tree {run}"
    )
    package let stepSucceeded = ProblemType<String, String>(
        "instant-went-well",
        .conflict,
        "{job} has gone well for this instant.",
        hint: "rota run retry {run} --again runs it once more, with the jobs after it"
    )
    package let stepNotReached = ProblemType<String, String>(
        "step-not-reached",
        .conflict,
        "The jobs before {job} have not ended as it wants for this instant.",
        hint: "See which: rota run tree {run}; retry those: rota run retry {run} --graph"
    )
    package let chainBusy = ProblemType<String, Instant>(
        "chain-busy",
        .conflict,
        "The chain of {job} has one instant at a time, and is busy with {instant}.",
        hint: "Wait for it: rota job graph {job} --at {instant}"
    )
    package let timeOvertaken = ProblemType<Instant, String>(
        "instant-overtaken",
        .conflict,
        "{instant} has been in the serial chain of {job} since, and may have left its data.",
        hint: "Retry its first job with --again. If nothing is shared: retry --again, mark --force"
    )
    package let againOrGraph = PlainProblemType(
        "again-or-graph",
        .badRequest,
        "again is for one job, and graph for all that has failed; give one of them."
    )
    package let timeRequired = PlainProblemType(
        "instant-needed",
        .badRequest,
        "Say with the parameter at which instant is to go on."
    )
    package let jobNotInChain = ProblemType<String, RunID>(
        "job-not-in-chain",
        .conflict,
        "{job} is not in the chain of run {run}.",
        hint: "rota run tree {run}"
    )
    package let approvalNotMarked = ProblemType<String, RunID>(
        "approval-not-marked",
        .conflict,
        "{job} is an approval, which only an answer can end.",
        hint: "Have it asked again: rota run retry {run} --graph"
    )
    package let markStateWrong = PlainSentence("mark-state-wrong", "write succeeded or skipped")
    package let markResultWrong = Sentence<String>(
        "mark-result-wrong",
        """
        {name} cannot be passed on; write names in small letters, and values of one line, of at \
        most 1 KiB each and 4 KiB together
        """
    )
    package let followerRefusesParameter = Sentence<String, String, String>(
        "follower-refuses-parameter",
        "{name} also goes to {job}, which takes {advice}"
    )
    package let scheduleParametersTooLarge = ProblemType<String, Int>(
        "schedule-parameters-too-large",
        .tooLarge,
        """
        The parameters of the schedule of {job} are copied to every job of its chain. That makes \
        {bytes} bytes, which the store does not take in one commit.
        """,
        hint: "write shorter values, or start every etcd server with a larger --max-request-bytes"
    )
    package let parametersTooLargeForChain = Sentence<Int>(
        "parameters-too-large-for-chain",
        "for all jobs of the chain these have more than {limit} bytes; write shorter ones"
    )
    package let plannedPauseNeedsEnd = Sentence<Instant>(
        "planned-pause-needs-end",
        "a pause that begins at {start} needs an end after that"
    )
    package let plannedTooFar = Sentence<Instant>(
        "planned-too-far",
        "{start} is more than a year away; write an earlier time"
    )
    package let tooManyPlannedPauses = ProblemType<String, Int>(
        "too-many-planned-pauses",
        .conflict,
        "{job} has {limit} planned pauses already, and may have no more.",
        hint: "Use a calendar, or take some back: rota job resume {job} --planned"
    )
    package let parallelOfSerial = Sentence<String>(
        "parallel-of-serial",
        "{job} is serial, so its chain has one instant at a time; leave parallel out"
    )
    package let backfillNotContinued = Sentence<String>(
        "backfill-not-continued",
        "{id} is no backfill of this job that goes on"
    )
    package let runInNoChain = ProblemType<RunID>(
        "run-in-no-chain",
        .conflict,
        "Run {run} is in no chain, and has no parts.",
        hint: "Leave --graph out"
    )
    package let pingNotStarted = ProblemType<String>(
        "ping-not-started",
        .conflict,
        "{job} waits for pings from outside, and a start by hand is none.",
        hint: "Have it pinged, or: rota incident ack {job}"
    )
    package let runInProgress = ProblemType<RunID>(
        "run-under-way",
        .conflict,
        "Run {run} is still under way.",
        hint: "rota run kill {run}"
    )
    package let jobOfRunDeleted = ProblemType<RunID, String>(
        "job-of-run-deleted",
        .conflict,
        "The job that run {run} was of is deleted.",
        hint: "rota job run {job} starts the one that has its name now, if any"
    )
    package let noSuchStart = ProblemType<String, String>(
        "no-such-start",
        .notFound,
        "No start {id} waits in tenant {tenant}; it may have begun.",
        hint: "rota run list"
    )
    package let tooManyStartsWait = ProblemType<Int, String, Int, Int>(
        "too-many-starts-wait",
        .quota,
        """
        {count} starts of {job} wait already, and this would add {more}; at most {limit} may wait.
        """,
        hint: "Let them run, or take them back: rota job cancel {job}"
    )
}
