// The error messages for invalid manifests.

package import Vocabulary

extension Problems {
    package static let manifests = ManifestProblems()
}

/// Refusals of manifests, and the errors that they list.
package final class ManifestProblems: Catalogue {
    package let manifestMalformed = PlainProblemType(
        "manifest-malformed",
        .fieldInvalid,
        "A manifest needs a kind, a name and a spec."
    )
    package let noSuchManifestKind = Sentence<String, [String], String>(
        "no-such-manifest-kind",
        "unknown manifest kind {kind}; write {kinds} or {last}"
    )
    package let forOtherTenant = Sentence<String?, String>(
        "for-other-tenant",
        "the manifest is for [[{theirs}||an invalid tenant]], but the request is for {tenant}"
    )
    package let manifestOfOtherTenant = ProblemType<Reason>(
        "manifest-of-other-tenant",
        .fieldInvalid,
        "A manifest belongs to another tenant: {fault}."
    )
    package let pauseOnlyForJobs = PlainProblemType(
        "pause-is-of-jobs",
        .fieldInvalid,
        "pause applies only to jobs."
    )
    package let calendarNotPausable = PlainSentence(
        "calendar-not-pausable",
        "a calendar cannot be paused; remove this pause field"
    )
    package let versionNotANumber = PlainSentence(
        "version-no-number",
        "version must be the object's version number, as the API returns it, or be omitted"
    )
    package let namedTwice = Sentence<[String]>("named-twice", "duplicate manifest for {names}")
    package let nameInvalid = ProblemType<String>(
        "name-invalid",
        .fieldInvalid,
        #""{name}" is not a valid name."#,
        hint: """
            Write a-z, 0-9, and . _ / - after the first letter; at most 127 characters; a segment \
            between slashes cannot be empty, "." or ".."
            """
    )
    package let nameMalformed = PlainSentence(
        "name-malformed",
        "a name must match [a-z0-9][a-z0-9._/-]*, without empty, . or .. segments"
    )
    package let wouldPruneAll = ProblemType<String, String>(
        "would-prune-all",
        .fieldInvalid,
        "No manifest defines a {kind}, so every {kind} would be deleted by pruning.",
        hint: "Add manifests for the {kinds} to keep; to delete them anyway: rota {kind} rm"
    )
    package let noManifestOfKind = Sentence<String>(
        "no-manifest-of-kind",
        "no {kind} manifest was given"
    )
    package let noSuchFields = ProblemType<[String], [String]>(
        "no-such-fields",
        .fieldInvalid,
        "There is no field {fields} here.",
        hint: "[[Valid fields: {known}||This request takes no fields; send it without a body]]"
    )
    package let noSuchField = Sentence<String?>(
        "no-such-field",
        "no such field[[: did you mean {near}?]]"
    )
    package let jobWithoutTask = Sentence<[String]>(
        "job-without-task",
        "the job has no task; write shell with a command, or one of {tasks}"
    )
    package let chainCycle = ProblemType<[String]>(
        "chain-circle",
        .fieldInvalid,
        "These jobs form a cycle: {jobs/ after }",
        hint: """
            Break the cycle: in the after field of one of these jobs, remove the job that it waits \
            for
            """
    )
    package let chainBroken = ProblemType<String, String>(
        "chain-broken",
        .fieldInvalid,
        "{job} runs after {before}, which would not exist after this change",
        hint: "Add or keep {before}, or remove it from the after field of {job}"
    )
    package let chainForked = ProblemType<String, [String], [String]>(
        "chain-forked",
        .fieldInvalid,
        "{job} depends on chains with different first jobs: {way/ after }, but {other_way/ after }",
        hint: """
            Give {job} a schedule; it then waits for the latest scheduled run of each job in its \
            after field
            """
    )
    package let chainTooLong = ProblemType<String, Int>(
        "chain-too-long",
        .fieldInvalid,
        "The chain of {job} would have more than {limit} jobs",
        hint: "To run many copies of one task, use shards"
    )
    package let wouldEmptySet = ProblemType<String>(
        "would-empty-set",
        .fieldInvalid,
        "No manifest defines an object, so everything in the set {set} would be deleted.",
        hint: """
            To delete them anyway, use rm on each object listed by: rota export --set {set} -o name
            """
    )
    package let noManifest = PlainSentence("no-manifest", "no manifest defines an object")
    package let otherSetNamed = Sentence<String, String>(
        "other-set-named",
        """
        the manifest names the set {named}, but the set {set} is being applied; remove the \
        manifest's set field
        """
    )
    package let inOtherSet = Sentence<String, String>(
        "in-other-set",
        """
        an object of this name already exists in the set {present}; use another name in your \
        manifest, or move the existing object into {set} with --take-over
        """
    )
}
