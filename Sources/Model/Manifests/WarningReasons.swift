// The warnings for specs that are valid but probably mistaken.

package import Vocabulary

extension Reasons {
    package static let warnings = WarningReasons()
}

/// The warnings in responses about jobs, channels and tenants.
package final class WarningReasons: Catalogue {
    package let pingWithoutUUID = PlainSentence(
        "ping-without-uuid",
        """
        ping: without a uuid, every reader can ping this job by its uid; set ping.uuid to the \
        output of uuidgen
        """
    )
    package let decidedAhead = Sentence<Instant, String>(
        "decided-ahead",
        """
        the job's times are decided until {until}, because a clock was ahead then or is behind \
        now; if the clock is right, run rota job reopen {job}
        """
    )
    package let pingNotWatched = PlainSentence(
        "ping-not-watched",
        """
        ping: this job has never been pinged, and is reported as overdue once its first ping is \
        late; send one from the host that does the work
        """
    )
    package let pingUUIDIsUID = PlainSentence(
        "ping-uuid-is-uid",
        """
        ping: uuid is the job's uid, which is not secret, so every reader can ping it; set \
        ping.uuid to the output of uuidgen
        """
    )
    package let textInJSON = Sentence<String, String, String>(
        "text-in-json",
        """
        {field}: {{{name}}} can be any text, which allows JSON injection; give the parameter a \
        type, or write "{escaped}"
        """
    )
    package let quoteInJSON = Sentence<String, String, String>(
        "quote-in-json",
        "{field}: a quote in {{{name}}} would end the JSON string around it; write {escaped}"
    )
    package let valueInJSON = Sentence<String, String, String>(
        "value-in-json",
        """
        {field}: {{{name}}} can be any text, which allows JSON injection; unless you trust its \
        source, write "{escaped}"
        """
    )
    package let nameNotFilled = Sentence<String, String>(
        "name-not-filled",
        "{field}: {{{name}}} is not expanded here, and is passed to the task unchanged"
    )
    package let nameInCommand = Sentence<String, String>(
        "name-in-command",
        "{{{name}}} is not expanded in a command; use the variable {variable}"
    )
    package let hookBodyUnused = Sentence<String, String>(
        "hook-body-unused",
        "the task never gets the webhook's body; set {field} to false, or use {template}"
    )
    package let hookDropsEqualBodies = PlainSentence(
        "hook-drops-equal-bodies",
        """
        webhook calls with the same body and no Idempotency-Key start the job only once; set \
        hook.duplicates to keep to count every call, or to drop to confirm this
        """
    )
    package let headerReplaced = Sentence<String>(
        "header-replaced",
        "Rota sends its own value of the header {header}; remove it, or use another name"
    )
    package let hookKeyNotUnique = Sentence<String>(
        "hook-key-not-unique",
        """
        different events can share {header}, and only the first would start the job; set hook.key \
        to Idempotency-Key
        """
    )
    package let hookPartNotPointer = Sentence<String, String>(
        "hook-part-not-pointer",
        "the hook will probably never find {part}; for a field of the body, write {pointer}"
    )
    package let hookValueNotPattern = Sentence<String>(
        "hook-value-not-pattern",
        "hook.only compares {value} literally; to use * as a wildcard, use hook.only_matching"
    )
    package let hookPatternNotRegex = Sentence<String>(
        "hook-pattern-not-regex",
        "{value} looks like a regular expression, but hook.only_matching knows only * for any text"
    )
    package let hookEventImpossible = Sentence<String>(
        "hook-event-impossible",
        "no GitHub event {value} starts a job; write a list in lower case, such as [push, create]"
    )
    package let hookRefIncomplete = Sentence<String>(
        "hook-ref-incomplete",
        "the /ref of a push is never {value}; write refs/heads/{value} or refs/tags/{value}"
    )
    package let hookConditionsConflict = Sentence<String>(
        "hook-conditions-conflict",
        """
        no value of {part} satisfies both hook.only and hook.only_matching; list all alternatives \
        in hook.only_matching
        """
    )
    package let cannotDecrypt = Sentence<[String]>(
        "seal-unopened",
        """
        its {fields/ and } cannot be decrypted here, so this channel sends nothing; write {fields/ \
        and } in its manifest, as plain text or as file:PATH, and apply it again
        """
    )
    package let clientFieldsLeftOut = Sentence<[String]>(
        "client-fields-left-out",
        "the client that saved this job sent fields that Rota does not fully support: {fields}"
    )
    package let alertsByPolicy = Sentence<String>(
        "alerts-by-policy",
        """
        there is no field "{field}"; policies control notifications, as in rota policy add NAME \
        channel=CHANNEL jobs=JOB when=failed,lost
        """
    )
    package let selectsNothing = Sentence<[String]>(
        "selects-nothing",
        """
        [[no job matches {terms/ or }||no job meets all of its conditions]]; check the spelling \
        with rota job list
        """
    )
    package let policyUndone = Sentence<String, String, [String]>(
        "policy-undone",
        """
        policy/{other} alerts the same people sooner about {job}, since all policies apply. To \
        calm the jobs under every policy, each in its own time zone: rota job set {words/ }
        """
    )
    package let lookalikeSpace = Sentence<String>(
        "lookalike-space",
        "the command contains {code}, which a shell does not treat as a space"
    )
    package let tenantSettingsKept = PlainSentence(
        "tenant-settings-kept",
        """
        the tenant's settings differ from the manifest but were not changed: only its admins may \
        change them
        """
    )
    package let setMayUndo = Sentence<String>(
        "set-may-undo",
        """
        this object is managed by the manifests of the set {set}, so the next rota apply of that \
        set may undo this change
        """
    )
    package let policyMissesTimers = Sentence<String, String>(
        "policy-misses-timers",
        """
        the policy's setting "{settings}" does not apply to timers, such as those of {job}; "when: \
        timers" reports those that fail or are late
        """
    )
    package let statusIncomplete = Sentence<Reason>(
        "status-incomplete",
        "the change is saved, but this response may lack the job's runs and times: {why}"
    )
    package let timersAlsoDeleted = Sentence<Int>(
        "timers-go-too",
        "the job's waiting, running and failed timers are permanently deleted with it: {count}"
    )
    package let outboxLeftUndrained = PlainSentence(
        "outbox-left-undrained",
        "nothing will drain the job's outbox any more, so its rows will set and cancel no timers"
    )
    package let lostRunMayBeAlive = Sentence<RunID, String, NodeName>(
        "lost-run-may-be-alive",
        """
        the run {run} of {job} may still be running on {node}, and would overlap with the \
        next one; check that host
        """
    )
    package let lostRunSucceeded = Sentence<RunID>(
        "lost-run-succeeded",
        """
        the node of the lost run {run} later reported its success, so the new run repeats work \
        that is already done
        """
    )
    package let conditionUnchecked = Sentence<String>(
        "condition-unchecked",
        """
        Rota no longer knows how the jobs in the after of {job} ended for this time, so the retry \
        runs without checking that condition
        """
    )
    package let chainMovedOn = Sentence<Instant>(
        "chain-moved-on",
        """
        this serial chain may have run for {time} since, so the retry may read the data of that time
        """
    )
    package let backfillUnchecked = PlainSentence(
        "backfill-unchecked",
        """
        this period was backfilled before, and the schedule may have changed since, so times from \
        before the job was created may repeat that work
        """
    )
    package let idempotencyKeyRepeated = Sentence<String>(
        "idempotency-key-repeated",
        """
        {job} already succeeded for this time, and sends the same idempotency key again; a \
        receiver that remembers the key will ignore the request
        """
    )
    package let runsDespitePause = Sentence<String>(
        "runs-despite-pause",
        """
        {job} still runs, because a skipped job counts as ended, and it runs again if you continue \
        the chain; to prevent that: rota job pause {job}
        """
    )
    package let startCancelled = Sentence<Instant, String>(
        "start-withdrawn",
        """
        the run for {time} was still waiting out its jitter, and is now skipped; to run the job \
        anyway: rota job run {job}
        """
    )
    package let startsStillWait = Sentence<Int, String>(
        "starts-still-wait",
        """
        nothing more is scheduled for this job, but its waiting starts will still run: {count}; to \
        cancel them: rota job cancel {job}
        """
    )
    package let secretWithoutValue = Sentence<String>(
        "secret-without-value",
        """
        the secret has no value in this cluster, so anything that uses it fails; set one: rota \
        secret set {secret}
        """
    )
    package let ignoredByTask = Sentence<String, String>(
        "ignored-by-task",
        "{field} has no effect on this {task} task; remove it"
    )
    package let ignoredByStart = Sentence<String, [Reason], Reason?>(
        "ignored-by-start",
        "{field} does not apply to runs that start {starts/ or }[[: {advice}]]"
    )
    package let startsBySchedule = PlainSentence("starts-by-schedule", "by the schedule")
    package let startsAfterJobs = PlainSentence("starts-after-jobs", "after other jobs")
    package let startsManually = PlainSentence("starts-by-hand", "manually")
    package let startsByTimers = PlainSentence("starts-by-timers", "by timers")
    package let startsByWebhook = PlainSentence("starts-by-webhook", "by the webhook")
    package let limitTimersByPool = PlainSentence(
        "limit-timers-by-pool",
        "timers run concurrently; to run one at a time, give the job a pool with limit: 1"
    )
    package let holdTimersByWindow = PlainSentence(
        "hold-timers-by-window",
        "to keep timers from starting for a while, create a maintenance window: rota window add"
    )
    package let expireTimersByDeadline = PlainSentence(
        "expire-timers-by-deadline",
        "to drop late timers, write timers.deadline"
    )
    package let useTimersKeep = PlainSentence(
        "keep-timers-by-keep",
        """
        the job's keep field limits only the logs of timers; to set how long the timers themselves \
        are kept, write timers.keep
        """
    )
    package let variableNotExpanded = Sentence<String, String>(
        "variable-not-expanded",
        """
        the variable {name} contains {text}, which is passed on as it is; write the value out, or \
        export it in the command
        """
    )
    package let variableKeepsQuotes = Sentence<String>(
        "variable-keeps-quotes",
        "the quotation marks in the variable {name} are part of its value; you may not want them"
    )
    package let linesHideFailure = PlainSentence(
        "lines-hide-failure",
        """
        only the last line decides whether a run fails; to stop at the first error, begin with \
        set -e
        """
    )
    package let pipeHidesFailure = PlainSentence(
        "pipe-hides-failure",
        """
        only the last command of a pipe decides whether it fails; to catch every failure, use bash \
        with set -o pipefail
        """
    )
    package let shebangIgnored = Sentence<String>(
        "first-line-ignored",
        """
        the command's #! line is ignored, and {shell} runs it; for that line to take effect, write \
        a path that starts with /, end the lines with LF, and leave shell.shell out
        """
    )
    package let semicolonHidesFailure = PlainSentence(
        "semicolon-hides-failure",
        """
        only the command after the last ; decides whether a run fails; to stop at the first \
        error, write && instead
        """
    )
    package let bracketsNeedBash = PlainSentence(
        "brackets-need-bash",
        "/bin/sh may not support tests in double brackets; begin with the line #!/bin/bash"
    )
    package let shebangOneArgument = Sentence<String>(
        "first-line-one-argument",
        """
        the script's #! line passes "{argument}" as one argument; move the options to a set \
        command inside the script, or use #!/usr/bin/env -S
        """
    )
    package let numberInJSON = Sentence<String, String, String>(
        "number-in-json",
        """
        {field}: {{{name}}} can be a number such as 007, which JSON forbids; give the parameter \
        the type integer, or the pattern {pattern}
        """
    )
    package let overriddenByField = Sentence<String, String, String>(
        "ignored-beside",
        "{field} has no effect while {other} is {value}"
    )
    package let ignoredByChannel = Sentence<String, String>(
        "ignored-by-channel",
        """
        {field} has no effect on a {type} channel, whose url sets the sender and recipient; remove \
        it
        """
    )
    package let payloadCompacted = PlainSentence(
        "payload-compacted",
        """
        the payload is too large as it was sent, so it is stored in compact form: without blanks, \
        with sorted members, and 1.50 as 1.5
        """
    )
    package let payloadNowExact = PlainSentence(
        "payload-now-exact",
        """
        this job was last saved before release 0.4.0, so timers that were set for it had their \
        payloads on one line; from this edit on, even after a rollback, they have them as they \
        were sent, and the task must read all lines
        """
    )
    package let timersReserveNoSlot = PlainSentence(
        "timers-keep-no-place",
        """
        priority applies only partly to timers: they do not yield to other jobs waiting in the \
        pool, but no pool slot is reserved for them
        """
    )
    package let nameNeedsFilling = Sentence<String, String>(
        "name-needs-filling",
        "{field}: {{{name}}} is passed to the task unchanged; to expand it, set fill_names to true"
    )
    package let shebangNeedsRelease = Sentence<[String]>(
        "first-line-needs-release",
        """
        nodes before release 0.4.0 ignore the command's #! line and use /bin/sh; update {members}, \
        or write the command as shell.script
        """
    )
}
