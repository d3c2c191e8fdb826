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
        """
        running since {since} on {node}, and until it ends nothing else of the job starts \
        (overlap=forbid)
        """
    )
    package let jobUnschedulable = Sentence<Instant, Reason?>(
        "job-homeless",
        "due since {since}, and no node may run it[[: {nodes}]]"
    )
    package let jobsUnschedulable = Sentence<Int, Bool, Reason?>(
        "jobs-homeless",
        "{count}[[{has_more} or more]] jobs are due, and no node may run them[[: {nodes}]]"
    )
    package let valueMissing = Sentence<String, String>(
        "value-missing",
        "the {kind} {name} lacks a sealed value, so what needs it fails or waits"
    )
    package let allDrained = PlainSentence("all-drained", "every node is drained, so no job starts")
    package let noSessions = PlainSentence(
        "no-sessions",
        "the store renews no node's session, so no job starts: it is full, read-only or cut off"
    )
    package let stillReading = PlainSentence(
        "still-reading",
        "it is still reading the list; more may need you"
    )
    package let memberIncident = Sentence<NodeName, Reason>(
        "member-has-trouble",
        "{member}: {trouble}"
    )
    package let memberSuspect = PlainSentence("member-suspect", "it did not answer lately")
    package let cannotReadList = Sentence<String>(
        "cannot-read-list",
        "its release {release} cannot read a list with secrets: update it, and restore nothing"
    )
    package let listLags = Sentence<Int>("list-lags", "its list is {count} revisions behind")
    package let otherKey = Sentence<String, String>(
        "other-key",
        "it seals with key {key}, not {wanted}"
    )
    package let memberLacks = Sentence<Reason>("member-lacks", "it {lack}")
    package let otherZoneData = Sentence<String, String>(
        "other-zone-data",
        "its time zone data is {own}, not {wanted}"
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
        "{clock}: it makes no new jobs until that is right"
    )
    package let clockTooFarOff = Sentence<Reason>(
        "clock-too-far-off",
        "{clock}: too far off for what is due to the second"
    )
}
