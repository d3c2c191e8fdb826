internal import Vocabulary

/// Translates a CronJob into a Pod, a container, or a command without its image.
///
/// - SeeAlso: Kubernetes API reference, batch/v1 CronJob.
enum KubernetesCronJob {
    /// The prefixes of the paths of the Job's, the Pod's and the first container's fields.
    static let job = "spec.jobTemplate.spec."
    static let pod = job + "template.spec."
    static let container = pod + "containers.0."

    private static let byteLimit = 1 << 20
    private static let podOnlyKeys = [
        "dnsPolicy", "schedulerName", "tolerations", "priorityClassName", "hostNetwork", "hostPID",
        "ports", "enableServiceLinks", "automountServiceAccountToken", "terminationMessagePath",
        "terminationMessagePolicy",
    ]

    /// Translates the CronJobs in `objects`; other kinds are skipped unless they contain a CronJob.
    static func plan(of objects: [Value], as form: ImportKind.CronJobForm) -> ImportKind.Plan {
        func hasCronJob(_ value: Value) -> Bool {
            value["spec"]?["jobTemplate"] != nil
                || (value.array ?? Array((value.object ?? [:]).values)).contains(where: hasCronJob)
        }
        var plan = ImportKind.Plan()
        for object in objects {
            if object["kind"] == "CronJob" || hasCronJob(object) {
                plan.jobs.append(translate(object, as: form))
            } else if object["kind"] != nil {
                plan.skipped.append(
                    object.text("kind") + "/" + (object.text(at: "metadata.name") ?? "")
                )
            }
        }
        return plan
    }

    static func translate(
        _ source: Value,
        as form: ImportKind.CronJobForm = .command
    ) -> ImportedJob {
        let namespace = source.text(at: "metadata.namespace") ?? "default"
        let title =
            (namespace == "default" ? "" : namespace + "/")
            + (source.text(at: "metadata.name") ?? "")
        var draft = Translation(source, title: title, name: ForeignName.slug(title))
        guard (source["kind"] ?? "CronJob") == "CronJob" else {
            let why = "\(source.text("kind").quoted) is not a CronJob; extract the CronJob from it"
            draft.refuse("kind", why)
            return draft.job
        }
        guard source.allStrings.reduce(0, { $0 + $1.utf8.count }) <= byteLimit else {
            draft.refuse("spec", "its strings exceed \(SizeText.format(byteLimit)) in total")
            return draft.job
        }
        draft.ignore(["apiVersion", "kind"], "the field only identifies a CronJob")
        draft.markMapped("metadata.name", to: "name")
        draft.markMapped("metadata.namespace", to: "name")
        draft.map(labels: "metadata.labels")
        let records = [
            "uid", "resourceVersion", "generation", "creationTimestamp", "managedFields",
            "selfLink", "ownerReferences", "finalizers",
        ]
        draft.ignore(records.map { "metadata." + $0 } + ["status"], Translation.state)
        draft.ignore(
            ["metadata.annotations", "spec.jobTemplate.metadata", job + "template.metadata"],
            "only Kubernetes tools use this field"
        )
        draft.map("spec.schedule", as: "schedule") { .string(try GoSchedule.text($0.scalar ?? "")) }
        draft.map("spec.timeZone", as: SpecPath.timeZone)
        draft.set("overlap", "allow")  // This is the default in Kubernetes.
        draft.map(
            "spec.concurrencyPolicy",
            as: "overlap",
            from: ["Allow": "allow", "Forbid": "forbid", "Replace": "replace"]
        )
        draft.map(seconds: "spec.startingDeadlineSeconds", as: SpecPath.startDeadline)
        if draft.job.spec[SpecPath.startDeadline] != nil { draft.set("misfire", "skip") }
        draft.pause(if: draft["spec.suspend"]?.isOn == true, by: "spec.suspend")
        draft.ignore(
            [
                "spec.successfulJobsHistoryLimit", "spec.failedJobsHistoryLimit",
                job + "ttlSecondsAfterFinished",
            ],
            "Rota keeps more runs; keep.runs sets how many"
        )
        readJob(&draft)
        readTask(&draft, as: form)
        return draft.finished()
    }

    /// Translates the Job's retries (6 by default in Kubernetes), deadline and completions.
    private static func readJob(_ draft: inout Translation) {
        if draft[job + "backoffLimit"] == nil { draft.set("retries.limit", 6) }
        draft.map(retries: job + "backoffLimit")
        draft.map(seconds: job + "activeDeadlineSeconds", as: "timeout")
        if draft.job.spec["retries"] != nil {
            let how = "the deadline now limits each attempt, not all attempts together"
            draft.markLost([job + "activeDeadlineSeconds"], .timing, how)
        }
        draft.markLost([job + "podFailurePolicy"], .outcome, "Rota retries every kind of failure")
        draft.markMapped(job + "completionMode", to: "shards")
        draft.map(job + "completions", as: "shards") {
            try $0.wholeNumber(in: 1...Sharding.limit) == 1 ? .null : $0
        }
        draft.markMapped(job + "parallelism", to: "shards")
        let atOnce = draft[job + "parallelism"]?.integer ?? 1
        let completions = draft[job + "completions"].map { $0.integer ?? 1 }
        // Rota starts all shards at once, or a single run if `completions` is not given.
        let differs = if let completions { atOnce < completions } else { atOnce != 1 }
        if differs {
            draft.markChanged(
                job + "parallelism",
                .limits,
                "parallelism is not limited: each completion becomes a shard, and all start at once"
            )
        }
        draft.markMapped(pod + "restartPolicy", to: "retries.limit")
    }

    private static func readTask(_ draft: inout Translation, as form: ImportKind.CronJobForm) {
        if case .pod(let cluster) = form { return readTemplate(&draft, for: cluster) }
        draft.map(seconds: pod + "terminationGracePeriodSeconds", as: SpecPath.killGrace)
        draft.map(pod + "nodeSelector", as: "where.tags")
        readPod(&draft)
        for path in [pod + "initContainers", pod + "containers.1"] where draft[path] != nil {
            draft.refuse(path, "the Pod has several containers; add --cluster NAME to run it whole")
        }
        readContainer(&draft, keepingImage: form == .container)
    }

    /// Reports the Pod settings that are lost when the job runs outside Kubernetes.
    private static func readPod(_ draft: inout Translation) {
        func paths(_ keys: String...) -> [String] { keys.flatMap { [pod + $0, container + $0] } }
        let reason = "these files must exist on the node"
        draft.markLost(paths("volumes", "volumeMounts"), .image, reason)
        draft.markLost(
            paths("serviceAccount", "serviceAccountName", "securityContext"),
            .image,
            "it runs with the permissions of the node's task user instead"
        )
        draft.markLost(paths("resources"), .image, "limits are not imported; set shell.limits")
        draft.markLost(
            paths("hostAliases", "dnsConfig", "hostname"),
            .image,
            "it uses the node's network settings"
        )
        draft.markLost(
            paths("affinity", "nodeName"),
            .nodes,
            "it can run on any node; see --on-node and --on-tag"
        )
        draft.ignore(podOnlyKeys.flatMap { paths($0) }, "only a Pod needs this field")
    }

    private static func readContainer(_ draft: inout Translation, keepingImage: Bool) {
        draft.ignore([container + "name"], "Rota does not need a name for the container")
        draft.ignore(
            [container + "imagePullPolicy", pod + "imagePullSecrets"],
            "no image is pulled"
        )
        let task = keepingImage ? "container" : "shell"
        draft.map(container + "workingDir", as: task + ".directory")
        var expansion = KubernetesExpansion()
        let missing = readVariables(&draft, &expansion, into: task + ".environment")
        if keepingImage { readImage(&draft, &expansion) } else { readCommand(&draft, &expansion) }
        if let reason = expansion.refusal { draft.refuse(container + "env", reason) }
        let command = ["command", "args"].map { container + $0 }
        for path in command
        where draft[path] != nil && draft[path]?.array?.count != draft.texts(at: path).count {
            draft.refuse(path, "write a list of strings, with numbers in quotes")
        }
        draft.refuse(command + [container + "workingDir"], naming: missing)
        guard !keepingImage else { return }
        // Find the variables that the command expects, but that the CronJob does not define.
        let unset = Set(command.flatMap(draft.texts).flatMap { VariableUses(in: $0).inherited })
            .subtracting(missing.kept).subtracting(missing.names)
        draft.markChanged(
            container + "image",
            .image,
            "the command runs directly on the node, which must have its programs installed"
                + (unset.isEmpty ? "" : ", and does not set \(MissingVariables.list(unset))")
        )
    }

    /// Imports the variables with literal values (the last of a name wins), and returns the others.
    private static func readVariables(
        _ draft: inout Translation,
        _ expansion: inout KubernetesExpansion,
        into target: String
    ) -> MissingVariables {
        draft.markLost(
            [container + "envFrom"],
            .image,
            "put these variables into secrets or " + target
        )
        var missing = MissingVariables()
        missing.unlisted = (draft[container + "envFrom"]?.array ?? []).map {
            ($0.text("prefix"), "envFrom")
        }
        if draft[job + "completionMode"] == "Indexed" { missing.kept = ["JOB_COMPLETION_INDEX"] }
        var valued: [(path: String, text: String)] = []
        for (index, entry) in (draft[container + "env"]?.array ?? []).enumerated() {
            let path = container + "env.\(index)"
            let name = entry.text("name")
            guard (entry["valueFrom"] ?? .null) == .null else {
                draft.markChanged(path, .image, "\(name) is not imported; add it as a secret")
                expansion.environment[name] = nil
                missing.names.insert(name)
                missing.kept.remove(name)
                continue
            }
            let text = expansion.text(of: entry["value"])
            draft.markMapped(path, to: target)
            if let value = draft[path + ".value"], value.scalar == nil {
                draft.refuse(path, "the variable's value is not a string; write it in quotes")
            }
            let others = Set((entry.object ?? [:]).keys).subtracting(["name", "value"])
            draft.markLost(others.map { "\(path).\($0)" }, .unknown, Translation.unknown)
            // Kubernetes expands references to the variables defined before this one.
            if let reason = missing.refusal(of: [text]) { draft.refuse(path, reason) }
            valued.append((path, text))
            expansion.environment[name] = text
            missing.kept.insert(name)
        }
        // A shell that evaluates the value also sees the variables defined after it.
        for (path, text) in valued {
            if let reason = missing.refusal(of: [text]) { draft.refuse(path, reason) }
        }
        let values = expansion.environment.mapValues(Value.string)
        if !values.isEmpty { draft.set(target, .object(values)) }
        return missing
    }

    private static func readCommand(
        _ draft: inout Translation,
        _ expansion: inout KubernetesExpansion
    ) {
        guard draft[container + "command"] != nil else {
            return draft.refuse(
                container + "command",
                "the command is defined only in the image; add it to the CronJob's command field"
            )
        }
        let arguments = draft[container + "args"]?.array ?? []
        // An indexed Job numbers its Pods from 0, but Rota numbers shards from 1.
        let index = #"JOB_COMPLETION_INDEX=$((${ROTA_SHARD%/*} - 1)) exec "$@""#
        let prelude =
            draft[job + "completionMode"] == "Indexed" ? ["/bin/sh", "-c", index, "sh"] : []
        draft.markMapped(container + "args", to: "shell.argv")
        draft.map(container + "command", as: "shell.argv") { command in
            let words = (command.array ?? [command]) + arguments
            return try CommandParser.argv(prelude + words.map { expansion.text(of: $0) })
        }
    }
}
