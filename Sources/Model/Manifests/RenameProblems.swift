// The errors for job renames, and the warnings about what keeps the old name.

package import Vocabulary

extension Problems {
    package static let renames = RenameProblems()
}

/// The refusals and warnings of renames.
package final class RenameProblems: Catalogue {
    package let formerNameWrong = Sentence<String>(
        "rename-former-name-wrong",
        "{value} is not a valid former name; write the name that the job had before"
    )
    package let formerNameInUse = Sentence<String>(
        "rename-former-name-in-use",
        """
        the former name {job} is also used by another manifest; apply the rename first, and reuse \
        the name afterwards
        """
    )
    package let bothExist = Sentence<String, String>(
        "rename-both-exist",
        "both {old} and {new} exist as jobs, so renamed_from is ignored and nothing is renamed"
    )
    package let nothingToRename = Sentence<String>(
        "rename-source-missing",
        "there is no job {old} to rename, so this job is new"
    )
    package let byAppToken = PlainProblemType(
        "rename-by-app-token",
        .notAllowed,
        "A token that is limited to one app cannot rename jobs."
    )
    package let declaredByCode = ProblemType<String, String>(
        "rename-declared-by-code",
        .conflict,
        """
        {job} is declared by the code of {app}, which would recreate the job under its old name \
        after a rename.
        """,
        hint: "Rename it in the app's code, and list its old name under formerly"
    )
    package let ofOtherScheduler = ProblemType<String>(
        "rename-of-other-scheduler",
        .conflict,
        """
        {job} was created through another scheduler's API, whose clients rely on its name, so it \
        cannot be renamed.
        """
    )
    package let inWindow = ProblemType<String, String>(
        "rename-in-window",
        .conflict,
        "{job} is in the maintenance window {id}, which refers to it by name.",
        hint: "Rename it after the window, or remove the window first: rota window rm {id}"
    )
    package let followerInvalid = ProblemType<String, Reason>(
        "rename-follower-invalid",
        .conflict,
        "The downstream job {job} cannot be changed to use the new name: {reason}"
    )
    package let duringBackup = ProblemType<String>(
        "rename-during-backup",
        .conflict,
        "{job} was renamed during the backup, so the job may be missing from the backup.",
        hint: "Start the backup again"
    )
    package let inSet = Sentence<String, String>(
        "rename-in-set",
        "change the name in the job's manifest too, or applying the set {set} will recreate {old}"
    )
    package let followerInSet = Sentence<String, String>(
        "rename-follower-in-set",
        """
        the downstream job {job} runs after the renamed job, so its manifest in the set {set} has \
        to use the new name too
        """
    )
    package let addressChanges = Sentence<String, String>(
        "rename-address-changes",
        "webhooks, pings and timer requests whose URL has {old} must use {new} from now on"
    )
    package let leavesPolicy = Sentence<String, String>(
        "rename-leaves-policy",
        "the policy {policy} does not cover {new}; to keep its alerts: rota policy edit {policy}"
    )
    package let extendsPolicy = Sentence<String, String>(
        "rename-extends-policy",
        "the policy {policy} gets {new} added to its jobs, so that the job keeps its alerts"
    )
    package let policyInManifest = ProblemType<String, String>(
        "rename-policy-in-manifest",
        .conflict,
        """
        The manifest of the policy {policy} does not cover {new}, so the renamed job would lose \
        its alerts. Add {new} to jobs in that manifest, and apply it.
        """
    )
    package let policyFull = ProblemType<String, String>(
        "rename-policy-full",
        .conflict,
        "The policy {policy} has no room for {new}, so the renamed job would lose its alerts.",
        hint: "Shorten its list of jobs: rota policy edit {policy}"
    )
    package let changesSilence = Sentence<String, Bool>(
        "rename-changes-silence",
        "the silence {id} [[{covers}now covers||no longer covers]] the job"
    )
    package let endsIncidents = Sentence<String>(
        "rename-ends-incidents",
        """
        the open incidents of {old} are closed by the rename, as if the job were deleted; later \
        failures open new ones
        """
    )
    package let leavesRecords = Sentence<String>(
        "rename-leaves-records",
        "existing messages, rejected requests and audit entries stay under the old name {old}"
    )
    package let oldNameReused = Sentence<String>(
        "rename-old-name-reused",
        """
        an earlier job named {old} was renamed, so this manifest creates a second job under the \
        old name; if you meant the renamed job, delete the new job {old} and put the renamed job's \
        current name in this manifest
        """
    )
    package let doneAlready = Sentence<String, String>(
        "rename-done-already",
        "{old} has been renamed to {new} already"
    )
    package let jobRenamed = ProblemType<String, String>(
        "job-renamed",
        .notFound,
        "The job {old} has been renamed to {new}.",
        hint: "rota why {new}"
    )
    package let nameTaken = ProblemType<String>(
        "rename-name-taken",
        .nameTaken,
        "There is a job {new} already.",
        hint: "Choose another name, or free this one first: rota job rename {new} OTHER"
    )
}
