// The fields of a Pod task.

package import Fields
package import Vocabulary

extension PodTask: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>(location, contentFields, metadataFields)

    private static let specBytes = 128 << 10

    private static let location: [Field<Self>] = [
        Field(
            "cluster",
            \.site.cluster,
            .kubernetesName,
            help: "The Kubernetes cluster, by its name in the nodes' host rule.",
            example: "prod"
        ),
        Field(
            "namespace",
            \.site.namespace,
            .kubernetesName,
            help: "The Pod's namespace, which the host rule must allow for the tenant.",
            example: "shop"
        ),
    ]

    private static let contentFields: [Field<Self>] = [
        Field(
            "spec",
            \.spec,
            Format<Value>.data.checked(check),
            help: "The Pod's `spec`, as in Kubernetes.",
            example: ["containers": [["name": "report", "image": "registry.example/report:1.4"]]]
        )
        .required(write: "the spec of a Pod"),
        Field(
            "container",
            \.container,
            .kubernetesName,
            help: "The container that supplies the run's log and outcome. By default, the first.",
            example: "report"
        )
        .checked { task, members in
            guard let name = task.container, !task.containerNames.contains(name) else { return }
            let names = task.containerNames.map(\.sanitized).joined(separator: ", ")
            members.report(\.container, Reasons.tasks.noSuchContainer(names.truncated(to: 200)))
        },
        Field(
            "start_within",
            \.startWithin,
            .duration(in: Limits.podWait),
            help: "How long the Pod may wait to start, such as for capacity or for its image.",
            example: "30m"
        ),
        Field(
            "keep_failed",
            \.keepFailed,
            .duration(in: Limits.podWait),
            help: "How long the Pod of a failed run is kept for inspection. By default, it is not.",
            example: "1h"
        ),
        environmentField(\.environment),
        successField(\.successCodes, .successCodes),
        skipField(\.skipCodes),
    ]

    private static let metadataFields: [Field<Self>] = [
        Field(
            "labels",
            \.labels,
            .map(of: .looseText(bytes: 63), count: 64),
            help: "The Pod's labels.",
            example: ["app": "report"]
        ),
        Field(
            "annotations",
            \.annotations,
            .map(of: .looseText(bytes: 16 << 10), count: 64),
            help: "The Pod's annotations.",
            example: ["team": "shop"]
        ),
    ]

    /// Validates only the fields that Rota depends on; Kubernetes checks the rest at creation.
    private static func check(_ spec: Value, at location: DocumentLocation) {
        location.checkSize(of: spec, limit: specBytes)
        // `rota job set` produces such keys from a path like `containers[0].image`.
        for name in (spec.object ?? [:]).keys.sorted() where name.contains("[") {
            location[name].report(Reasons.tasks.podFieldIndexed())
        }
        let names = spec.items("containers").map { $0.text("name") }
        if names.isEmpty || !names.allSatisfy(PodSite.isName) {
            location.report(Reasons.tasks.podWithoutContainers())
        }
        if (spec["restartPolicy"] ?? "Never") != "Never" {
            location.report(Reasons.tasks.podRestarts())
        }
        if !spec.text("nodeName").isEmpty { location.report(Reasons.tasks.podHasNode()) }
    }
}

extension Format<String> {
    fileprivate static var kubernetesName: Self {
        text(bytes: PodSite.nameBytes).only("a name of a-z, 0-9 and -", where: PodSite.isName)
    }
}
