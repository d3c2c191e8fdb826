// The lines of `rota why`.

package import Vocabulary

extension Reasons {
    package static let why = WhyReasons()
}

/// The sentences that describe one scheduled time of a job.
package final class WhyReasons: Catalogue {
    package let dueWithChain = Sentence<Instant, [Reason], String>(
        "due-with-chain",
        "{at}  after {after}, in the chain started by {first}"
    )
    package let scheduleNotKept = PlainSentence(
        "schedule-not-kept",
        "unknown: a deleted job's schedule is not kept"
    )
    package let dueByTimers = Sentence<String>(
        "due-by-timers",
        "when its timers fire; to check one: rota why {job} --timer KEY"
    )
    package let inOutageGrace = Sentence<Duration>(
        "in-outage-grace",
        """
        its node is unreachable; the run counts as running until its outage_grace ({grace}) expires
        """
    )
    package let dueOnlyManually = PlainSentence(
        "due-only-by-hand",
        "only when started manually or by a trigger"
    )
    package let dueBySchedule = Sentence<Instant, String, String, Duration?, String>(
        "due-by-schedule",
        """
        {at}  on the schedule {schedule} ({zone}[[, jitter {jitter}]]): [[{words}||manual runs \
        only]]
        """
    )
    package let notBySchedule = Sentence<Instant, String, String, Duration?, String>(
        "not-by-schedule",
        """
        not at {at}; the schedule is {schedule} ({zone}[[, jitter {jitter}]]): [[{words}||manual \
        runs only]]
        """
    )
    package let scheduleEnded = Sentence<Instant, Bool>(
        "schedule-ended",
        "in effect until {until}[[{is_guessed}; earlier edits are not kept]]"
    )
    package let pausedSince = Sentence<Instant, Instant?, String>(
        "paused-since",
        "since {since}[[ until {until}]][[: {note}]]"
    )
    package let noTimers = PlainSentence("no-timers", "it has no timers")
    package let timersCounted = Sentence<[Reason]>("timers-counted", "{counts}")
    package let timersInState = Sentence<Int, String>("timers-in-state", "{count} {state}")
    package let timersFailedFor = Sentence<Int, String>(
        "timers-failed-for",
        "{count} failed: {label}"
    )
    package let timersRetriedFor = Sentence<Int, String>(
        "timers-retried-for",
        "{count} being retried: {label}"
    )
    package let timersWithOtherReasons = Sentence<Int>(
        "timers-other-reasons",
        "{count} with other reasons"
    )
    package let timersPartlyCounted = PlainSentence(
        "timers-partly-counted",
        "there are too many to read, so only the oldest were counted by reason"
    )
    package let nextTimerDue = Sentence<Instant>("next-timer-due", "the next is due {due}")
    package let oldestTimerDue = Sentence<Instant, Reason?>(
        "oldest-timer-due",
        "the oldest has been due since {since}[[, and is waiting {wait}]]"
    )
    package let dueByPings = PlainSentence(
        "due-by-pings",
        "outside Rota, and reports by pings to a member that has the setting compat: ping"
    )
    package let oldestWaits = Sentence<Instant, Reason>(
        "oldest-start-waits",
        "the oldest, due at {due}, is waiting {wait}"
    )
    package let poolHolder = Sentence<RunID, String, Instant>(
        "pool-holder",
        "run {run} of {job} has held one since {since}"
    )
    package let poolUse = Sentence<String, Int, Int>(
        "pool-use",
        "{pool} has {running} of {limit} slots in use"
    )
    package let quotaUse = Sentence<String, String, Int, Int, Bool>(
        "quota-use",
        "tenant {tenant} has {quota}={limit} and uses {used}[[{is_full}: further runs wait]]"
    )
    package let moreStarts = Sentence<Int>(
        "more-starts",
        "{count} more {count/start/starts} of this job"
    )
    package let nextDue = Sentence<Instant>("next-due", "{at}")
    package let chainNotBegun = Sentence<String>(
        "chain-not-begun",
        "the chain's first job, {first}, has no recorded run for this scheduled time"
    )
    package let firstJobCancelled = Sentence<String>(
        "first-job-cancelled",
        "the start of the chain's first job, {first}, was cancelled"
    )
    package let firstJobOverlapped = Sentence<String>(
        "first-job-overlapped",
        """
        the chain's first job, {first}, skipped this time because earlier work or a cooldown had \
        not ended
        """
    )
    package let firstJobMissed = Sentence<String>(
        "first-job-missed",
        "no node started the chain's first job, {first}, in time"
    )
    package let firstJobOverQuota = Sentence<String>(
        "first-job-over-quota",
        "the chain's first job, {first}, skipped this time because the tenant's quota stayed full"
    )
    package let stepStartedAfter = Sentence<Duration>(
        "step-started-after",
        "this step of the chain started {delay} after the scheduled time"
    )
    package let firstJobPaused = Sentence<String>(
        "first-job-paused",
        "the chain's first job, {first}, was paused then"
    )
    package let jobDeleted = Sentence<Instant, String>(
        "job-deleted",
        "at {at} by {author}; no run or skip is on record for this time"
    )
    package let nothingDue = Sentence<Instant?, Instant?>(
        "nothing-due",
        """
        nothing was due then[[; the previous scheduled time is {before} and the next is {after}||; \
        the previous scheduled time is {before}||; the next scheduled time is {after}]]
        """
    )
    package let withdrawnByEdit = Sentence<Instant>(
        "withdrawn-by-edit",
        """
        an edit at {at} removed this time from the schedule while the run was waiting out its \
        jitter delay
        """
    )
    package let jobCreatedLater = Sentence<Instant>(
        "job-made-later",
        "the job was not created until {made_at}"
    )
    package let backfillPruned = PlainSentence(
        "backfill-forgotten",
        "a backfill included this scheduled time, but there is no longer a record of whether it ran"
    )
    package let unlessResumed = PlainSentence(
        "unless-resumed",
        "unless the job is resumed before then"
    )
    package let caughtUpLater = Sentence<String>(
        "caught-up-later",
        "for now: it will be caught up after the window {window} ends"
    )
    package let skippedOnResume = PlainSentence(
        "paused-for-good",
        "the job was paused then; resuming it will not catch up this run"
    )
    package let unclaimedAtPause = PlainSentence(
        "unclaimed-at-pause",
        "no node had claimed it when the job was paused"
    )
    package let decidedOnResume = PlainSentence(
        "decided-on-resume",
        "when the job is resumed, start_deadline and misfire decide whether it still runs"
    )
    package let notClaimedYet = Sentence<Duration>(
        "not-claimed-yet",
        "due {age} ago and not claimed yet"
    )
    package let waiting = Sentence<Reason>("time-waiting", "waiting {wait}")
    package let nodeUnreachable = Sentence<NodeName>(
        "run-node-unreachable",
        "its node {node} is unreachable"
    )
    package let prunedByAge = Sentence<Instant, Duration>(
        "pruned-by-age",
        "it ran or was skipped, but its record expired at about {at}, after {age} (keep.age)"
    )
    package let prunedByCount = Sentence<Int>(
        "pruned-by-count",
        """
        it ran or was skipped, but its record is no longer kept: {count} newer runs have ended \
        since (keep.runs)
        """
    )
    package let passedByClock = PlainSentence(
        "passed-by-clock",
        """
        an edit added this time to the schedule, but the scheduler had already moved past it \
        because a host's clock was ahead
        """
    )
    package let jobEditedSince = Sentence<Instant>(
        "job-edited-since",
        "the job has since been edited, at {at}"
    )
    package let attempt = Sentence<
        Int, RunID, NodeName, Duration, String?, String, String?, String?, String?, Reason?
    >(
        "attempt",
        """
        {attempt} {run} on {node}, {delay} after it was due ([[shard {part}||cause: {cause}, \
        {origin}||cause: {cause}]]): [[{state}||running]][[, {exit}]][[: {why}]]
        """
    )
    package let otherGoesFirst = Sentence<NodeName, Reason?>(
        "other-goes-first",
        "{node} is the preferred node for this job[[, but is not eligible right now ({obstacle})]]"
    )
    package let noNodeKnown = PlainSentence("no-node-known", "no nodes are known")
    package let noNodeMayRun = PlainSentence("no-node-may-run", "no node is eligible to run it")
    package let wouldRunOn = Sentence<Reason>("would-run-on", "would run on {nodes}")
    package let wouldNotRunOn = Sentence<Reason>("would-not-run-on", "not eligible: {nodes}")
    package let eligibleNodes = Sentence<NodeName, Int?, [NodeName], Int?>(
        "able-nodes",
        "{node}[[ (first of {count})]][[, then {others}]][[ and {more} more]]"
    )
    package let ineligibleNodes = Sentence<[Reason], Int?>(
        "unable-nodes",
        "{nodes/; }[[; and {more} more]]"
    )
    package let nodeIsIneligible = Sentence<NodeName, Reason>("node-is-unable", "{node} {obstacle}")
    package let nodeIneligibleBecause = Sentence<NodeName, Reason>(
        "node-has-obstacle",
        "{node}: {obstacle}"
    )
    package let nodesAlike = Sentence<Reason, [NodeName], Int?>(
        "nodes-alike",
        "{first} (the same for {others}[[ and {more} more]])"
    )
    package let calendarsMissing = Sentence<[String]>(
        "calendars-missing",
        "there is no calendar {calendars/ or }: nothing is due until it is created"
    )
    package let calendarDay = Sentence<String, String, CivilDate, Bool, Reason>(
        "calendar-day",
        "{calendar}: {weekday} {day} is [[{is_in}in||not in]] this calendar: {fate}"
    )
    package let calendarPeriod = Sentence<String, String>(
        "calendar-period",
        "{calendar}: this time falls within {period}, so the run is excluded"
    )
    package let dayAllowed = PlainSentence("day-allowed", "allowed")
    package let dayExcluded = PlainSentence("day-left-out", "excluded")
    package let dayMoved = Sentence<String, CivilDate>("day-moved", "moved to {weekday} {day}")
}
