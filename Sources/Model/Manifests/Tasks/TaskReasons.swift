// The error messages for invalid task fields.

package import Vocabulary

extension Reasons {
    package static let tasks = TaskReasons()
}

/// The errors of commands, requests, statements, pings and files.
package final class TaskReasons: Catalogue {
    package let registryLoginIncomplete = PlainSentence(
        "registry-login-incomplete",
        "a registry needs both registry_user and registry_password; write both, or neither"
    )
    package let mountedTwice = Sentence<String>(
        "mounted-twice",
        "two mounts have the target {path}; give each a different path"
    )
    package let podWithoutContainers = PlainSentence(
        "pod-without-containers",
        """
        the Pod's spec needs a list of containers with valid names; write the spec of a Pod as in \
        Kubernetes
        """
    )
    package let podFieldIndexed = PlainSentence(
        "pod-field-indexed",
        """
        a list in a Pod's spec cannot be changed by index; write the whole list, or use rota job \
        edit
        """
    )
    package let podRestarts = PlainSentence(
        "pod-restarts",
        """
        restartPolicy must be Never, because Rota creates a new Pod for each attempt; remove \
        restartPolicy, and write retries in the job instead
        """
    )
    package let podHasNode = PlainSentence(
        "pod-has-node",
        """
        nodeName is not supported, as Rota cannot control when such a Pod starts; write \
        nodeSelector with kubernetes.io/hostname
        """
    )
    package let noSuchContainer = Sentence<String>(
        "no-such-container",
        "the Pod has no such container; write one of {names}"
    )
    package let secretsOfPod = PlainSentence(
        "secrets-of-pod",
        "anyone who can read the Pod would see these secrets; write secretKeyRef in its spec"
    )
    package let periodAndSchedule = PlainSentence(
        "period-and-schedule",
        "period and schedule are both set; write one of the two"
    )
    package let uuidHidden = PlainSentence(
        "uuid-hidden",
        """
        ping.uuid is only a placeholder, because the uuid was hidden on export, and there is no \
        existing job to take it from; export as an operator, or generate a new one with uuidgen
        """
    )
    package let fileBesideManifest = PlainSentence(
        "file-beside-manifest",
        "only rota apply resolves file references; use it, or write the content inline"
    )
    package let secretExposed = Sentence<String>(
        "secret-exposed",
        """
        {{secret.{secret}}} would be exposed here, as this field's value is not kept secret; use \
        it in a field that allows secrets
        """
    )
    package let credentialExposed = PlainSentence(
        "credential-exposed",
        """
        anyone who can read the job would see this credential; write {{secret.NAME}}, and declare \
        NAME under secrets
        """
    )
    package let fallbackUnencrypted = Sentence<String>(
        "fallback-unencrypted",
        "the url uses https, but the fallback {address} is unencrypted; write https"
    )
    package let twoAuthorizations = PlainSentence(
        "two-authorizations",
        "credentials and an Authorization header are both set; write one of the two"
    )
    package let keyWithoutCertificate = PlainSentence(
        "key-without-certificate",
        "tls.key requires tls.certificate; set both"
    )
    package let credentialsIncomplete = PlainSentence(
        "credentials-incomplete",
        "the credentials are incomplete or mixed; write user and password, or token alone"
    )
    package let userHasColon = PlainSentence(
        "user-has-colon",
        "a user name cannot contain a colon; remove it"
    )
    package let hostVaries = PlainSentence(
        "host-varies",
        "the URL's host cannot be a template; write a fixed host"
    )
    package let credentialsInURL = PlainSentence(
        "credentials-in-url",
        "a user or password in the URL would be exposed; write them in http.credentials instead"
    )
    package let notWithOutbox = PlainSentence(
        "not-with-outbox",
        """
        a job with sql.outbox drains its table all the time, one run after another, and cannot \
        have this setting; remove it
        """
    )
    package let onceWithMessage = PlainSentence(
        "once-with-message",
        """
        sql.once cannot be used with message, because a retry would skip the statement and have no \
        rows to send; remove once
        """
    )
    package let scheduleOfPing = PlainSentence(
        "schedule-of-ping",
        """
        a ping job cannot have a schedule, after or shards, because it only records incoming \
        pings; to say when they are expected, write ping.period or ping.schedule instead
        """
    )
    package let alertOnlyName = Sentence<String>(
        "name-of-alerts",
        "{{{name}}} is only available in alerts, not in a message task; remove it"
    )
    package let onceWithoutTransaction = PlainSentence(
        "once-without-transaction",
        "once requires a transaction; remove either once or the setting transaction: false"
    )
    package let sqlValueTooLong = Sentence<Int>(
        "sql-value-too-long",
        "an SQL parameter can have at most {limit} bytes and no NUL character; shorten it"
    )
    package let shellWithArgv = PlainSentence(
        "shell-with-argv",
        "argv runs without a shell; remove shell.shell, or write command"
    )
    package let shellWithScript = PlainSentence(
        "shell-with-script",
        "a script's #! line sets its interpreter; remove shell.shell, which would have no effect"
    )
    package let commandEmpty = PlainSentence(
        "command-empty",
        "the command is empty; write what to run"
    )
    package let commandTooLong = Sentence<Int>(
        "command-too-long",
        """
        the command line has more than {limit} bytes; put long text into the input field, which \
        the task reads as standard input
        """
    )
    package let noSuccessfulExit = PlainSentence(
        "no-successful-exit",
        "no exit code would count as success; write [0], or remove this field"
    )
    package let fileIsFolder = Sentence<String>(
        "file-is-folder",
        """
        this file's name is also a folder in the path of another file, "{file}"; rename one of the \
        two
        """
    )
    package let filesTooLarge = Sentence<Int, Int>(
        "files-too-large",
        """
        the script, files and file names total {bytes} bytes; at most {limit} are allowed. Install \
        larger files on the nodes
        """
    )
}
