// The Pod that a run asks Kubernetes for.

internal import Documents
internal import Fields
internal import LockLease
internal import Manifests
internal import Vocabulary

/// The names by which Rota marks its Pods.
enum PodLabel {
    /// Labels: the run that has created it, and the uid of that run's job.
    static let run = "rota/run"
    static let job = "rota/job"
    /// The annotation that names the run's container; `kubectl logs` goes by it too.
    static let container = "kubectl.kubernetes.io/default-container"
    /// The annotation by which a node that takes it over judges it.
    static let terms = "rota/terms"
    /// Keeps it from starting until its creator knows that it still has the run.
    static let gate = "rota/start"
    /// Keeps its exit code until the store has it.
    static let finalizer = "rota/record"
}

/// A run's Pod, by name and as a manifest.
struct PodPlan: Sendable {
    let name: String
    let startWithin: Duration
    /// `nil`: an earlier run has created it, and nobody may again.
    let manifest: Value?

    init(_ task: PodTask, for order: RunOrder) {
        startWithin = task.startWithin
        if let adopted = order.adoptedPod {
            name = adopted
            manifest = nil
            return
        }
        name = PodReference(site: task.site, job: order.name.name, run: order.grant.run).name
        let container = task.container ?? task.containerNames.first ?? ""
        var labels = task.labels
        labels[PodLabel.run] = order.grant.run.text
        labels[PodLabel.job] = order.grant.key.job.text
        var annotations = task.annotations
        annotations[PodLabel.container] = container
        annotations[PodLabel.terms] = Self.terms(of: task)
        let metadata: Value = [
            "name": .string(name), "finalizers": .of([PodLabel.finalizer]),
            "labels": .object(labels.mapValues(Value.string)),
            "annotations": .object(annotations.mapValues(Value.string)),
        ]
        let spec = Self.spec(of: task, container: container, for: order)
        manifest = ["apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec]
    }

    private static func terms(of task: PodTask) -> String {
        var terms = PodTask(anyOf: PodSite.standardName)
        terms.startWithin = task.startWithin
        terms.successCodes = task.successCodes
        terms.skipCodes = task.skipCodes
        return String(decoding: JSON.bytes(terms.written), as: UTF8.self)
    }

    private static func spec(of task: PodTask, container: String, for order: RunOrder) -> Value {
        func seconds(_ length: Duration) -> Int { Int((length.milliseconds + 999) / 1_000) }
        var shared: [String: String] = [:]
        if order.spec.flow.shards != nil {
            shared["JOB_COMPLETION_INDEX"] = "\(order.grant.key.shard.index - 1)"
        }
        let own = TaskVariables.given(to: task, for: order, secrets: [:]).merging(shared) { $1 }
        var spec = task.spec.object ?? [:]
        for list in ["initContainers", "containers"] {
            guard let all = spec[list]?.array else { continue }
            spec[list] = .array(
                all.map { giving($0.text("name") == container ? own : shared, to: $0) }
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

    /// To kubectl `mode: 0400` is a number, and to Rota's YAML a text.
    private static func withOctalModes(_ value: Value) -> Value {
        if let items = value.array { return .array(items.map(withOctalModes)) }
        guard var members = value.object?.mapValues(withOctalModes) else { return value }
        for name in ["defaultMode"] + (members["path"] == nil ? [] : ["mode"]) {
            let text = value.text(name)
            if text.first == "0", let mode = Int(text, radix: 8) { members[name] = .of(mode) }
        }
        return .object(members)
    }

    /// They stand first, so that the container's own can name them as `$(NAME)`.
    private static func giving(_ variables: [String: String], to container: Value) -> Value {
        // What is no list is left for Kubernetes to refuse.
        let written = container["env"] ?? .null
        guard !variables.isEmpty, written == .null || written.array != nil else { return container }
        var variables = variables
        if container.items("env").contains(where: { $0.text("name") == TaskVariables.unbuffered }) {
            variables[TaskVariables.unbuffered] = nil
        }
        let given = variables.sorted { $0.key < $1.key }.map { name, value -> Value in
            // Kubernetes would fill in what a value has behind a dollar.
            let bytes = Array(value.utf8).replacing("$".utf8, with: "$$".utf8)
            return [
                "name": .string(name), "value": .string(String(decoding: bytes, as: UTF8.self)),
            ]
        }
        let others = container.items("env").filter { variables[$0.text("name")] == nil }
        return container.with(["env": .array(given + others)])
    }
}
