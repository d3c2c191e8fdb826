// The lines of `rota why`.

package import Vocabulary

extension Reasons {
    package static let why = WhyReasons()
}

/// The sentences that describe one scheduled time of a job.
package final class WhyReasons: Catalogue {
    package let dueWithChain = Sentence<Instant, [Reason], String>(
        "due-with-chain",
        "{at}  after {after}, with {first}"
    )
    package let scheduleNotKept = PlainSentence(
        "schedule-not-kept",
        "nobody can tell: a deleted job's schedule is not kept"
    )
    package let dueByTimers = Sentence<String>(
        "due-by-timers",
        "by timers; ask about one: rota why {job} --timer KEY"
    )
    package let inOutageGrace = Sentence<Duration>(
        "in-outage-grace",
        "its node is away; the run counts as under way until its outage_grace ({grace}) is over"
    )
    package let dueOnlyManually = PlainSentence("due-only-by-hand", "only by hand or by triggers")
    package let dueBySchedule = Sentence<Instant, String, String, Duration?, String>(
        "due-by-schedule",
        "{at}  by {schedule} ({zone}[[, jitter {jitter}]]): [[{words}||only by hand]]"
    )
    package let notBySchedule = Sentence<Instant, String, String, Duration?, String>(
        "not-by-schedule",
        "not at {at}, by {schedule} ({zone}[[, jitter {jitter}]]): [[{words}||only by hand]]"
    )
    package let scheduleEnded = Sentence<Instant, Bool>(
        "schedule-ended",
        "that was in force until {until}[[{is_guessed}; edits before that are not kept]]"
    )
    package let pausedSince = Sentence<Instant, Instant?, String>(
        "paused-since",
        "since {since}[[ until {until}]][[: {note}]]"
    )
    package let noTimers = PlainSentence("no-timers", "it has no timers")
    package let timersCounted = Sentence<[Reason]>("timers-counted", "{counts}")
    package let timersInState = Sentence<Int, String>("timers-in-state", "{count} {state}")
    package let nextTimerDue = Sentence<Instant>("next-timer-due", "the next is due {due}")
    package let oldestTimerDue = Sentence<Instant, Reason?>(
        "oldest-timer-due",
        "the oldest is due since {since}[[, and waits {wait}]]"
    )
    package let poolUse = Sentence<String, Int, Int>(
        "pool-use",
        "{pool} has {running} of {limit} places taken"
    )
    package let quotaUse = Sentence<String, String, Int, Int, Bool>(
        "quota-use",
        "tenant {tenant} has {quota}={limit} and uses {used}[[{is_full}: further runs wait]]"
    )
    package let moreStarts = Sentence<Int>("more-starts", "{count} more {count/start/starts} of it")
    package let nextDue = Sentence<Instant>("next-due", "{at}")
    package let chainNotBegun = Sentence<String>(
        "chain-not-begun",
        "no start of {first} is known for this instant"
    )
    package let jobDeleted = Sentence<Instant, String>(
        "job-deleted",
        "at {at} by {author}; of this instant no run and no skip is kept"
    )
    package let nothingDue = Sentence<Instant?, Instant?>(
        "nothing-due",
        """
        nothing was due then[[; the nearest: {before} before, {after} after||; the nearest: \
        {before} before||; the nearest: {after} after]]
        """
    )
    package let withdrawnByEdit = Sentence<Instant>(
        "withdrawn-by-edit",
        "an edit at {at} took it off the schedule while it was waiting out its jitter"
    )
    package let jobCreatedLater = Sentence<Instant>(
        "job-made-later",
        "the job was made at {made_at}, after that"
    )
    package let backfillPruned = PlainSentence(
        "backfill-forgotten",
        "a backfill has asked for it, and no record is kept of whether it ran"
    )
    package let unlessResumed = PlainSentence(
        "unless-resumed",
        "unless the job is resumed before it"
    )
    package let caughtUpLater = Sentence<String>(
        "caught-up-later",
        "for now: the window {window} catches it up after its end"
    )
    package let skippedOnResume = PlainSentence(
        "paused-for-good",
        "the job was paused then; it is skipped for good on resume"
    )
    package let unclaimedAtPause = PlainSentence(
        "unclaimed-at-pause",
        "no node had claimed it when the job was paused"
    )
    package let decidedOnResume = PlainSentence(
        "decided-on-resume",
        "on resume it is run or missed, by start_deadline and misfire"
    )
    package let notClaimedYet = Sentence<Duration>(
        "not-claimed-yet",
        "due {age} ago and not claimed yet"
    )
    package let prunedByAge = Sentence<Instant, Duration>(
        "pruned-by-age",
        """
        it was decided, and its record is no longer kept: it went at about {at}, {age} after it \
        (keep.age)
        """
    )
    package let prunedByCount = Sentence<Int>(
        "pruned-by-count",
        """
        it was decided, and its record is no longer kept: {count} newer runs have ended since \
        (keep.runs)
        """
    )
    package let passedByClock = PlainSentence(
        "passed-by-clock",
        "all up to it was decided before an edit made it due: a clock was ahead"
    )
    package let jobEditedSince = Sentence<Instant>(
        "job-edited-since",
        "the job was edited since, at {at}"
    )
    package let attempt = Sentence<
        Int, RunID, NodeName, Duration, String, String?, String?, String?, String?, Reason?
    >(
        "attempt",
        """
        {attempt} {run} on {node}, {delay} after it was due ({cause}[[ {part}|| of {origin}]]): \
        [[{state}||under way]][[, {exit}]][[: {why}]]
        """
    )
    package let otherGoesFirst = Sentence<NodeName, Reason?>(
        "other-goes-first",
        "{node} goes first for this job[[, and now it {obstacle}]]"
    )
    package let noNodeKnown = PlainSentence("no-node-known", "no node is known")
    package let noNodeMayRun = PlainSentence("no-node-may-run", "no node may run it")
    package let wouldRunOn = Sentence<Reason>("would-run-on", "would run on {nodes}")
    package let wouldNotRunOn = Sentence<Reason>("would-not-run-on", "not: {nodes}")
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
    package let calendarsMissing = Sentence<[String]>(
        "calendars-missing",
        "there is no calendar {calendars/ or }: nothing is due until there is"
    )
    package let calendarDay = Sentence<String, String, CivilDate, Bool, Reason>(
        "calendar-day",
        "{calendar}: {weekday} {day} is [[{is_in}one||none]] of its days: {fate}"
    )
    package let calendarPeriod = Sentence<String, String>(
        "calendar-period",
        "{calendar}: it lies in {period}: left out"
    )
    package let dayAllowed = PlainSentence("day-allowed", "allowed")
    package let dayExcluded = PlainSentence("day-left-out", "left out")
    package let dayMoved = Sentence<String, CivilDate>("day-moved", "moved to {weekday} {day}")
}
