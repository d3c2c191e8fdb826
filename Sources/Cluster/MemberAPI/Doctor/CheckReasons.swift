// The messages and suggested fixes of the cluster's health checks.

package import Vocabulary

extension Reasons {
    package static let checks = CheckReasons()
}

/// The warnings and failures of `rota doctor`, and their fixes where those are more than a command.
package final class CheckReasons: Catalogue {
    package let noSelfCheck = Sentence<Int>(
        "check-no-self-check",
        "it does not check itself (HTTP {status})"
    )
    package let policyOutdated = Sentence<String>(
        "check-policy-outdated",
        "tenant {tenant}: no policy tells of the store, or of starts that wait"
    )
    package let ofTenant = Sentence<String, Reason>("check-of-tenant", "tenant {tenant}: {what}")
    package let lacksZone = Sentence<Reason>("check-lacks-zone", "it {what}")
    package let spansNotSent = Sentence<String>(
        "check-spans-not-sent",
        "its last spans have not arrived: {why}"
    )
    package let checkCollector = PlainSentence(
        "check-collector",
        "look at the collector, and at otlp-endpoint and otlp-headers-file"
    )
    package let runnerLags = Sentence<String?, Bool>(
        "check-runner-lags",
        """
        its runner [[still goes by {path}||is of an older release]] until nothing runs\
        [[{refuses}; it takes no new runs, since it would not keep tenants apart]]
        """
    )
    package let toFix = Sentence<Reason>("check-to-fix", "try: {advice}")
    package let loopFails = Sentence<String, String?>(
        "check-loop-fails",
        "its background work \"{name}\" [[keeps failing: {error}||does not finish]]"
    )
    package let storeCallFails = Sentence<String, String?>(
        "check-store-call-fails",
        "its \"{name}\" calls to the store [[keep failing: {error}||get no answer]]"
    )
    package let entriesUnreadable = Sentence<Int>(
        "check-entries-unreadable",
        "it cannot decode {count} of the entries in the store, and takes them for absent"
    )
    package let replaceEntries = PlainSentence(
        "check-replace-entries",
        "finish any upgrade; then replace or delete the keys that it logs as ledger.unreadable"
    )
    package let logLimitReached = Sentence<Instant>(
        "check-log-limit-reached",
        "log-limit has removed logs that their jobs would have kept, last at {at}"
    )
    package let raiseLogLimit = PlainSentence(
        "check-raise-log-limit",
        "raise the node's log-limit, or lower keep.runs or keep.log of its jobs"
    )
    package let noServeLine = Sentence<String>(
        "check-no-serve-line",
        "{path}: it has no serve line, so all other tenants share the node's task user"
    )
    package let unserved = Sentence<String, String>(
        "check-unserved",
        "{path}: it has lines for {tenant}, which it does not serve"
    )
    package let sharedUser = Sentence<String, String>(
        "check-shared-user",
        "{path}: {tenant} has no user of its own, and runs as the node's task user"
    )
    package let update = PlainSentence(
        "check-update",
        "apt install the newest packages, one host at a time"
    )
    package let noNode = PlainSentence("check-no-node", "there is no node: no job starts")
    package let addNode = PlainSentence(
        "check-add-node",
        "systemctl start rota-node, or rota cluster invite"
    )
    package let gossipUnreachable = Sentence<NodeName>(
        "check-gossip-unheard",
        "{node} reaches the store, but its gossip is not heard"
    )
    package let openGossip = PlainSentence(
        "check-open-gossip",
        "open the gossip ports, UDP and TCP, both ways"
    )
    package let startOrRemove = Sentence<String, NodeName>(
        "check-start-or-remove",
        "systemctl start rota-{role}, or rota node rm {member}"
    )
    package let silent = PlainSentence("check-silent", "it does not answer")
    package let stopped = PlainSentence("check-stopped", "it was stopped")
    package let listStale = PlainSentence("check-list-stale", "its list is too old to decide by")
    package let listDiverged = PlainSentence("check-list-foreign", "its list is of another history")
    package let listBehind = Sentence<Int>(
        "check-list-behind",
        "its list is {count} revisions behind"
    )
    package let noSession = PlainSentence(
        "check-no-session",
        "it has no session, and starts nothing"
    )
    package let ruleBroken = Sentence<String>("check-rule-broken", "every run fails here: {error}")
    package let editFile = Sentence<String>("check-edit-file", "edit {path}")
    package let noUser = Sentence<String, String>(
        "check-no-user",
        "{path}: there is no user {user}"
    )
    package let containersAsRoot = PlainSentence(
        "check-containers-as-root",
        "its tasks run as root, and containers do not"
    )
    package let noPodman = PlainSentence(
        "check-no-podman",
        "its host rule allows images, but programs for containers are missing"
    )
    package let noSubordinateIDs = Sentence<String>(
        "check-no-subordinate-ids",
        "{user} has no range in /etc/subuid and /etc/subgid, which most images need"
    )
    package let namespaceClosed = Sentence<String, String>(
        "check-namespace-closed",
        "it cannot list the Pods of {site}: {why}"
    )
    package let keyFileOutdated = Sentence<String>(
        "check-key-file-outdated",
        "{path} does not name the key in use, which is lost if all members are replaced"
    )
    package let saveKeys = PlainSentence(
        "check-save-keys",
        "save the file keys of a master's data folder in its place: see Rota on Kubernetes, Keys"
    )
    package let newerImage = PlainSentence(
        "check-newer-image",
        "run the newest image in all containers"
    )
    package let clockOfMachine = PlainSentence(
        "check-clock-of-machine",
        "run a time service on the machine of its container"
    )
    package let seeContainer = PlainSentence(
        "check-see-container",
        "see whether all containers run, and read their logs"
    )
    package let runnerSilent = PlainSentence("check-runner-silent", "its runner does not answer")
    package let runnerOutdated = PlainSentence(
        "check-runner-outdated",
        "its runner keeps the former program or settings until nothing runs"
    )
    package let drain = Sentence<NodeName>(
        "check-drain",
        "rota node drain {node}, and undrain it afterwards"
    )
    package let useUnits = PlainSentence(
        "check-use-units",
        "run it by the units of the package rota-node"
    )
    package let noCgroups = PlainSentence(
        "check-no-cgroups",
        "runs have no cgroups: limits hold for each process"
    )
    package let noMemoryController = PlainSentence(
        "check-no-memory-controller",
        "memory is limited for each process, not for a whole run"
    )
    package let noTimeService = PlainSentence(
        "check-no-time-service",
        "no time service keeps its clock"
    )
    package let zoneMissing = Sentence<String>(
        "check-zone-missing",
        "the time zone {zone} is missing"
    )
    package let zonesOld = Sentence<String>(
        "check-zones-old",
        "time zone data {release} may lack changes of the law"
    )
    package let freeDiskSpace = Sentence<String>(
        "check-make-room",
        "df -h {folder}, and make room there"
    )
    package let diskLow = Sentence<String, String>(
        "check-disk-scarce",
        "{room} free in {folder}"
    )
    package let plainHTTP = PlainSentence("check-plain-http", "it serves plain HTTP")
    package let makeAuthority = PlainSentence(
        "check-make-authority",
        "rota-master authority generate FOLDER, then set tls-authority"
    )
    package let replaceCertificate = Sentence<String>(
        "check-replace-certificate",
        "put a new one into {path}"
    )
    package let startIssuer = PlainSentence(
        "check-start-issuer",
        "systemctl start rota-master, on a host that has authority.key"
    )
    package let noCertificate = PlainSentence("check-no-certificate", "it has no certificate yet")
    package let expired = Sentence<String, Instant>("check-ran-out", "{what} ran out at {end}")
    package let expiresSoon = Sentence<String, Instant>(
        "check-runs-out",
        "{what} runs out at {end}"
    )
    package let storeFailed = Sentence<String>("check-store-failed", "{error}")
    package let seeStore = PlainSentence(
        "check-see-store",
        "look at the store's server, and at /etc/rota/store.url"
    )
    package let gossipSlow = Sentence<NodeName>(
        "check-gossip-slow",
        "the gossip of {member} has not answered lately"
    )
    package let openAddress = Sentence<String>("check-open-address", "open {address}, UDP and TCP")
    package let unreachable = Sentence<NodeName, String>(
        "check-unreached",
        "{member} does not answer: {error}"
    )
    package let openPort = Sentence<NodeName>(
        "check-open-port",
        "open that port; on {member}: rota doctor --local"
    )
    package let refused = Sentence<NodeName, String>(
        "check-refused",
        "{member} is refused: {error}"
    )
    package let shareAuthority = PlainSentence(
        "check-share-authority",
        "give all members the same tls-authority"
    )
    package let differs = Sentence<String, [Reason]>("check-differs", "{what} {groups/; }")
    package let heldBy = Sentence<String, [NodeName], Int?>(
        "check-held-by",
        "{value} on {members}[[ and {more} more]]"
    )
    package let logStoreFails = Sentence<String>(
        "check-log-store-fails",
        "its log store fails, so the output of runs may be lost: {error}"
    )
}
