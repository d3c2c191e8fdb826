// Imports Kubernetes CronJobs as Pod or container tasks, which keep their images.

internal import Manifests
internal import Vocabulary

extension KubernetesCronJob {
    /// A rule of a Job's `podFailurePolicy`.
    private struct FailureRule {
        enum Action: String { case count, ignore }

        /// `nil` if the rule fails the Job or its index.
        let action: Action?
        let hasDisruptionCondition: Bool
        let hasOtherCondition: Bool

        init(_ rule: Value) {
            action = Action(rawValue: rule.text("action").lowercased())
            let isDisruption: [Bool] = rule.items("onPodConditions").map {
                $0["type"] == "DisruptionTarget" && ($0["status"] ?? "True") == "True"
            }
            hasDisruptionCondition = isDisruption.contains(true)
            hasOtherCondition = isDisruption.contains(false)
        }
    }

    /// Kubernetes' default grace period between TERM and KILL.
    private static let standardGrace: Value = "30s"

    /// Copies the Pod template unchanged.
    static func readTemplate(_ draft: inout Translation, for cluster: String) {
        draft.set("pod.cluster", .string(cluster))
        draft.set("pod.namespace", draft["metadata.namespace"] ?? .string(PodSite.defaultName))
        draft.infer("pod.namespace: default, since none is set", fromMissing: "metadata.namespace")
        draft.markMapped("metadata.namespace", to: "pod.namespace")
        draft.set(SpecPath.killGrace, standardGrace)
        draft.map(job + "template.spec", as: "pod.spec") { spec in
            .object((spec.object ?? [:]).filter { $0.key != "restartPolicy" })
        }
        draft.markMapped(job + "template.metadata", to: "pod")
        for name in ["labels", "annotations"] {
            draft.map(job + "template.metadata." + name, as: "pod." + name)
        }
        if draft[job + "completionMode"] == "Indexed", draft.job.spec["shards"] == nil {
            draft.set("pod.environment.JOB_COMPLETION_INDEX", "0")
        }
        let annotations = draft[job + "template.metadata.annotations"]
        if let name = annotations?["kubectl.kubernetes.io/default-container"],
            draft[pod + "containers"]?.array?.contains(where: { $0["name"] == name }) == true
        {
            draft.set("pod.container", name)
        }
        let main = draft.job.spec.text(at: "pod.container").map { "container \($0.sanitized)" }
        draft.markLost(
            [pod + "containers.1"],  // The Pod has a second container.
            .outcome,
            """
            the run ends when the \(main ?? "first container") exits; set pod.container to choose \
            another
            """
        )
        readDisruptionPolicy(&draft)
        // A Pod refers to one of its labels as `metadata.labels['NAME']`.
        let jobLabelEndings = ["job-name']", "controller-uid']", "job-completion-index']"]
        if draft.job.spec.allStrings.contains(where: {
            jobLabelEndings.contains(where: $0.hasSuffix)
        }) {
            let how = "the Pod reads a label that only a Kubernetes Job sets"
            draft.markChanged(pod + "containers", .variables, how)
        }
    }

    /// Sets `node_loss` to what the Job does after an eviction, which by default is to retry.
    private static func readDisruptionPolicy(_ draft: inout Translation) {
        let path = job + "podFailurePolicy"
        let rules = draft[path]?.items("rules").map(FailureRule.init) ?? []
        let rule = rules.first(where: \.hasDisruptionCondition)
        let most = Limits.nodeLossRetries.upperBound
        let action: FailureRule.Action? = if let rule { rule.action } else { .count }
        let count =
            switch action {
            case .ignore: most
            case .count: min(most, draft.job.spec["retries"]?.count("limit") ?? 0)
            case nil: 0
            }
        draft.set(SpecPath.nodeLoss, .string(count == 0 ? "lost" : "retry(\(count))"))
        if rules.count == 1, let rule, !rule.hasOtherCondition {
            draft.markMapped(path, to: SpecPath.nodeLoss)
        } else {
            draft.markLost([path], .outcome, "only a rule for DisruptionTarget is imported")
        }
    }

    /// Translates the Pod's container into a container task.
    static func readImage(_ draft: inout Translation, _ expansion: inout KubernetesExpansion) {
        draft.map(container + "image", as: "container.image")
        for (path, target) in [("command", "entrypoint"), ("args", "argv")] {
            draft.map(container + path, as: "container." + target) { words in
                .of((words.array ?? []).map { expansion.text(of: $0) })
            }
        }
        let image = ImageName(draft[container + "image"]?.string ?? "")
        if image?.reference.hasSuffix(":latest") == true { draft.set("container.pull", "always") }
        draft.map(
            container + "imagePullPolicy",
            as: "container.pull",
            from: ["Always": "always", "IfNotPresent": "missing", "Never": "never"]
        )
        draft.map(pod + "hostNetwork", as: "container.network") { $0.isOn ? "host" : .null }
        if draft[pod + "terminationGracePeriodSeconds"] == nil {
            draft.set(SpecPath.killGrace, standardGrace)
        }
        draft.markLost(
            [container + "workingDir"],
            .image,
            "the directory is not created if the image lacks it"
        )
        let reason = "each node has to sign in to the registry"
        draft.markLost([pod + "imagePullSecrets"], .image, reason)
        draft.markLost(
            [pod + "volumes", container + "volumeMounts"],
            .image,
            "volumes are not imported; set container.mounts"
        )
        // Clear the difference recorded for a job that loses its image; `markLost` would keep it.
        draft.markMapped(container + "resources", to: "container")
        draft.markLost(
            [container + "resources"],
            .limits,
            "limits are not imported; set container.limits"
        )
        draft.markLost(ifOn: [pod + "hostPID"], .image, "the task sees only its own processes")
        if draft[job + "completionMode"] == "Indexed" {
            let why = "only a Pod gets a completion index; add --cluster NAME"
            draft.refuse(job + "completionMode", why)
        }
    }
}
