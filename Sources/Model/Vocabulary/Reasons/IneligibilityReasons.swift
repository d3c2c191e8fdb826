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
        "does not match where: {lack}"
    )
    package let routeNamesOther = Sentence<NodeName>("route-names-other", "the route names {node}")
    package let nodeDraining = PlainSentence("node-draining", "is draining")
    package let nodeHasNoWorker = Sentence<String, Int?, String?>(
        "node-has-no-worker",
        "has no worker of {app}[[ from build {build} on]][[ (last seen {last_seen})]]"
    )
    package let nodeClockOff = Sentence<Duration?>(
        "node-clock-off",
        "its clock is off[[ by {offset}]]"
    )
    package let nodeRunnerSilent = PlainSentence("node-runner-silent", "its runner does not answer")
    package let nodeRunsNoContainers = PlainSentence(
        "node-runs-no-containers",
        "runs no containers (that takes podman, and an image line in its host rule)"
    )
    package let nodeLacksCluster = Sentence<String>(
        "node-lacks-cluster",
        "does not reach the Kubernetes cluster {cluster} (see its host rule, and rota doctor)"
    )
    package let listTooOld = PlainSentence("list-too-old", "its list is too old to decide by")
    package let nodeHasOtherZoneData = Sentence<String, String>(
        "node-has-other-zone-data",
        "has tzdata {own} where {wanted} counts"
    )
    package let nodeOutdated = Sentence<String, String>(
        "node-outdated",
        "has release {release}, and the job needs {needed}"
    )
    package let nodeSilent = PlainSentence("node-silent", "does not answer")
    package let nodeFailed = PlainSentence("node-failed", "is not alive")
    package let nodeLeft = PlainSentence("node-left", "has left")
}
