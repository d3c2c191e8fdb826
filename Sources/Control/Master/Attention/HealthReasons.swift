// The messages for problems that need attention.

package import Vocabulary

extension Reasons {
    package static let health = HealthReasons()
}

/// The problems of jobs and members, as `/v1/attention` and `/v1/nodes` report them.
package final class HealthReasons: Catalogue {
    package let jobFailing = Sentence<String, String?, Instant>(
        "job-failing",
        "{state}[[, {exit}]] at {at}"
    )
    package let jobBlocked = Sentence<Instant, NodeName>(
        "job-held-up",
        "running since {since} on {node}, which blocks new runs of the job (overlap=forbid)"
    )
    package let jobUnschedulable = Sentence<Instant, Reason?>(
        "job-homeless",
        "due since {since}, but no node can run it[[: {nodes}]]"
    )
    package let jobsUnschedulable = Sentence<Int, Bool, Reason?>(
        "jobs-homeless",
        "{count}[[{has_more} or more]] jobs are due, but no node can run them[[: {nodes}]]"
    )
    package let valueMissing = Sentence<String, String>(
        "value-missing",
        "the {kind} {name} is missing a secret value, so anything that uses it fails or waits"
    )
    package let allDrained = PlainSentence("all-drained", "every node is drained, so no job starts")
    package let onHold = Sentence<Instant, String, String>(
        "cluster-on-hold",
        """
        the cluster is on hold since {since}, by {author}, so no job starts and no message is \
        sent: {reason}
        """
    )
    package let noSessions = PlainSentence(
        "no-sessions",
        """
        no node can renew its session, so no job starts: the store is full, read-only, \
        unreachable, or was restored and needs rota-master store accept
        """
    )
    package let stillReading = PlainSentence(
        "still-reading",
        "this master is still loading the job list, so there may be more incidents"
    )
    package let memberIncident = Sentence<NodeName, Reason>(
        "member-has-trouble",
        "{member}: {trouble}"
    )
    package let memberSuspect = PlainSentence(
        "member-suspect",
        "this member has not responded recently"
    )
    package let cannotReadTimers = Sentence<String>(
        "cannot-read-timers",
        """
        its release {release} cannot read the store's timers above 64 KiB: upgrade this member; \
        the data is intact, so do not restore a backup
        """
    )
    package let cannotReadList = Sentence<String>(
        "cannot-read-list",
        """
        its release {release} cannot read a job list with secrets: upgrade this member; the data \
        is intact, so do not restore a backup
        """
    )
    package let listLags = Sentence<Int>(
        "list-lags",
        "its job list is {count} revisions behind this master's"
    )
    package let otherKey = Sentence<String, String>(
        "other-key",
        "it encrypts with key {key} instead of {wanted}, the cluster's active key"
    )
    package let memberLacks = Sentence<Reason>("member-lacks", "it {lack}")
    package let otherZoneData = Sentence<String, String>(
        "other-zone-data",
        "its time zone data is version {own}, but this master has {wanted}"
    )
    package let clockSkewed = Sentence<Int, Bool, Bool>(
        "clock-skewed",
        """
        its clock is {offset_ms} ms [[{is_behind}behind||ahead of]] [[{by_others}the \
        others'||this master's]]
        """
    )
    package let clockStopsNewJobs = Sentence<Reason>(
        "clock-stops-new-jobs",
        "{clock}: it cannot create jobs until its clock is corrected"
    )
    package let clockTooFarOff = Sentence<Reason>(
        "clock-too-far-off",
        "{clock}: too far off to run jobs that must start to the second"
    )
}
