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
        "There is no {kind} {name}, and the change is of one that is there."
    )
    package let calendarNeedsWholeDays = ProblemType<String, Int?, String>(
        "calendar-needs-whole-days",
        .fieldInvalid,
        """
        job {job}[[ and {more} more]] takes {calendar} as only, which needs whole days; write \
        exclude, or put the periods into a calendar of their own
        """
    )
    package let editTooLarge = ProblemType<String>(
        "edit-too-large",
        .tooLarge,
        """
        Nothing was changed: with defaults and what it replaces, this edit comes to more than \
        {size}.
        """,
        hint: "Change fewer objects at once"
    )
    package let headerExposed = ProblemType<String, String>(
        "header-exposed",
        .fieldInvalid,
        """
        job/{job}: everybody who sees the list would see the header {header}; write \
        {{secret.NAME}} in it, and under secrets where nodes find it.
        """
    )
    package let releaseLacksEdit = ProblemType<[NodeName]>(
        "release-lacks-edit",
        .conflict,
        "The release of {members} does not know all that this edit says.",
        hint: "Update {members} first"
    )
    package let releaseLacksFeature = ProblemType<String, String, [NodeName], String>(
        "release-lacks-feature",
        .conflict,
        "{job} has {feature}, which the release of {members} cannot {verb}.",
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
        {job} is a job of the app {app}, whose code would go on getting its results in \
        {listeners}.
        """,
        hint: "Give yours another name, or take it out of after: rota job edit {first}"
    )
    package let listBehind = PlainProblemType(
        "list-behind",
        .unavailable,
        "This master's list is behind the store's.",
        hint: "rota doctor"
    )
    package let listUnavailable = ProblemType<String>("list-unavailable", .unavailable, "{why}")
    package let listUnreadable = ProblemType<String>(
        "list-unreadable",
        .unavailable,
        "The list cannot be read: {why}"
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
        "{object} names the {kind} {name}, which is not there.",
        hint: "[[{is_secret}rota secret set {name}||rota {kind} list]]"
    )
    package let objectInUse = ProblemType<String, String, String, String, Bool>(
        "object-in-use",
        .conflict,
        "The {user_kind} {user} uses the {kind} {name}.",
        hint: "rota {user_kind} [[{is_policy}rm||edit]] {user}"
    )
    package let graphTooLarge = ProblemType<String>(
        "ties-too-large",
        .tooLarge,
        """
        Nothing was changed: the jobs that after ties to these would have more than {size} \
        together.
        """,
        hint: "Tie fewer or shorter jobs together; for many of a kind, write shards"
    )
    package let commitEmpty = PlainProblemType(
        "commit-empty",
        .unavailable,
        "The store answered an empty commit."
    )
    package let wouldBeUnreadable = ProblemType<String, Reason>(
        "would-be-unreadable",
        .fieldInvalid,
        "With this, nobody could read {name} any more: {fault}"
    )
    package let calendarsTooLarge = ProblemType<String>(
        "calendars-too-large",
        .tooLarge,
        "Nothing was changed: the calendars that these jobs name have more than {size} together.",
        hint: "Change fewer objects at once"
    )
    package let nothingApplied = Sentence<Bool, Int>(
        "nothing-applied",
        "Nothing was applied: [[{has_more}more than ]]{count} {count/fault/faults}."
    )
    package let versionChanged = Sentence<String, Int?, String?>(
        "not-as-seen",
        "{name} is not as you saw it: [[it is at version {version}, by {author}||it was deleted]]"
    )
    package let calendarInUse = ProblemType<String, [String], Int?, String>(
        "calendar-in-use",
        .conflict,
        "{calendar} is used by {jobs}[[ and {more} more]].",
        hint: "rota job set {first} calendar=  , or give them another calendar"
    )
    package let itemsNotAList = ProblemType<Int>(
        "items-no-list",
        .fieldInvalid,
        "items must be a list of at most {limit} manifests."
    )
    package let noListOfManifests = PlainSentence("no-list-of-manifests", "no list of manifests")
    package let noSuchNode = ProblemType<NodeName, String?>(
        "no-such-node",
        .notFound,
        "There is no node {node}.",
        hint: "[[Did you mean {near}?||rota node list]]"
    )
    package let nodeNeverDrained = ProblemType<NodeName>(
        "node-never-drained",
        .changed,
        "Nobody has drained {node} yet, so that it has no version that it could be at.",
        hint: "rota node list, then repeat your change"
    )
    package let pauseInPast = ProblemType<Instant>(
        "pause-in-past",
        .fieldInvalid,
        "until is {until}, which is past, so that nothing would be paused."
    )
    package let futureTimeRequired = PlainSentence(
        "write-instant-to-come",
        "write an instant to come"
    )
    package let versionNotKept = ProblemType<String, String>(
        "version-not-kept",
        .notFound,
        "No version {version} of {job} is kept.",
        hint: "rota job history {job}"
    )
    package let jitterEditedTooOften = ProblemType<String, Instant>(
        "jitter-edited-too-often",
        .conflict,
        "The jitter of {job} was edited too often; another edit could repeat or drop a run.",
        hint: "Try again after {at}"
    )
    package let releaseLacksSecrets = ProblemType<[NodeName]>(
        "release-lacks-secrets",
        .conflict,
        "The release of {members} could not read a list with secrets.",
        hint: "Update {members} first"
    )
}
