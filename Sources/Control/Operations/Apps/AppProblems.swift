// The errors for what an app's code or token may not do.

package import Vocabulary

extension Problems {
    package static let apps = AppProblems()
}

/// The errors returned to applications, their workers, and senders of pings.
package final class AppProblems: Catalogue {
    package let tooManyExecutors = ProblemType<String>(
        "too-many-executors",
        .quota,
        "{app} already has the maximum of 1000 executors."
    )
    package let notOwnedByApp = ProblemType<String, String, String, String>(
        "not-of-app",
        .notAllowed,
        "The {kind} {name} does not belong to the app {app}.",
        hint: "Use a name that begins with {prefix}/"
    )
    package let outsideAppScope = ProblemType<String, Bool, String, Reason>(
        "beyond-app",
        .notAllowed,
        "{job}: [[{is_code}the code||a token]] of the app {app} {what}.",
        hint: "Ask an editor of the tenant to run rota apply, or rota job set {job} FIELD=VALUE"
    )
    package let mayNotWrite = Sentence<String>("may-not-write", "may not set {field}")
    package let mayNotFollow = Sentence<String>(
        "may-not-follow",
        "may not make this job run after {job}, which does not belong to the app"
    )
    package let mayNotChangeWait = Sentence<String>(
        "may-not-change-wait",
        "may not change how this job depends on {job}"
    )
    package let mayNotLeavePool = Sentence<String>(
        "may-not-leave-pool",
        "may not remove this job from the pool {pool}"
    )
    package let mayNotJoinPool = Sentence<String, String>(
        "may-not-join-pool",
        "may set {field} only for the app's own pools, not for {pool}"
    )
    package let mayNotWriteTask = Sentence<String>(
        "may-not-write-task",
        "may not define a task for the app {app}"
    )
    package let tooMuchDeclared = ProblemType<Int, Int>(
        "too-much-declared",
        .tooLarge,
        "An app's code can declare at most {limit} jobs, totalling {kibibytes} KiB.",
        hint: "Create the jobs with rota apply, which has higher limits"
    )
    package let codeDeclaresOnlyJobs = ProblemType<String>(
        "code-declares-only-jobs",
        .notAllowed,
        "{name} is not a job, and an app's code can declare only jobs.",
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
        Workers with the same build number declare the job {job} differently, so its earlier spec \
        is kept. Stop the outdated worker (rota worker list), or raise the build number of the \
        correct one.
        """
    )
    package let workersDisagree = ProblemType<String, String?, String?>(
        "workers-disagree",
        .conflict,
        """
        The job {job} keeps the spec of [[{owner}||an unnamed worker]], although \
        [[{other}||an unnamed worker]] of the same build declares another. Stop the wrong one, or \
        raise the build number of the correct one (rota worker declarations).
        """
    )
    package let jobRefused = ProblemType<String, String, Reason>(
        "declared-job-refused",
        .conflict,
        "The job {job}, as {worker} declares it, is refused: {why}"
    )
    package let formerNamesInvalid = ProblemType<String, Int>(
        "former-names-invalid",
        .fieldInvalid,
        "{item}: formerly must list at most {limit} job names that the code no longer declares."
    )
    package let formerJobNotFromCode = ProblemType<String, String>(
        "former-job-not-from-code",
        .notAllowed,
        "The job {job} was not created by the code of {app}, so that code may not rename it.",
        hint: "Keep the name {job} in the code"
    )
    package let formerJobStays = Sentence<String>(
        "former-job-stays",
        "this job exists already, so the job {old} is not renamed and keeps its timers and history"
    )
    package let renamedByCode = ProblemType<String, String>(
        "renamed-by-code",
        .notFound,
        "The job {old} has been renamed to {new} by its app's code.",
        hint: "rota why {new}"
    )
    package let fieldsContested = Sentence<String, Reason>(
        "fields-contested",
        "not applied ({fields}): {why}"
    )
    package let appContested = Sentence<String, Instant, Reason>(
        "app-contested",
        "the app {app} has sent conflicting job definitions, the last at {at}: {why}"
    )
    package let jobNotOwnedByApp = ProblemType<String, String>(
        "job-not-of-app",
        .notAllowed,
        "The job {job} does not belong to the app {app}.",
        hint: "Give your job a different name"
    )
    package let unreadFieldsTooLarge = ProblemType<String, String>(
        "unread-fields-too-large",
        .tooLarge,
        """
        The job has fields that Rota does not use. They may total at most {size}; the largest here \
        is "{field}".
        """,
        hint: "Remove that field"
    )
    package let uuidIsUID = ProblemType<String>(
        "uuid-is-uid",
        .fieldInvalid,
        """
        The secret ping.uuid of {job} is the same as its uid (the job's public id), so anyone with \
        read access could send pings for it.
        """,
        hint: "Generate a new one: uuidgen"
    )
    package let uuidTaken = ProblemType<String>(
        "uuid-taken",
        .conflict,
        "The ping.uuid of {job} is already used by another job.",
        hint: "Generate a new one: uuidgen"
    )
    package let noSuchApp = ProblemType<String>(
        "no-such-app",
        .notFound,
        "The app {app} has no jobs.",
        hint: "rota worker list"
    )
    package let workerNameInvalid = PlainProblemType(
        "worker-name-invalid",
        .badRequest,
        "That is not a valid host or worker name.",
        hint: "rota worker list"
    )
    package let notDrained = ProblemType<String>(
        "not-drained",
        .notFound,
        "The host or worker {host} is not drained, so there is no drain to end.",
        hint: "rota worker list"
    )
    package let jobsTooLarge = ProblemType<String>(
        "jobs-too-large",
        .tooLarge,
        "The total size of the requested jobs exceeds {size}, the limit for one response.",
        hint: "GET /v1/jobs lists them in pages"
    )
    package let tokenNotForWorker = ProblemType<String, String>(
        "token-not-for-work",
        .notAllowed,
        "The token of {caller} may not act as a worker for the app {app}.",
        hint: "rota token create NAME --role worker --app {app}"
    )
    package let tokenForApp = ProblemType<String>(
        "token-for-app",
        .notAllowed,
        "Your access is limited to the app {app}: it covers only the jobs {app}/… and their runs.",
        hint: "For anything else, ask an admin of the tenant"
    )
    package let chainOutsideApp = PlainProblemType(
        "chain-beyond-app",
        .notAllowed,
        "This chain includes jobs that do not belong to this token's app."
    )
    package let mayNotNameSecret = Sentence<String>(
        "may-not-name-secret",
        "may not use the secret {secret}, which does not belong to the app"
    )
}
