// The messages and suggested fixes of the cluster's health checks.

package import Vocabulary

extension Reasons {
    package static let checks = CheckReasons()
}

/// The warnings and failures of `rota doctor`, and their fixes where those are more than a command.
///
/// Each is shown next to the name of the checked member, which is the "it" in a message.
package final class CheckReasons: Catalogue {
    package let noSelfCheck = Sentence<Int>(
        "check-no-self-check",
        "the member returned no self-check results (HTTP {status})"
    )
    package let policyOutdated = Sentence<String>(
        "check-policy-outdated",
        "tenant {tenant}: no policy alerts on store problems or on delayed starts"
    )
    package let ofTenant = Sentence<String, Reason>("check-of-tenant", "tenant {tenant}: {what}")
    /// Wraps `what`, a phrase that names the time zone the member lacks.
    package let lacksZone = Sentence<Reason>("check-lacks-zone", "it {what}")
    package let spansNotSent = Sentence<String>(
        "check-spans-not-sent",
        "the node's latest trace spans could not be exported: {why}"
    )
    package let checkCollector = PlainSentence(
        "check-collector",
        "check the trace collector, and the settings otlp-endpoint and otlp-headers-file"
    )
    package let runnerLags = Sentence<String?, Bool>(
        "check-runner-lags",
        """
        the node's runner process [[still uses the old host rule {path}||stays on an older \
        release]] until it is idle[[{refuses}; the node accepts no new runs, since that runner \
        would not isolate tenants]]
        """
    )
    package let toFix = Sentence<Reason>("check-to-fix", "try: {advice}")
    package let loopFails = Sentence<String, String?>(
        "check-loop-fails",
        "the member's background work \"{name}\" [[keeps failing: {error}||does not finish]]"
    )
    package let storeCallFails = Sentence<String, String?>(
        "check-store-call-fails",
        "the member's \"{name}\" calls to the store [[keep failing: {error}||get no response]]"
    )
    package let entriesUnreadable = Sentence<Int>(
        "check-entries-unreadable",
        "the member cannot decode {count} of the entries in the store, and treats them as missing"
    )
    package let replaceEntries = PlainSentence(
        "check-replace-entries",
        "finish any upgrade; then replace or delete the store entries logged as ledger.unreadable"
    )
    package let logLimitReached = Sentence<Instant>(
        "check-log-limit-reached",
        "the node's log-limit was reached, so logs were deleted early, most recently at {at}"
    )
    package let logLimitExceeded = Sentence<String, String?>(
        "check-log-limit-exceeded",
        "the logs exceed log-limit while the job {job}[[ of the tenant {tenant}]] is running"
    )
    package let raiseLogLimit = PlainSentence(
        "check-raise-log-limit",
        "raise the node's log-limit, or lower keep.runs or keep.log of its jobs"
    )
    package let noServeLine = Sentence<String>(
        "check-no-serve-line",
        """
        {path}: the host rule has no serve line, so tenants without a user of their own are \
        accepted too, and share the node's task user
        """
    )
    package let unserved = Sentence<String, String>(
        "check-unserved",
        "{path}: the host rule has lines for tenant {tenant}, but no serve line names it"
    )
    package let sharedUser = Sentence<String, String, String, [String]>(
        "check-shared-user",
        """
        {path}: tenant {tenant} shares the Unix user {user} with {others}, so each can read the \
        others' secrets and signal their tasks
        """
    )
    package let sharedFolder = Sentence<String, [String]>(
        "check-tenants-share-secrets",
        "the secret files in {folder} can be used by each of the tenants {tenants}"
    )
    package let readableKey = Sentence<String>(
        "check-tasks-read-key",
        """
        tasks can run as {user}, who may read the cluster's key, so anybody who may edit a job \
        controls the whole cluster
        """
    )
    package let isolateTenants = Sentence<String>(
        "check-isolate-tenants",
        """
        on that host: rota-node tenant add TENANT; if the sharing is meant, add `isolation none` \
        to {path}
        """
    )
    package let separateTaskUser = Sentence<String>(
        "check-separate-task-user",
        "give tasks another user with task-user; if this is meant, add `isolation none` to {path}"
    )
    package let update = PlainSentence(
        "check-update",
        "apt install the newest packages, one host at a time"
    )
    package let noNode = PlainSentence("check-no-node", "there are no nodes, so no job can start")
    package let addNode = PlainSentence(
        "check-add-node",
        "systemctl start rota-node, or rota cluster invite"
    )
    package let gossipUnreachable = Sentence<NodeName>(
        "check-gossip-unheard",
        """
        {node} reaches the store, but is unreachable by gossip: it runs jobs, but edits and kills \
        take seconds longer, and its logs may have no copy
        """
    )
    package let openGossip = PlainSentence(
        "check-open-gossip",
        "open the gossip ports, UDP and TCP, both ways"
    )
    package let noRecoveryFile = PlainSentence(
        "check-no-recovery-file",
        "the cluster has no recovery file, which restores secrets and replaces a lost master"
    )
    package let joinTokenOutdated = Sentence<String>(
        "check-join-token-outdated",
        "the join token {name} names no running master, so hosts may be unable to join with it"
    )
    package let startOrRemove = Sentence<String, NodeName>(
        "check-start-or-remove",
        "systemctl start rota-{role}, or rota node forget {member}"
    )
    package let silent = PlainSentence("check-silent", "the member does not respond")
    package let stopped = PlainSentence("check-stopped", "the member was stopped")
    package let listStale = PlainSentence(
        "check-list-stale",
        "the member's job list is too far out of date to use"
    )
    package let listDiverged = PlainSentence(
        "check-list-foreign",
        "the member's job list has diverged from the cluster's"
    )
    package let listBehind = Sentence<Int>(
        "check-list-behind",
        "the member's job list is {count} revisions behind"
    )
    package let noSession = PlainSentence(
        "check-no-session",
        "the node has no store session, so it starts no runs"
    )
    package let ruleBroken = Sentence<String>(
        "check-rule-broken",
        "the host rule is invalid, so every run fails here: {error}"
    )
    package let editFile = Sentence<String>("check-edit-file", "edit {path}")
    package let kubernetesCredentialExpires = Sentence<String, Instant>(
        "check-kubernetes-credential-expires",
        "the token or certificate for the Kubernetes cluster {cluster} expires at {time}"
    )
    package let kubernetesCredentialExpired = Sentence<String, Instant>(
        "check-kubernetes-credential-expired",
        "the token or certificate for the Kubernetes cluster {cluster} expired at {time}"
    )
    package let renewKubernetesCredential = PlainSentence(
        "check-renew-kubernetes-credential",
        "renew it in the file that the host rule's cluster line names; no restart is needed"
    )
    package let noUser = Sentence<String, String>(
        "check-no-user",
        "{path}: there is no user {user}"
    )
    package let containersAsRoot = PlainSentence(
        "check-containers-as-root",
        "the node's tasks run as root, which is not allowed for containers"
    )
    package let noPodman = PlainSentence(
        "check-no-podman",
        "the host rule allows images, but podman or one of its helper programs is not installed"
    )
    package let noSubordinateIDs = Sentence<String>(
        "check-no-subordinate-ids",
        "{user} has no range in /etc/subuid and /etc/subgid, which most images need"
    )
    package let namespaceClosed = Sentence<String, String>(
        "check-namespace-closed",
        "the node cannot list the Pods of {site}: {why}"
    )
    package let clustersUnusable = Sentence<String>(
        "check-clusters-unusable",
        "the node has problems with several Kubernetes clusters: {clusters}"
    )
    package let podPermissionsMissing = Sentence<String, String>(
        "check-pod-permissions-missing",
        "the node's account lacks permissions in {site}: {permissions}"
    )
    package let podPermissionsUnknown = Sentence<String, String>(
        "check-pod-permissions-unknown",
        "the node cannot check its permissions in {site}: {why}"
    )
    package let logsNotHandedOver = Sentence<String>(
        "check-logs-not-handed-over",
        "it stopped without handing over all its logs, which are lost with its disk: {why}"
    )
    package let keyFileOutdated = Sentence<String>(
        "check-key-file-outdated",
        """
        {path} does not contain the current key of the cluster; only the members' data folders do, \
        so the key would be lost if all members were replaced
        """
    )
    package let saveKeys = PlainSentence(
        "check-save-keys",
        """
        replace the key file with a copy of the file named "keys" in a master's data folder. The \
        Helm chart does so within two minutes, or else the masters' container save-keys logs why
        """
    )
    package let newerImage = PlainSentence(
        "check-newer-image",
        "run the newest image in all containers"
    )
    package let clockOfMachine = PlainSentence(
        "check-clock-of-machine",
        "run a time service on the container's host"
    )
    package let seeContainer = PlainSentence(
        "check-see-container",
        "check that all containers are running, and read their logs"
    )
    package let cannotStart = Sentence<String>(
        "check-cannot-start",
        "it takes no runs until it can start tasks again: {error}"
    )
    package let runnerSilent = PlainSentence("check-runner-silent", "its runner does not respond")
    package let runnerOutdated = PlainSentence(
        "check-runner-outdated",
        "the node's runner process keeps the old binary or settings until it is idle"
    )
    package let buildReplaced = Sentence<String>(
        "check-build-replaced",
        "it still runs the build {build}, although another has been installed"
    )
    package let sameTarFile = PlainSentence(
        "check-same-tar-file",
        "install the newest tar file on each of these hosts, and restart its members"
    )
    package let drain = Sentence<NodeName>(
        "check-drain",
        "rota node drain {node}, and undrain it afterwards"
    )
    package let useUnits = PlainSentence(
        "check-use-units",
        "run the node with the systemd units of the rota-node package"
    )
    package let noCgroups = PlainSentence(
        "check-no-cgroups",
        "runs have no cgroups, so resource limits apply to each process, not to a whole run"
    )
    package let noMemoryController = PlainSentence(
        "check-no-memory-controller",
        """
        the cgroup memory controller is unavailable, so memory is limited for each process, not \
        for a whole run
        """
    )
    package let noTimeService = PlainSentence(
        "check-no-time-service",
        "no time service synchronizes the host's clock"
    )
    package let zoneMissing = Sentence<String>(
        "check-zone-missing",
        "the time zone {zone} is missing"
    )
    package let zonesOld = Sentence<String>(
        "check-zones-old",
        "time zone data {release} may be out of date"
    )
    package let freeDiskSpace = Sentence<String>(
        "check-make-room",
        "df -h {folder}, and free some space there"
    )
    package let diskLow = Sentence<String, String>("check-disk-scarce", "{room} free in {folder}")
    package let plainHTTP = PlainSentence("check-plain-http", "the member serves plain HTTP")
    package let makeAuthority = PlainSentence(
        "check-make-authority",
        "rota-master authority generate FOLDER, then set tls-authority"
    )
    package let replaceCertificate = Sentence<String>(
        "check-replace-certificate",
        "install a new certificate at {path}"
    )
    package let startIssuer = PlainSentence(
        "check-start-issuer",
        "systemctl start rota-master, on a host that has authority.key"
    )
    package let noCertificate = PlainSentence(
        "check-no-certificate",
        "the member has no TLS certificate yet"
    )
    package let expired = Sentence<String, Instant>("check-ran-out", "{what} expired at {end}")
    package let expiresSoon = Sentence<String, Instant>("check-runs-out", "{what} expires at {end}")
    package let storeFailed = Sentence<String>("check-store-failed", "{error}")
    package let seeStore = PlainSentence(
        "check-see-store",
        "check the store's server, and /etc/rota/store.url"
    )
    package let gossipSlow = Sentence<NodeName>(
        "check-gossip-slow",
        "{member} has not responded to gossip recently"
    )
    package let udpBlocked = Sentence<NodeName>(
        "check-udp-blocked",
        """
        {member} answers gossip by TCP but not by UDP: jobs still run, but edits, manual starts \
        and kills can take seconds longer, and clocks are not compared
        """
    )
    package let proxyUnreachable = Sentence<String, String>(
        "check-proxy-unreachable",
        "the proxy {proxy} does not respond: {error}"
    )
    package let namesUnresolved = Sentence<[String]>(
        "check-names-unresolved",
        """
        this node finds no address for {hosts}, so it refuses the HTTP tasks that would reach them \
        through the proxy
        """
    )
    package let allowProxyDNS = PlainSentence(
        "check-allow-proxy-dns",
        """
        if the proxy can resolve them, add "allow proxy-dns" to task-addresses and \
        alert-addresses; otherwise correct the jobs' URLs
        """
    )
    package let checkProxy = PlainSentence(
        "check-proxy",
        "check the proxy, and its URL in proxy, proxy-file or the environment"
    )
    package let unreachable = Sentence<NodeName, String>(
        "check-unreached",
        "{member} does not respond: {error}"
    )
    package let checkThere = Sentence<NodeName>("check-there", "on {member}: rota doctor --local")
    /// Only members of release 0.4.0 give this advice, and the next.
    package let openAddress = Sentence<String>(
        "check-open-address",
        "in the firewall, open {address}, UDP and TCP"
    )
    package let openPort = Sentence<NodeName>(
        "check-open-port",
        "open that port in the firewall; on {member}: rota doctor --local"
    )
    package let logUnread = Sentence<Int>(
        "check-log-unread",
        "nothing reads the member's standard error; log lines dropped so far: {dropped}"
    )
    package let cannotOpenFiles = Sentence<String>(
        "check-cannot-open-files",
        "the member cannot open files or connections: {error}"
    )
    package let refused = Sentence<NodeName, String>(
        "check-refused",
        "the TLS certificate of {member} is not trusted: {error}"
    )
    package let shareAuthority = PlainSentence(
        "check-share-authority",
        "give all members the same tls-authority"
    )
    /// Says that members differ in `what`; each group is a `heldBy`, a value and who has it.
    package let differs = Sentence<String, [Reason]>("check-differs", "{what} {groups/; }")
    package let heldBy = Sentence<String, [NodeName], Int?>(
        "check-held-by",
        "{value} on {members}[[ and {more} more]]"
    )
    package let logStoreFails = Sentence<String>(
        "check-log-store-fails",
        "its log store is failing, so the output of runs may be lost: {error}"
    )
}
