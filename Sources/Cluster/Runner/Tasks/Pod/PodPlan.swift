// The Pod that a run asks Kubernetes for.

internal import Documents
internal import Fields
internal import LockLease
internal import Vocabulary

/// The names by which Rota marks its Pods.
enum PodLabel {
    /// The labels for the run that created the Pod, and for the uid of that run's job.
    static let run = "rota/run"
    static let job = "rota/job"
    /// The annotation that names the run's container, which `kubectl logs` also uses.
    static let container = "kubectl.kubernetes.io/default-container"
    /// The annotation with the start timeout and exit codes, for a node that adopts the Pod.
    static let terms = "rota/terms"
    /// The annotation with `keep_failed`, which release 0.3.0 could not read among the terms.
    static let keepFailed = "rota/keep-failed"
    /// The annotation with the time after which any node deletes a Pod that was kept.
    static let keptUntil = "rota/kept-until"
    /// The annotations that keep the Cluster Autoscaler and Karpenter from evicting a Pod.
    static let noEviction = [
        "cluster-autoscaler.kubernetes.io/safe-to-evict": "false",
        "karpenter.sh/do-not-disrupt": "true",
    ]
    /// The scheduling gate that holds the Pod until its creator confirms that it still has the run.
    static let gate = "rota/start"
    /// The finalizer that preserves the Pod's exit code until the store has recorded it.
    static let finalizer = "rota/record"
}

/// A run's Pod, by name and as a manifest.
struct PodPlan: Sendable {
    let name: String
    let task: PodTask
    /// The manifest; `nil` if an earlier run created the Pod, which must not be created again.
    let manifest: Value?
    /// The labels by which a cleanup finds the Pod and its run.
    private let ownLabels: [String: String]

    init(_ task: PodTask, for order: RunOrder) {
        self.task = task
        ownLabels = [PodLabel.run: order.grant.run.text, PodLabel.job: order.grant.key.job.text]
        if let adopted = order.adoptedPod {
            name = adopted
            manifest = nil
            return
        }
        name = PodReference(site: task.site, job: order.name.name, run: order.grant.run).name
        let container = task.container ?? task.containerNames.first ?? ""
        let labels = task.labels.merging(ownLabels) { $1 }
        var annotations = task.annotations.merging(PodLabel.noEviction) { own, _ in own }
        annotations[PodLabel.container] = container
        annotations[PodLabel.terms] = Self.terms(of: task)
        annotations[PodLabel.keepFailed] = task.keepFailed.map { DurationText.format($0) }
        annotations[PodLabel.keptUntil] = nil  // Only a cleanup may set this, not the job.
        let metadata: Value = [
            "name": .string(name), "finalizers": .of([PodLabel.finalizer]),
            "labels": .object(labels.mapValues(Value.string)),
            "annotations": .object(annotations.mapValues(Value.string)),
        ]
        let spec = Self.spec(of: task, container: container, for: order)
        manifest = ["apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec]
    }

    /// A key that is equal for Pods that a quota treats alike; labels and annotations may add
    /// sidecars, and a quota's scope may depend on whether the Pod has a deadline.
    var demand: Value {
        let spec = manifest?["spec"] ?? .null
        let sizes = ["initContainers", "containers"].map { list in
            Value.array(spec.items(list).map { $0["resources"] ?? .null })
        }
        let fields = ["resources", "priorityClassName", "runtimeClassName", "affinity"].map {
            spec[$0] ?? .null
        }
        let marks = [task.labels, task.annotations].map { Value.object($0.mapValues(Value.string)) }
        let hasDeadline = spec.count("activeDeadlineSeconds") != nil
        return .array(sizes + fields + marks + [.bool(hasDeadline)])
    }

    /// The JSON Patch steps that give `pod` Rota's labels and annotations, and keep all others.
    func marks(for pod: PodState) -> [Value] {
        func steps(_ field: String, _ present: Value, _ wanted: [String: Value]) -> [Value] {
            let path = "/metadata/" + field
            if present == [:] {
                return [["op": "add", "path": .string(path), "value": .object(wanted)]]
            }
            return wanted.map { name, value in
                let key = name.split(separator: "/").joined(separator: "~1")  // RFC 6901.
                return ["op": "add", "path": .string("\(path)/\(key)"), "value": value]
            }
        }
        let names = [PodLabel.container, PodLabel.terms, PodLabel.keepFailed]
        let sent = manifest?["metadata"]?["annotations"]?.object ?? [:]
        return steps("annotations", pod.annotations, sent.filter { names.contains($0.key) })
            + steps("labels", pod.labels, ownLabels.mapValues(Value.string))
    }

    /// Encodes the start timeout and exit codes for ``PodLabel/terms``, in a task otherwise blank.
    private static func terms(of task: PodTask) -> String {
        var terms = PodTask(anyOf: PodSite.defaultName)
        terms.startWithin = task.startWithin
        terms.successCodes = task.successCodes
        terms.skipCodes = task.skipCodes
        return String(decoding: JSON.bytes(terms.encoded), as: UTF8.self)
    }

    private static func spec(of task: PodTask, container: String, for order: RunOrder) -> Value {
        func seconds(_ length: Duration) -> Int { Int((length.milliseconds + 999) / 1_000) }
        var shared: [String: String] = [:]  // The variables that every container gets.
        if order.spec.flow.shards != nil {
            shared["JOB_COMPLETION_INDEX"] = "\(order.grant.key.shard.index - 1)"
        }
        let own = TaskVariables.given(to: task, for: order, secrets: [:]).merging(shared) { $1 }
        var spec = task.spec.object ?? [:]
        for list in ["initContainers", "containers"] {
            guard let all = spec[list]?.array else { continue }
            spec[list] = .array(
                all.map { adding($0.text("name") == container ? own : shared, to: $0) }
            )
        }
        let gate: Value = ["name": .string(PodLabel.gate)]
        let limits = [task.spec.count("activeDeadlineSeconds"), order.spec.timeout.map(seconds)]
        spec["volumes"] = spec["volumes"].map(withOctalModes)
        spec["restartPolicy"] = "Never"
        spec["schedulingGates"] = .array([gate] + task.spec.items("schedulingGates"))
        spec["activeDeadlineSeconds"] = limits.compactMap(\.self).min().map { .of($0) }
        spec["terminationGracePeriodSeconds"] = .of(seconds(task.grace ?? order.spec.killGrace))
        return .object(spec)
    }

    /// Converts modes such as `0400`, which kubectl reads as numbers but Rota's YAML as strings.
    private static func withOctalModes(_ value: Value) -> Value {
        if let items = value.array { return .array(items.map(withOctalModes)) }
        guard var members = value.object?.mapValues(withOctalModes) else { return value }
        // `mode` is a file mode only in an entry that also has a `path`.
        for name in ["defaultMode"] + (members["path"] == nil ? [] : ["mode"]) {
            let text = value.text(name)
            if text.first == "0", let mode = Int(text, radix: 8) { members[name] = .of(mode) }
        }
        return .object(members)
    }

    /// Prepends `variables`, so that the container's own can refer to them as `$(NAME)`.
    private static func adding(_ variables: [String: String], to container: Value) -> Value {
        // An `env` that is not a list is left for Kubernetes to reject.
        let written = container["env"] ?? .null
        guard !variables.isEmpty, written == .null || written.array != nil else { return container }
        var variables = variables  // The container's own `PYTHONUNBUFFERED` takes precedence.
        if container.items("env").contains(where: { $0.text("name") == TaskVariables.unbuffered }) {
            variables[TaskVariables.unbuffered] = nil
        }
        let given = variables.sorted { $0.key < $1.key }.map { name, value -> Value in
            // Escape dollar signs, which Kubernetes would otherwise expand.
            let bytes = Array(value.utf8).replacing("$".utf8, with: "$$".utf8)
            return [
                "name": .string(name), "value": .string(String(decoding: bytes, as: UTF8.self)),
            ]
        }
        let others = container.items("env").filter { variables[$0.text("name")] == nil }
        return container.with(["env": .array(given + others)])
    }
}
