// The messages that explain why a node cannot run a job.

extension Reasons {
    package static let ineligibility = IneligibilityReasons()
}

/// The reasons why a node is ineligible, each worded to follow the node's name.
package final class IneligibilityReasons: Catalogue {
    package let nodeServesOthers = Sentence<String>(
        "node-serves-others",
        "does not serve the tenant {tenant}"
    )
    package let nodeNotSelected = Sentence<String>(
        "node-not-selected",
        "does not match the job's where field: {lack}"
    )
    package let routeNamesOther = Sentence<NodeName>(
        "route-names-other",
        "the job's route pins it to {node}"
    )
    package let nodeDraining = PlainSentence("node-draining", "is draining")
    package let nodeHasNoWorker = Sentence<String, Int?, String?>(
        "node-has-no-worker",
        "has no worker of {app}[[ with build {build} or later]][[ (last seen {last_seen})]]"
    )
    package let nodeClockOff = Sentence<Duration?>(
        "node-clock-off",
        "its clock is off[[ by {offset}]]"
    )
    package let nodeCannotStart = PlainSentence("node-cannot-start", "it cannot start tasks")
    package let nodeRunnerSilent = PlainSentence(
        "node-runner-silent",
        "its runner is not responding"
    )
    package let nodeRunsNoContainers = PlainSentence(
        "node-runs-no-containers",
        "cannot run containers (it needs podman, and an image line in its host rule)"
    )
    package let nodeLacksCluster = Sentence<String>(
        "node-lacks-cluster",
        "cannot reach the Kubernetes cluster {cluster} (see its host rule, and rota doctor)"
    )
    package let listTooOld = PlainSentence("list-too-old", "its job list is out of date")
    package let nodeHasOtherZoneData = Sentence<String, String>(
        "node-has-other-zone-data",
        "has tzdata {own}, but the cluster uses {wanted}"
    )
    package let nodeOutdated = Sentence<String, String>(
        "node-outdated",
        "runs release {release}, but the job needs {needed}"
    )
    package let nodeSilent = PlainSentence("node-silent", "is not responding")
    package let nodeFailed = PlainSentence("node-failed", "is not alive")
    package let nodeLeft = PlainSentence("node-left", "has left")
}
