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
        var it = Translation(source, title: title, name: ForeignName.slug(title))
        guard (source["kind"] ?? "CronJob") == "CronJob" else {
            let why = "\(source.text("kind").quoted) is not a CronJob; extract the CronJob from it"
            it.refuse("kind", why)
            return it.job
        }
        guard source.allStrings.reduce(0, { $0 + $1.utf8.count }) <= byteLimit else {
            it.refuse("spec", "its strings exceed \(SizeText.format(byteLimit)) in total")
            return it.job
        }
        it.ignore(["apiVersion", "kind"], "the field only identifies a CronJob")
        it.markMapped("metadata.name", to: "name")
        it.markMapped("metadata.namespace", to: "name")
        it.map(labels: "metadata.labels")
        let records = [
            "uid", "resourceVersion", "generation", "creationTimestamp", "managedFields",
            "selfLink", "ownerReferences", "finalizers",
        ]
        it.ignore(records.map { "metadata." + $0 } + ["status"], Translation.state)
        it.ignore(
            ["metadata.annotations", "spec.jobTemplate.metadata", job + "template.metadata"],
            "only Kubernetes tools use this field"
        )
        it.map("spec.schedule", as: "schedule") { .string(try GoSchedule.text($0.scalar ?? "")) }
        it.map("spec.timeZone", as: SpecPath.timeZone)
        it.set("overlap", "allow")
        it.map(
            "spec.concurrencyPolicy",
            as: "overlap",
            from: ["Allow": "allow", "Forbid": "forbid", "Replace": "replace"]
        )
        it.map(seconds: "spec.startingDeadlineSeconds", as: SpecPath.startDeadline)
        if it.job.spec[SpecPath.startDeadline] != nil { it.set("misfire", "skip") }
        it.pause(if: it["spec.suspend"]?.isOn == true, by: "spec.suspend")
        it.ignore(
            [
                "spec.successfulJobsHistoryLimit", "spec.failedJobsHistoryLimit",
                job + "ttlSecondsAfterFinished",
            ],
            "Rota keeps more runs; keep.runs sets how many"
        )
        readJob(&it)
        readTask(&it, as: form)
        return it.finished()
    }

    private static func readJob(_ it: inout Translation) {
        if it[job + "backoffLimit"] == nil { it.set("retries.limit", 6) }
        it.map(retries: job + "backoffLimit")
        it.map(seconds: job + "activeDeadlineSeconds", as: "timeout")
        if it.job.spec["retries"] != nil {
            let how = "the deadline now limits each attempt, not all attempts together"
            it.markLost([job + "activeDeadlineSeconds"], .timing, how)
        }
        it.markLost([job + "podFailurePolicy"], .outcome, "Rota retries every kind of failure")
        it.markMapped(job + "completionMode", to: "shards")
        it.map(job + "completions", as: "shards") {
            try $0.wholeNumber(in: 1...Sharding.limit) == 1 ? .null : $0
        }
        it.markMapped(job + "parallelism", to: "shards")
        let atOnce = it[job + "parallelism"]?.integer ?? 1
        if it[job + "completions"].map({ atOnce < ($0.integer ?? 1) }) ?? (atOnce != 1) {
            it.markChanged(
                job + "parallelism",
                .limits,
                "parallelism is not limited: each completion becomes a shard, and all start at once"
            )
        }
        it.markMapped(pod + "restartPolicy", to: "retries.limit")
    }

    private static func readTask(_ it: inout Translation, as form: ImportKind.CronJobForm) {
        if case .pod(let cluster) = form { return readTemplate(&it, for: cluster) }
        it.map(seconds: pod + "terminationGracePeriodSeconds", as: SpecPath.killGrace)
        it.map(pod + "nodeSelector", as: "where.tags")
        readPod(&it)
        for path in [pod + "initContainers", pod + "containers.1"] where it[path] != nil {
            it.refuse(path, "the Pod has several containers; add --cluster NAME to run it whole")
        }
        readContainer(&it, keepingImage: form == .container)
    }

    /// Reports the Pod settings that are lost when the job runs outside Kubernetes.
    private static func readPod(_ it: inout Translation) {
        func paths(_ keys: String...) -> [String] { keys.flatMap { [pod + $0, container + $0] } }
        it.markLost(paths("volumes", "volumeMounts"), .image, "these files must exist on the node")
        it.markLost(
            paths("serviceAccount", "serviceAccountName", "securityContext"),
            .image,
            "it runs with the permissions of the node's task user instead"
        )
        it.markLost(paths("resources"), .image, "limits are not imported; set shell.limits")
        it.markLost(
            paths("hostAliases", "dnsConfig", "hostname"),
            .image,
            "it uses the node's network settings"
        )
        it.markLost(
            paths("affinity", "nodeName"),
            .nodes,
            "it can run on any node; see --on-node and --on-tag"
        )
        it.ignore(podOnlyKeys.flatMap { paths($0) }, "only a Pod needs this field")
    }

    private static func readContainer(_ it: inout Translation, keepingImage: Bool) {
        it.ignore([container + "name"], "Rota does not need a name for the container")
        it.ignore([container + "imagePullPolicy", pod + "imagePullSecrets"], "no image is pulled")
        let task = keepingImage ? "container" : "shell"
        it.map(container + "workingDir", as: task + ".directory")
        var expansion = KubernetesExpansion()
        let missing = readVariables(&it, &expansion, into: task + ".environment")
        if keepingImage { readImage(&it, &expansion) } else { readCommand(&it, &expansion) }
        if let reason = expansion.refusal { it.refuse(container + "env", reason) }
        let command = ["command", "args"].map { container + $0 }
        for path in command
        where it[path] != nil && it[path]?.array?.count != it.texts(at: path).count {
            it.refuse(path, "write a list of strings, with numbers in quotes")
        }
        it.refuse(command + [container + "workingDir"], naming: missing)
        guard !keepingImage else { return }
        let unset = Set(command.flatMap(it.texts).flatMap { VariableUses(in: $0).inherited })
            .subtracting(missing.kept).subtracting(missing.names)
        it.markChanged(
            container + "image",
            .image,
            "the command runs directly on the node, which must have its programs installed"
                + (unset.isEmpty ? "" : ", and does not set \(MissingVariables.list(unset))")
        )
    }

    /// Translates the variables with literal values, and returns those that cannot be imported.
    ///
    /// For duplicate names, the last one wins.
    private static func readVariables(
        _ it: inout Translation,
        _ expansion: inout KubernetesExpansion,
        into target: String
    ) -> MissingVariables {
        it.markLost(
            [container + "envFrom"],
            .image,
            "put these variables into secrets or " + target
        )
        var missing = MissingVariables()
        missing.unlisted = (it[container + "envFrom"]?.array ?? []).map {
            ($0.text("prefix"), "envFrom")
        }
        if it[job + "completionMode"] == "Indexed" { missing.kept = ["JOB_COMPLETION_INDEX"] }
        var valued: [(path: String, text: String)] = []
        for (index, entry) in (it[container + "env"]?.array ?? []).enumerated() {
            let path = container + "env.\(index)"
            let name = entry.text("name")
            guard (entry["valueFrom"] ?? .null) == .null else {
                it.markChanged(path, .image, "\(name) is not imported; add it as a secret")
                expansion.environment[name] = nil
                missing.names.insert(name)
                missing.kept.remove(name)
                continue
            }
            let text = expansion.text(of: entry["value"])
            it.markMapped(path, to: target)
            if let value = it[path + ".value"], value.scalar == nil {
                it.refuse(path, "the variable's value is not a string; write it in quotes")
            }
            let others = Set((entry.object ?? [:]).keys).subtracting(["name", "value"])
            it.markLost(others.map { "\(path).\($0)" }, .unknown, Translation.unknown)
            // Kubernetes expands references to the variables defined before this one.
            if let reason = missing.refusal(of: [text]) { it.refuse(path, reason) }
            valued.append((path, text))
            expansion.environment[name] = text
            missing.kept.insert(name)
        }
        // A shell that evaluates the value also sees the variables defined after it.
        for (path, text) in valued {
            if let reason = missing.refusal(of: [text]) { it.refuse(path, reason) }
        }
        let values = expansion.environment.mapValues(Value.string)
        if !values.isEmpty { it.set(target, .object(values)) }
        return missing
    }

    private static func readCommand(
        _ it: inout Translation,
        _ expansion: inout KubernetesExpansion
    ) {
        guard it[container + "command"] != nil else {
            return it.refuse(
                container + "command",
                "the command is defined only in the image; add it to the CronJob's command field"
            )
        }
        let arguments = it[container + "args"]?.array ?? []
        // An indexed Job numbers its Pods from 0, but Rota numbers shards from 1.
        let index = #"JOB_COMPLETION_INDEX=$((${ROTA_SHARD%/*} - 1)) exec "$@""#
        let prelude = it[job + "completionMode"] == "Indexed" ? ["/bin/sh", "-c", index, "sh"] : []
        it.markMapped(container + "args", to: "shell.argv")
        it.map(container + "command", as: "shell.argv") { command in
            let words = (command.array ?? [command]) + arguments
            return try CommandParser.argv(prelude + words.map { expansion.text(of: $0) })
        }
    }
}
