// The error messages for invalid task fields.

package import Vocabulary

extension Reasons {
    package static let tasks = TaskReasons()
}

/// The faults of commands, requests, statements, pings and files.
package final class TaskReasons: Catalogue {
    package let mountedTwice = Sentence<String>(
        "mounted-twice",
        "two mounts lead to {path}; give each a path of its own"
    )
    package let podWithoutContainers = PlainSentence(
        "pod-without-containers",
        "this has no containers with names; write the spec of a Pod"
    )
    package let podFieldIndexed = PlainSentence(
        "pod-field-indexed",
        "a Pod has no such field; write the whole list, or use rota job edit"
    )
    package let podRestarts = PlainSentence(
        "pod-restarts",
        "each attempt has a Pod of its own; remove restartPolicy, and write retries"
    )
    package let podHasNode = PlainSentence(
        "pod-has-node",
        "a Pod with nodeName cannot be held back; write nodeSelector with kubernetes.io/hostname"
    )
    package let noSuchContainer = Sentence<String>(
        "no-such-container",
        "the Pod has no such container; write one of {names}"
    )
    package let secretsOfPod = PlainSentence(
        "secrets-of-pod",
        "all who may read the Pod would see them; write secretKeyRef in its spec"
    )
    package let periodAndSchedule = PlainSentence(
        "period-and-schedule",
        "there is a schedule as well; write one of the two"
    )
    package let uuidHidden = PlainSentence(
        "uuid-hidden",
        """
        this was hidden from a reader, and there is no job here whose uuid could stay; export it \
        as an operator, or write a new one, as uuidgen prints it
        """
    )
    package let fileBesideManifest = PlainSentence(
        "file-beside-manifest",
        "only rota apply reads a file beside a manifest; use that, or write the text itself"
    )
    package let secretExposed = Sentence<String>(
        "secret-exposed",
        "{{secret.{secret}}} would be seen here; write it where nobody looks"
    )
    package let credentialExposed = PlainSentence(
        "credential-exposed",
        """
        everybody who sees the list would see this; write {{secret.NAME}}, and under secrets \
        where nodes find it
        """
    )
    package let fallbackUnencrypted = Sentence<String>(
        "fallback-unencrypted",
        "{address} would get in the clear what the url gets encrypted; write https"
    )
    package let twoAuthorizations = PlainSentence(
        "two-authorizations",
        "headers has Authorization as well; write one of the two"
    )
    package let keyWithoutCertificate = PlainSentence(
        "key-without-certificate",
        "a key goes with a certificate; write that too"
    )
    package let credentialsIncomplete = PlainSentence(
        "credentials-incomplete",
        "write user and password, or token alone"
    )
    package let userHasColon = PlainSentence("user-has-colon", "a colon ends it; remove it")
    package let hostVaries = PlainSentence(
        "host-varies",
        "whom to ask may not differ from run to run; write the host out"
    )
    package let credentialsInURL = PlainSentence(
        "credentials-in-url",
        "a user or password here would be seen; write credentials instead"
    )
    package let onceWithMessage = PlainSentence(
        "once-with-message",
        "with once, a retry would have no rows to send; remove it"
    )
    package let scheduleOfPing = PlainSentence(
        "schedule-of-ping",
        "pings start this job; write ping.period or ping.schedule instead"
    )
    package let alertOnlyName = Sentence<String>(
        "name-of-alerts",
        "only alerts have {{{name}}}; remove it"
    )
    package let onceWithoutTransaction = PlainSentence(
        "once-without-transaction",
        "without a transaction nothing is done once; remove one of the two"
    )
    package let sqlValueTooLong = Sentence<Int>(
        "sql-value-too-long",
        "this may have {limit} bytes and no NUL; write less"
    )
    package let shellWithArgv = PlainSentence(
        "shell-with-argv",
        "no shell runs argv; remove it, or write command"
    )
    package let shellWithScript = PlainSentence(
        "shell-with-script",
        "a script's #! line says what runs it; remove this"
    )
    package let commandEmpty = PlainSentence(
        "command-empty",
        "the command is empty; write what to run"
    )
    package let commandTooLong = Sentence<Int>(
        "command-too-long",
        "this has more than {limit} bytes; put long text into input"
    )
    package let noSuccessfulExit = PlainSentence(
        "no-successful-exit",
        "no exit would be a success; write [0], or remove it"
    )
    package let fileIsFolder = Sentence<String>(
        "file-is-folder",
        #"this is also a folder of "{file}"; rename one of the two"#
    )
    package let filesTooLarge = Sentence<Int, Int>(
        "files-too-large",
        """
        script, files and names have {bytes} bytes together; at most {limit} are allowed. Install \
        what is larger on the nodes
        """
    )
}
