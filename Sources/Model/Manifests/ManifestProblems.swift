// The error messages for invalid manifests.

package import Vocabulary

extension Problems {
    package static let manifests = ManifestProblems()
}

/// Refusals of manifests, and the faults that they list.
package final class ManifestProblems: Catalogue {
    package let manifestMalformed = PlainProblemType(
        "manifest-malformed",
        .fieldInvalid,
        "A manifest takes kind, a name and a spec."
    )
    package let noSuchManifestKind = Sentence<String, [String], String>(
        "no-such-manifest-kind",
        "there are no manifests of kind {kind}; write {kinds} or {last}"
    )
    package let forOtherTenant = Sentence<String?, String>(
        "for-other-tenant",
        "it is for [[{theirs}||no text]], the request for {tenant}"
    )
    package let manifestOfOtherTenant = ProblemType<Reason>(
        "manifest-of-other-tenant",
        .fieldInvalid,
        "A manifest is of another tenant: {fault}."
    )
    package let pauseOnlyForJobs = PlainProblemType(
        "pause-is-of-jobs",
        .fieldInvalid,
        "pause is of jobs."
    )
    package let calendarNotPausable = PlainSentence(
        "calendar-not-pausable",
        "a calendar cannot be paused; remove this"
    )
    package let versionNotANumber = PlainSentence(
        "version-no-number",
        "version is the number that GET answers, or left out"
    )
    package let namedTwice = Sentence<[String]>("named-twice", "{names} named twice")
    package let nameInvalid = ProblemType<String>(
        "name-invalid",
        .fieldInvalid,
        #""{name}" cannot be a name."#,
        hint: """
            Write a-z, 0-9, and . _ / - after the first letter; at most 127 characters; between \
            slashes something else than one or two dots
            """
    )
    package let nameMalformed = PlainSentence(
        "name-malformed",
        "not of the form [a-z0-9][a-z0-9._/-]*, or with .."
    )
    package let wouldPruneAll = ProblemType<String, String>(
        "would-prune-all",
        .fieldInvalid,
        "No manifest names a {kind}, so that every {kind} would be deleted.",
        hint: "Name the {kinds} that stay; to delete all the same: rota {kind} rm"
    )
    package let noManifestOfKind = Sentence<String>(
        "no-manifest-of-kind",
        "no manifest of a {kind}"
    )
    package let noSuchFields = ProblemType<[String], [String]>(
        "no-such-fields",
        .fieldInvalid,
        "There is no field {fields} here.",
        hint: "[[It takes {known}||Leave the body out]]"
    )
    package let noSuchField = Sentence<String?>(
        "no-such-field",
        "no such field[[: did you mean {near}?]]"
    )
    package let jobWithoutTask = Sentence<[String]>(
        "job-without-task",
        "the job does nothing; write shell with a command, or one of {tasks}"
    )
    package let chainCycle = ProblemType<[String]>(
        "chain-circle",
        .fieldInvalid,
        "These jobs form a circle: {jobs/ after }",
        hint: "Take one of them out of after"
    )
    package let chainBroken = ProblemType<String, String>(
        "chain-broken",
        .fieldInvalid,
        "{job} comes after {before}, and there would be no such job",
        hint: "Add or keep {before}, or take it out of the after of {job}"
    )
    package let chainForked = ProblemType<String, [String], [String]>(
        "chain-forked",
        .fieldInvalid,
        "{job} does not go back to one first job: {way/ after }, but {other_way/ after }",
        hint: "Give {job} a schedule: then it waits for the newest instant of each"
    )
    package let chainTooLong = ProblemType<String, Int>(
        "chain-too-long",
        .fieldInvalid,
        "The chain of {job} would have more than {limit} jobs",
        hint: "For many of a kind, write shards"
    )
    package let wouldEmptySet = ProblemType<String>(
        "would-empty-set",
        .fieldInvalid,
        "No manifest names an object, so that all of the set {set} would be deleted.",
        hint: "To delete all the same, use rm on each of: rota export --set {set} -o name"
    )
    package let noManifest = PlainSentence(
        "no-manifest",
        "no manifest of an object"
    )
    package let otherSetNamed = Sentence<String, String>(
        "other-set-named",
        "this is {named}, and the set {set} is applied; remove this"
    )
    package let inOtherSet = Sentence<String, String>(
        "in-other-set",
        """
        it is in the set {present}; give yours another name, or move it into {set} with \
        --take-over
        """
    )
}
