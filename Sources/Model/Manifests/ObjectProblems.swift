// The error messages for edits that the store did not commit.

package import Vocabulary

extension Problems {
    package static let objects = ObjectProblems()
}

/// The refusals that correspond to store errors, in the notation of ``Wording``.
package final class ObjectProblems: Catalogue {
    package let concurrentChange = PlainProblemType(
        "overtaken",
        .conflict,
        "The request conflicted with a concurrent change; nothing was changed.",
        hint: "Send the same request again"
    )
    package let storeUnavailable = ProblemType<String>(
        "store-unavailable",
        .unavailable,
        "{why}",
        hint: "rota doctor"
    )
    package let tooLargeForStore = ProblemType<String>("too-large-for-store", .tooLarge, "{why}")
    package let revisionCompacted = ProblemType<String>(
        "revision-compacted",
        .revisionExpired,
        "{why}"
    )
    package let storeFull = ProblemType<String>("store-full", .storageFull, "{why}")
    package let jobBusy = ProblemType<RunID>(
        "job-busy",
        .conflict,
        "Run {run} is still running and the job forbids overlap.",
        hint: "rota run kill {run}, or wait for it: rota run logs -f {run}"
    )
    package let objectExists = ProblemType<String, String, Bool>(
        "object-exists",
        .nameTaken,
        "There is a {kind} {name} already.",
        hint: "[[{is_node}rota node list||rota {kind} edit {name}, or choose another name]]"
    )
    package let changedMeanwhile = ProblemType<String, String, Instant, Int, Int, String, Bool>(
        "changed-meanwhile",
        .changed,
        "{name} was changed by {author} at {at} (version {seen} → {version}).",
        hint: "rota {kind} [[{is_node}list||show {name}]], then repeat your change"
    )
}
