// The errors of edits to the job list.

package import Vocabulary

extension Problems {
    package static let edits = EditProblems()
}

/// The refusals of edits, shared by all interfaces.
package final class EditProblems: Catalogue {
    package let objectGone = ProblemType<String, String>(
        "object-gone",
        .changed,
        "There is no {kind} {name} to change."
    )
    package let calendarNeedsWholeDays = ProblemType<String, Int?, String>(
        "calendar-needs-whole-days",
        .fieldInvalid,
        """
        job {job}[[ and {more} more]] uses {calendar} in calendar.only, which requires whole days; \
        use exclude, or move this calendar's time ranges (periods) to a separate calendar
        """
    )
    package let editTooLarge = ProblemType<String>(
        "edit-too-large",
        .tooLarge,
        """
        Nothing was changed: this edit exceeds {size}, counting both the new objects (with \
        defaults filled in) and the old versions that they replace.
        """,
        hint: "Change fewer objects at once"
    )
    package let headerExposed = ProblemType<String, String>(
        "header-exposed",
        .fieldInvalid,
        """
        job/{job}: anyone who can read jobs would see the header {header}; use {{secret.NAME}} in \
        its value, and define NAME under secrets.
        """
    )
    package let releaseLacksEdit = ProblemType<[NodeName]>(
        "release-lacks-edit",
        .conflict,
        "The Rota release running on {members} is too old to support this edit.",
        hint: "Update {members} first"
    )
    package let releaseLacksFeature = ProblemType<String, String, [NodeName], String>(
        "release-lacks-feature",
        .conflict,
        "{job} has {feature}, which the Rota release on {members} cannot {verb}.",
        hint: "Update {members} first"
    )
    package let poolMissing = ProblemType<String>(
        "pool-missing",
        .fieldInvalid,
        "There is no pool {pool}.",
        hint: "rota pool set {pool} 3"
    )
    package let noSuchPool = PlainSentence("no-such-pool", "there is no such pool")
    package let jobHasAppFollowers = ProblemType<String, String, [String], String>(
        "job-has-listeners",
        .conflict,
        """
        {job} belongs to the app {app}. This edit would take it out of the app, but these jobs of \
        the app run after it and would keep receiving its results: {listeners}.
        """,
        hint: """
            Give your job a different name, or remove that name from the after field of each of \
            the app's jobs that run after it: rota job edit {first}
            """
    )
    package let listBehind = PlainProblemType(
        "list-behind",
        .unavailable,
        """
        This master's copy of the job list is out of date, and could not be updated from the \
        store.
        """,
        hint: "rota doctor"
    )
    package let listUnavailable = ProblemType<String>("list-unavailable", .unavailable, "{why}")
    package let listUnreadable = ProblemType<String>(
        "list-unreadable",
        .unavailable,
        "The job list cannot be read: {why}"
    )
    package let overQuota = ProblemType<String, String, String, String, String, String>(
        "over-quota",
        .quota,
        "Tenant {tenant} has the quota {quota}={allowed} and uses {used}; this would add {added}.",
        hint: "rota tenant set {tenant} {quota}={wanted}"
    )
    package let objectUnreadable = ProblemType<String, String, String, String>(
        "object-unreadable",
        .conflict,
        "{name} cannot be read by release {release}: {why}",
        hint: "Replace it: rota apply; or delete it: rota {kind} rm {name}"
    )
    package let referenceMissing = ProblemType<String, String, String, Bool>(
        "reference-missing",
        .fieldInvalid,
        "{object} refers to the {kind} {name}, which does not exist.",
        hint: "[[{is_secret}rota secret set {name}||rota {kind} list]]"
    )
    package let objectInUse = ProblemType<String, String, String, String, Bool>(
        "object-in-use",
        .conflict,
        """
        The {user_kind} {user} uses the {kind} {name}. Nothing was deleted.
        """,
        hint: "rota {user_kind} [[{is_policy}rm||edit]] {user}"
    )
    package let graphTooLarge = ProblemType<String>(
        "ties-too-large",
        .tooLarge,
        """
        Nothing was changed: the definitions of the edited jobs, and of all jobs linked to them by \
        the after field, would exceed {size} in total.
        """,
        hint: "Link fewer or smaller jobs; for many similar jobs, use shards"
    )
    package let oneChangeNeeded = PlainSentence(
        "one-change-needed",
        "write exactly one of spec and delete, or for a job pause or resume"
    )
    package let commitEmpty = PlainProblemType(
        "commit-empty",
        .unavailable,
        "The store accepted the edit, but did not return the changed object."
    )
    package let wouldBeUnreadable = ProblemType<String, Reason>(
        "would-be-unreadable",
        .fieldInvalid,
        """
        This change was not saved, because it would leave {name} in a form that Rota cannot read: \
        {fault}
        """
    )
    package let calendarsTooLarge = ProblemType<String>(
        "calendars-too-large",
        .tooLarge,
        "Nothing was changed: the calendars that these jobs use exceed {size} in total.",
        hint: "Change fewer objects at once"
    )
    package let nothingApplied = Sentence<Bool, Int>(
        "nothing-applied",
        "Nothing was applied: [[{has_more}more than ]]{count} {count/error/errors}."
    )
    package let versionChanged = Sentence<String, Int?, String?>(
        "not-as-seen",
        """
        {name} has changed since you read it: [[it is at version {version}, by {author}||it was \
        deleted]]
        """
    )
    package let calendarInUse = ProblemType<String, [String], Int?, String>(
        "calendar-in-use",
        .conflict,
        "{calendar} is used by {jobs}[[ and {more} more]].",
        hint: "Give those jobs another calendar, or none: rota job set {first} calendar="
    )
    package let itemsNotAList = ProblemType<Int>(
        "items-no-list",
        .fieldInvalid,
        "items must be a list of at most {limit} manifests."
    )
    package let noListOfManifests = PlainSentence("no-list-of-manifests", "not a list of manifests")
    package let noSuchNode = ProblemType<NodeName, String?>(
        "no-such-node",
        .notFound,
        "There is no node {node}.",
        hint: "[[Did you mean {near}?||rota node list]]"
    )
    package let nodeNeverDrained = ProblemType<NodeName>(
        "node-never-drained",
        .changed,
        """
        The request expects a version (If-Match) of the drain state of {node}, but that node has \
        never been drained.
        """,
        hint: "rota node list, then repeat your change"
    )
    package let pauseInPast = ProblemType<Instant>(
        "pause-in-past",
        .fieldInvalid,
        """
        The end of the pause (until) is {until}, which is in the past, so nothing would be paused.
        """
    )
    package let futureTimeRequired = PlainSentence(
        "write-instant-to-come",
        "use a time in the future"
    )
    package let versionNotKept = ProblemType<String, String>(
        "version-not-kept",
        .notFound,
        "Version {version} of {job} is not in its history.",
        hint: "rota job history {job}"
    )
    package let jitterEditedTooOften = ProblemType<String, Instant>(
        "jitter-edited-too-often",
        .conflict,
        """
        The jitter (start delay) of {job} was edited too often while a delayed run is pending; \
        another edit could repeat or drop a run.
        """,
        hint: "Try again after {at}"
    )
    package let releaseLacksSecrets = ProblemType<[NodeName]>(
        "release-lacks-secrets",
        .conflict,
        """
        The secret was not created: the Rota release on {members} cannot read a job list with \
        secrets.
        """,
        hint: "Update {members} first"
    )
}
