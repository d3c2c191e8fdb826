// The errors of restoring a backup.

package import Vocabulary

extension Problems {
    package static let restores = RestoreProblems()
}

/// The errors of a restore, and of requests that must wait until it has finished.
package final class RestoreProblems: Catalogue {
    package let pageTooLargeForStore = ProblemType<String, Int>(
        "page-too-large-for-store",
        .tooLarge,
        "The backup page that contains {name} ({bytes} bytes) is too large for the store.",
        hint: "start every etcd server with --max-request-bytes=8388608"
    )
    package let clusterNotEmpty = ProblemType<Bool, String, String, String>(
        "cluster-not-empty",
        .conflict,
        """
        This cluster is not empty: it [[{is_deleted}has a record of the deleted||has the]] {kind} \
        {name} of tenant {tenant}. A backup can be restored only into a new cluster.
        """,
        hint:
            "start a cluster on a new store; to see which cluster you are using: rota context show"
    )
    package let noRestoreInProgress = PlainProblemType(
        "no-restore-under-way",
        .conflict,
        "No restore of this backup is in progress.",
        hint: "rota cluster restore FILE"
    )
    package let restoreUnfinished = ProblemType<String, Instant>(
        "restore-unfinished",
        .conflict,
        "The restore of backup {backup}, created at {made_at}, is not finished.",
        hint: "rota cluster restore FILE, with the file of that backup"
    )
}
