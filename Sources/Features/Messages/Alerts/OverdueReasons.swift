// The messages that describe overdue work.

package import Vocabulary

extension Reasons {
    package static let overdue = OverdueReasons()
}

/// Describes work that is overdue or was refused, with the cause if known.
package final class OverdueReasons: Catalogue {
    package let start = Sentence<Instant, Reason?, String>(
        "overdue-start",
        """
        the job's run for {time} is due but has not started[[: it is waiting {cause}]]; see rota \
        why {job} --at {time}
        """
    )
    package let kill = Sentence<RunID, String, Instant?, String?>(
        "overdue-kill",
        """
        run {run} has still not ended after a kill request; see rota why {job}[[ --at {time}]]\
        [[. A handler that hangs ends only with its process: restart that worker of {app}]]
        """
    )
    package let timeout = Sentence<RunID, String, Instant?, String?>(
        "overdue-timeout",
        """
        run {run} is past the job's timeout, and has still not ended; \
        see rota why {job}[[ --at {time}]]\
        [[. A handler that hangs ends only with its process: restart that worker of {app}]]
        """
    )
    package let takeover = Sentence<RunID>(
        "overdue-takeover",
        "the node of run {run} is gone, and no other node has recorded its end; see rota doctor"
    )
    package let podDeletion = Sentence<RunID, String, String, Instant?>(
        "overdue-pod",
        """
        the Pod of run {run} is stuck on the machine {machine}; \
        see rota why {job}[[ --at {time}]]
        """
    )
    package let podRequest = Sentence<RunID, String, String, Instant?>(
        "overdue-pod-request",
        """
        requests to Kubernetes for run {run} keep failing ({why}); \
        see rota why {job}[[ --at {time}]]
        """
    )
    package let missingPing = PlainSentence(
        "overdue-ping",
        """
        the job's ping is overdue, but no member has recorded it as missed; set compat: ping \
        on at least one member
        """
    )
    package let catchUp = Sentence<String, Reason?>(
        "overdue-catch-up",
        """
        the job is not catching up on the runs that it missed during a maintenance window (rota \
        window show {window})[[: {cause}]]
        """
    )
    package let late = Sentence<Instant, Reason, String>(
        "start-late-waiting",
        "it was due at {due}, and is waiting {wait}; see rota why {job} --at {due}"
    )
    package let skippedAfterWait = Sentence<Instant, String, Reason, String>(
        "skipped-after-wait",
        "{at} was skipped ({why}) after waiting {wait}; see rota why {job} --at {at}"
    )
    package let skippedBehindWait = Sentence<Instant, Instant, Reason, String>(
        "skipped-behind-wait",
        "{at} was skipped, since the run due at {due} is still waiting {wait}; see rota why {job}"
    )
    package let endRefused = Sentence<RunID, String?, String>(
        "end-refused",
        "the end of run {run}[[ of the job {job}]] is not recorded: {error}"
    )
    package let pausedOutbox = Sentence<String>(
        "overdue-outbox",
        """
        the job is paused, so the rows of its outbox set and cancel no timers; to go on, run \
        rota job resume {job}
        """
    )
    package let firstPing = Sentence<Instant>(
        "overdue-first-ping",
        """
        the job has never been pinged, although its first ping was due at {due}; have the \
        host that does the work ping a member that has the setting compat: ping
        """
    )
    package let decidedAhead = Sentence<[String], Int?, Instant>(
        "jobs-decided-ahead",
        """
        the times of {jobs}[[ and {more} more]] are decided until {until}, because a clock was \
        ahead then or is behind now; check the clock before you reopen them
        """
    )
    package let mailNotSent = Sentence<String, String>(
        "mail-not-sent",
        "a run's output could not be mailed to {recipient}: {error}"
    )
    /// Only a notifier of release 0.4.0 gives this cause.
    package let slotsBusy = PlainSentence("overdue-slots-busy", "no eligible node has a free slot")
    package let returned = Sentence<Reason?>(
        "overdue-given-back",
        "for a node that can start it: nodes keep claiming the run and releasing it[[ ({why})]]"
    )
    package let timersFailed = Sentence<Int, Reason?>(
        "timers-failed",
        "timers that have failed: {count}[[ (for example: {why})]]"
    )
    package let timersLate = Sentence<Instant, Reason?>(
        "timers-late",
        "timers have been due since {since}, but have not started[[ (waiting {wait})]]"
    )
    package let timerRetried = Sentence<String, Instant, Reason?>(
        "timer-retried",
        "timers are being retried; the oldest, {key}, has been due since {since}[[: {why}]]"
    )
    package let timersNeedBuild = Sentence<String, Int, Instant, String>(
        "timers-need-build",
        """
        timers are waiting for the build that set them; the oldest, {key}, needs build {build} or \
        later and has been due since {since}. Deploy that build, cancel them, or let an older \
        build run them with rota timer start {job} --reason "waits for build"
        """
    )
    package let timersStranded = Sentence<Instant>(
        "timers-stranded",
        """
        timers have been due since {since}, but the app no longer declares their job; declare the \
        job again, or cancel the timers
        """
    )
    package let droppedByRestore = Sentence<[Reason]>(
        "dropped-by-restore",
        "a restore dropped {what/; }. Start any runs you still need before clearing this incident"
    )
    package let droppedStarts = Sentence<String>("dropped-starts", "the queued runs of {jobs}")
    package let droppedTimes = Sentence<String, Instant, Instant>(
        "dropped-times",
        """
        the missed scheduled runs of {jobs} (rota job backfill JOB --from {since} --to {until} \
        --again)
        """
    )
    package let droppedIncidents = Sentence<String>(
        "dropped-incidents",
        "the open incidents of {jobs}"
    )
    package let deliveriesRefused = Sentence<Int, Instant, Reason, String>(
        "deliveries-refused",
        """
        webhook deliveries with a valid signature were refused ({count}), the last at {at}: {why} \
        Correct that, have them sent again, and clear this with rota incident ack {job}
        """
    )
    package let deliveriesUnverified = Sentence<Int, Instant, Reason>(
        "deliveries-unverified",
        "webhook deliveries could not be verified ({count}), the last at {at}: {why}"
    )
    package let pingsRefused = Sentence<Int, Instant, Reason, String>(
        "pings-refused",
        """
        pings were refused ({count}), the last at {at} ({why}); clear this incident with rota \
        incident ack {job}
        """
    )
    package let declarationsRefused = Sentence<String, Int, Instant, Reason>(
        "declarations-refused",
        """
        declarations of the app {app} were refused ({count}), the last at {at}: {why} Deploy the \
        app with corrected job declarations, or clear this incident with rota incident ack {app}
        """
    )
    package let valueRefused = Sentence<String, Reason?>(
        "value-refused",
        "The value of {field} is not accepted[[ ({why})]]."
    )
}
