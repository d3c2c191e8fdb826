// The errors for what an app's code or token may not do.

package import Vocabulary

extension Problems {
    package static let apps = AppProblems()
}

/// The refusals of apps, their workers and pings.
package final class AppProblems: Catalogue {
    package let tooManyExecutors = ProblemType<String>(
        "too-many-executors",
        .quota,
        "{app} has 1000 executors already."
    )
    package let notOwnedByApp = ProblemType<String, String, String, String>(
        "not-of-app",
        .notAllowed,
        "The {kind} {name} is not of the app {app}.",
        hint: "Give yours a name that begins with {prefix}/"
    )
    package let outsideAppScope = ProblemType<String, Bool, String, Reason>(
        "beyond-app",
        .notAllowed,
        "{job}: [[{is_code}the code||a token]] of the app {app} {what}.",
        hint: "An editor of the tenant may: rota apply, or rota job set {job} FIELD=VALUE"
    )
    package let mayNotWrite = Sentence<String>("may-not-write", "may not write {field}")
    package let mayNotFollow = Sentence<String>(
        "may-not-follow",
        "may not put it after {job}, which is no job of that app"
    )
    package let mayNotChangeWait = Sentence<String>(
        "may-not-change-wait",
        "may not change how it waits for {job}"
    )
    package let mayNotLeavePool = Sentence<String>(
        "may-not-leave-pool",
        "may not take it out of the pool {pool}"
    )
    package let mayNotJoinPool = Sentence<String, String>(
        "may-not-join-pool",
        "may write {field} only for a pool of that app, not for {pool}"
    )
    package let mayNotWriteTask = Sentence<String>(
        "may-not-write-task",
        "may not write a task for the app {app}"
    )
    package let tooMuchDeclared = ProblemType<Int, Int>(
        "too-much-declared",
        .tooLarge,
        "Code declares at most {limit} jobs in {kibibytes} KiB.",
        hint: "rota apply takes more"
    )
    package let codeDeclaresOnlyJobs = ProblemType<String>(
        "code-declares-only-jobs",
        .notAllowed,
        "{name}: code declares only jobs.",
        hint: "rota apply"
    )
    package let declaredTwice = ProblemType<String>(
        "declared-twice",
        .fieldInvalid,
        "{job} is declared twice; give each job its own name."
    )
    package let jobContested = ProblemType<String>(
        "job-contested",
        .conflict,
        """
        Processes of one build declare the job {job} differently, so its earlier spec stays. Stop \
        the wrong one (rota worker list), or raise the build of the right one.
        """
    )
    package let appContested = Sentence<String, Instant, Reason>(
        "app-contested",
        "the app {app} has sent conflicting declarations, the last at {at}: {why}"
    )
    package let jobNotOwnedByApp = ProblemType<String, String>(
        "job-not-of-app",
        .notAllowed,
        "The job {job} is not of the app {app}.",
        hint: "Give yours another name"
    )
    package let unreadFieldsTooLarge = ProblemType<String, String>(
        "unread-fields-too-large",
        .tooLarge,
        #"Fields that Rota does not read are kept up to {size}; the largest here is "{field}"."#,
        hint: "Leave it out"
    )
    package let uuidIsUID = ProblemType<String>(
        "uuid-is-uid",
        .fieldInvalid,
        "The uuid of {job} is its uid, so every reader could ping it.",
        hint: "Make a new one: uuidgen"
    )
    package let uuidTaken = ProblemType<String>(
        "uuid-taken",
        .conflict,
        "Another job has the uuid of {job}.",
        hint: "Make a new one: uuidgen"
    )
    package let noSuchApp = ProblemType<String>(
        "no-such-app",
        .notFound,
        "No job is of the app {app}.",
        hint: "rota worker list"
    )
    package let workerNameInvalid = PlainProblemType(
        "worker-name-invalid",
        .badRequest,
        "That is no name of a host or worker.",
        hint: "rota worker list"
    )
    package let notDrained = ProblemType<String>(
        "not-drained",
        .notFound,
        "{host} is not drained.",
        hint: "rota worker list"
    )
    package let jobsTooLarge = ProblemType<String>(
        "jobs-too-large",
        .tooLarge,
        "These jobs have more than {size} together.",
        hint: "GET /v1/jobs lists them in pages"
    )
    package let tokenNotForWorker = ProblemType<String, String>(
        "token-not-for-work",
        .notAllowed,
        "The token of {caller} is not for the work of {app}.",
        hint: "rota token create NAME --role worker --app {app}"
    )
    package let chainOutsideApp = PlainProblemType(
        "chain-beyond-app",
        .notAllowed,
        "This chain has jobs beyond the app of this token."
    )
    package let tokenOnlyForApp = ProblemType<String>(
        "token-only-for-app",
        .notAllowed,
        "The token of {caller} is only for one app's jobs."
    )
    package let mayNotNameSecret = Sentence<String>(
        "may-not-name-secret",
        "may not name the secret {secret}, which is not of that app"
    )
}
