// Imports Kubernetes CronJobs as Pod or container tasks, which keep their images.

internal import Manifests
internal import Vocabulary

extension KubernetesCronJob {
    /// A rule of a Job's `podFailurePolicy`.
    private struct FailureRule {
        enum Action: String { case count, ignore }

        /// `nil` if the rule fails the Job or its index.
        let action: Action?
        /// For each of the rule's conditions, whether it matches a disruption.
        let disruptions: [Bool]

        init(_ rule: Value) {
            action = Action(rawValue: rule.text("action").lowercased())
            disruptions = rule.items("onPodConditions").map {
                $0["type"] == "DisruptionTarget" && ($0["status"] ?? "True") == "True"
            }
        }
    }

    /// Kubernetes' default grace period between TERM and KILL.
    private static let standardGrace: Value = "30s"

    /// Copies the Pod template unchanged.
    static func readTemplate(_ it: inout Translation, for cluster: String) {
        it.set("pod.cluster", .string(cluster))
        it.set("pod.namespace", it["metadata.namespace"] ?? .string(PodSite.defaultName))
        it.infer("pod.namespace: default, since none is set", fromMissing: "metadata.namespace")
        it.markMapped("metadata.namespace", to: "pod.namespace")
        it.set(SpecPath.killGrace, standardGrace)
        it.map(job + "template.spec", as: "pod.spec") { spec in
            .object((spec.object ?? [:]).filter { $0.key != "restartPolicy" })
        }
        it.markMapped(job + "template.metadata", to: "pod")
        for name in ["labels", "annotations"] {
            it.map(job + "template.metadata." + name, as: "pod." + name)
        }
        if it[job + "completionMode"] == "Indexed", it.job.spec["shards"] == nil {
            it.set("pod.environment.JOB_COMPLETION_INDEX", "0")
        }
        let annotations = it[job + "template.metadata.annotations"]
        if let name = annotations?["kubectl.kubernetes.io/default-container"],
            it[pod + "containers"]?.array?.contains(where: { $0["name"] == name }) == true
        {
            it.set("pod.container", name)
        }
        let main = it.job.spec.text(at: "pod.container").map { "container \($0.sanitized)" }
        it.markLost(
            [pod + "containers.1"],
            .outcome,
            """
            the run ends when the \(main ?? "first container") exits; set pod.container to choose \
            another
            """
        )
        readDisruptionPolicy(&it)
        let ofJobs = ["job-name']", "controller-uid']", "job-completion-index']"]
        if it.job.spec.allStrings.contains(where: { ofJobs.contains(where: $0.hasSuffix) }) {
            let how = "the Pod reads a label that only a Kubernetes Job sets"
            it.markChanged(pod + "containers", .variables, how)
        }
    }

    /// Sets `node_loss` to what the Job does after an eviction, which by default is to retry.
    private static func readDisruptionPolicy(_ it: inout Translation) {
        let path = job + "podFailurePolicy"
        let rules = it[path]?.items("rules").map(FailureRule.init) ?? []
        let rule = rules.first { $0.disruptions.contains(true) }
        let most = Limits.nodeLossRetries.upperBound
        let count =
            switch rule == nil ? .count : rule?.action {
            case .ignore: most
            case .count: min(most, it.job.spec["retries"]?.count("limit") ?? 0)
            case nil: 0
            }
        it.set(SpecPath.nodeLoss, .string(count == 0 ? "lost" : "retry(\(count))"))
        if rules.count == 1, rule?.disruptions.contains(false) == false {
            it.markMapped(path, to: SpecPath.nodeLoss)
        } else {
            it.markLost([path], .outcome, "only a rule for DisruptionTarget is imported")
        }
    }

    /// Translates the Pod's container into a container task.
    static func readImage(_ it: inout Translation, _ expansion: inout KubernetesExpansion) {
        it.map(container + "image", as: "container.image")
        for (path, target) in [("command", "entrypoint"), ("args", "argv")] {
            it.map(container + path, as: "container." + target) { words in
                .of((words.array ?? []).map { expansion.text(of: $0) })
            }
        }
        let image = ImageName(it[container + "image"]?.string ?? "")
        if image?.reference.hasSuffix(":latest") == true { it.set("container.pull", "always") }
        it.map(
            container + "imagePullPolicy",
            as: "container.pull",
            from: ["Always": "always", "IfNotPresent": "missing", "Never": "never"]
        )
        it.map(pod + "hostNetwork", as: "container.network") { $0.isOn ? "host" : .null }
        if it[pod + "terminationGracePeriodSeconds"] == nil {
            it.set(SpecPath.killGrace, standardGrace)
        }
        it.markLost(
            [container + "workingDir"],
            .image,
            "the directory is not created if the image lacks it"
        )
        it.markLost([pod + "imagePullSecrets"], .image, "each node has to sign in to the registry")
        it.markLost(
            [pod + "volumes", container + "volumeMounts"],
            .image,
            "volumes are not imported; set container.mounts"
        )
        // This overrides the difference recorded for a job that loses its image.
        it.markMapped(container + "resources", to: "container")
        it.markLost(
            [container + "resources"],
            .limits,
            "limits are not imported; set container.limits"
        )
        it.markLost(ifOn: [pod + "hostPID"], .image, "the task sees only its own processes")
        if it[job + "completionMode"] == "Indexed" {
            let why = "only a Pod gets a completion index; add --cluster NAME"
            it.refuse(job + "completionMode", why)
        }
    }
}
