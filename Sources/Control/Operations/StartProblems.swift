// Error messages for starting, approving and cancelling runs.

package import Vocabulary

extension Problems {
    package static let starts = StartProblems()
}

/// The errors of requests about starts, backfills, approvals and chains.
package final class StartProblems: Catalogue {
    package let onlyApproversStart = ProblemType<String, String, String>(
        "only-approvers-start",
        .notAllowed,
        "{job} comes after the approval {approval}, so only {approvers} may start it manually.",
        hint: "Ask one of them, or start the chain's first job. To find it: rota job graph {job}"
    )
    package let noScheduleToBackfill = ProblemType<String>(
        "no-schedule-to-backfill",
        .fieldInvalid,
        "{job} has no schedule, so there is nothing to backfill.",
        hint: "rota job run {job}"
    )
    package let backfillTooLong = ProblemType<Int, Int, Instant, Int>(
        "backfill-too-long",
        .tooLarge,
        """
        That range has more than {limit} scheduled times, the default limit for a backfill. The \
        first one over the limit is number {number}, at {next}. Shorten the range, or set a limit \
        of up to {max}.
        """,
        hint: "--limit {max}, or a --to before {next}"
    )
    package let backfillTimeInvalid = Sentence<String>(
        "backfill-end-no-instant",
        "{field} must be a time such as 2026-12-01T06:00:00Z"
    )
    package let toBeforeFrom = Sentence<Instant, Instant>(
        "to-before-from",
        "to ({to}) is earlier than from ({from})"
    )
    package let toInFuture = Sentence<Instant, Instant>(
        "to-still-to-come",
        "to ({to}) is in the future; the current time is {now}"
    )
    package let backfillLimitWrong = Sentence<Int>(
        "backfill-limit-wrong",
        "limit must be a number from 1 to {max}"
    )
    package let notAnApproval = ProblemType<RunID>(
        "not-an-approval",
        .conflict,
        "Run {run} is not an approval request, so it cannot be approved or refused.",
        hint: "rota run show {run}"
    )
    package let onlyApproversDecide = ProblemType<[String]>(
        "only-approvers-answer",
        .notAllowed,
        "Only {approvers} may approve or refuse this run."
    )
    package let reasonTooLong = PlainSentence("answer-too-long", "must be at most 1000 bytes")
    package let runEnded = ProblemType<RunID, Reason>(
        "run-ended",
        .conflict,
        "Run {run} has ended already: {why}.",
        hint: "rota run tree {run}"
    )
    package let stepInProgress = ProblemType<String, String>(
        "instant-under-way",
        .conflict,
        "{job} is already running or waiting to run for this scheduled time.",
        hint: "Wait for it to finish, or kill it. To find it: rota run tree {run}"
    )
    package let stepSucceeded = ProblemType<String, String>(
        "instant-went-well",
        .conflict,
        "{job} has already finished without failure for this scheduled time.",
        hint: "rota run retry {run} --again runs it once more, with the jobs after it"
    )
    package let stepNotReached = ProblemType<String, String>(
        "step-not-reached",
        .conflict,
        """
        The upstream jobs of {job} have not ended with the required outcomes for this scheduled \
        time.
        """,
        hint: "See which: rota run tree {run}; retry those: rota run retry {run} --graph"
    )
    package let chainBusy = ProblemType<String, Instant>(
        "chain-busy",
        .conflict,
        "The chain of {job} runs one scheduled time at a time, and is busy with {instant}.",
        hint: "Wait for it to finish. To see its progress: rota job graph {job} --at {instant}"
    )
    package let timeOvertaken = ProblemType<Instant, String>(
        "instant-overtaken",
        .conflict,
        """
        Another scheduled time, {instant}, ran after this one in the serial chain of {job}, and \
        may have overwritten data that this one needs.
        """,
        hint: """
            Retry the chain's first job with --again. If runs share no data, use retry --again or \
            mark --force
            """
    )
    package let againOrGraph = PlainProblemType(
        "again-or-graph",
        .badRequest,
        """
        A retry takes either the option again (rerun one job) or graph (retry all failed jobs of \
        the chain), not both.
        """
    )
    package let timeRequired = PlainProblemType(
        "instant-needed",
        .badRequest,
        "The parameter at is required: give the scheduled time for which the chain should continue."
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
        """
        {job} is an approval; it must be approved or refused, and cannot be marked as succeeded or \
        skipped.
        """,
        hint: "Request the approval again: rota run retry {run} --graph"
    )
    package let markStateWrong = PlainSentence("mark-state-wrong", "must be succeeded or skipped")
    package let markResultWrong = Sentence<String>(
        "mark-result-wrong",
        """
        {name} is not a valid result; use lowercase names and single-line values of at most 1 KiB \
        each and 4 KiB in total
        """
    )
    package let followerRefusesParameter = Sentence<String, String, String>(
        "follower-refuses-parameter",
        "the parameter {name} is also passed to the downstream job {job}, which expects {advice}"
    )
    package let scheduleParametersTooLarge = ProblemType<String, Int>(
        "schedule-parameters-too-large",
        .tooLarge,
        """
        The schedule parameters of {job} are copied to every job in its chain. They total {bytes} \
        bytes, which is more than the store accepts in one write.
        """,
        hint: "use shorter values, or start every etcd server with a larger --max-request-bytes"
    )
    package let parametersTooLargeForChain = Sentence<Int>(
        "parameters-too-large-for-chain",
        """
        the parameters exceed {limit} bytes when copied to every job in the chain; use shorter \
        values
        """
    )
    package let plannedPauseNeedsEnd = Sentence<Instant>(
        "planned-pause-needs-end",
        "a pause that begins at {start} requires a later end time"
    )
    package let plannedTooFar = Sentence<Instant>(
        "planned-too-far",
        "{start} is more than a year from now; use an earlier time"
    )
    package let tooManyPlannedPauses = ProblemType<String, Int>(
        "too-many-planned-pauses",
        .conflict,
        "{job} already has the maximum of {limit} planned pauses.",
        hint: "Use a calendar, or cancel planned pauses: rota job resume {job} --planned"
    )
    package let parallelOfSerial = Sentence<String>(
        "parallel-of-serial",
        "{job} is serial, so its chain cannot run scheduled times in parallel; omit parallel"
    )
    package let backfillNotContinued = Sentence<String>(
        "backfill-not-continued",
        "{id} is not a backfill of this job, or was cancelled"
    )
    package let runInNoChain = ProblemType<RunID>(
        "run-in-no-chain",
        .conflict,
        "Run {run} is not part of a chain and has no shards.",
        hint: "Omit --graph"
    )
    package let pingNotStarted = ProblemType<String>(
        "ping-not-started",
        .conflict,
        "{job} waits for external pings and cannot be started manually.",
        hint: "Send it a ping, or acknowledge the incident: rota incident ack {job}"
    )
    package let codeSkipsApproval = ProblemType<String>(
        "code-skips-approval",
        .notAllowed,
        "{job} comes after an approval, so a worker's token may not start it.",
        hint: "Start the chain's first job. To find it: rota job graph {job}"
    )
    package let codeSkipsForeignJob = ProblemType<String>(
        "code-skips-foreign-job",
        .notAllowed,
        "{job} comes after a job outside its app, so the application may not start it.",
        hint: "Ask an operator to start it: rota job run {job}"
    )
    package let codeStartsPausedJob = ProblemType<String>(
        "code-starts-paused-job",
        .conflict,
        "{job} is paused, so an application cannot start it.",
        hint: "See why it is paused: rota why {job}"
    )
    package let startNameInvalid = PlainSentence(
        "start-name-invalid",
        "must be the name of a job, as shown by rota job list"
    )
    package let noStartAtTime = ProblemType<String, Instant>(
        "no-start-at-time",
        .notFound,
        """
        {job} has no start for {instant}. It was cancelled before it ran, was never requested, or \
        is no longer in the history.
        """,
        hint: "rota run list --job {job}"
    )
    package let resultsUnavailable = Sentence<RunID>(
        "results-unavailable",
        "results may be missing, because the log of run {run} is incomplete or unavailable"
    )
    package let runInProgress = ProblemType<RunID>(
        "run-under-way",
        .conflict,
        "Run {run} is still running.",
        hint: "rota run kill {run}"
    )
    package let jobOfRunDeleted = ProblemType<RunID, String>(
        "job-of-run-deleted",
        .conflict,
        "The job of run {run} has been deleted.",
        hint: "rota job run {job}, if a new job has that name"
    )
    package let noSuchStart = ProblemType<String, String>(
        "no-such-start",
        .notFound,
        "There is no pending start {id} in tenant {tenant}; it may already have started.",
        hint: "rota run list"
    )
    package let tooManyStartsWait = ProblemType<Int, String, Int, Int>(
        "too-many-starts-wait",
        .quota,
        """
        {count} starts of {job} are already waiting, and this would add {more}; the limit is \
        {limit}.
        """,
        hint: "Let them run, or cancel them: rota job cancel {job}"
    )
}
