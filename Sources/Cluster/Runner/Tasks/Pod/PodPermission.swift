internal import Vocabulary

/// What Rota must be allowed in a namespace: a verb and a resource, as in the rule of a Role.
///
/// - SeeAlso: Kubernetes API reference, authorization.k8s.io/v1 SelfSubjectAccessReview.
package struct PodPermission: Hashable, Sendable, CustomStringConvertible {
    static let reviewKind = "SelfSubjectAccessReview"
    /// All but listing Pods, which ``PodAPI/probe(maxAge:)`` tries.
    static let all = [
        Self(verb: "create"), Self(verb: "get"), Self(verb: "patch"), Self(verb: "delete"),
        Self(verb: "get", subresource: "log"), Self(verb: "watch", isRequired: false),
        Self(verb: "list", resource: "events", isRequired: false),
    ]

    let verb: String
    var resource = "pods"
    var subresource = ""
    /// Whether runs fail without it.
    package var isRequired = true

    package var description: String {
        "\(verb) \(resource)" + (subresource.isEmpty ? "" : "/" + subresource)
    }

    /// The request that asks whether its sender has this permission.
    func review(in namespace: String) -> Value {
        let attributes = [
            "namespace": namespace, "verb": verb, "resource": resource, "subresource": subresource,
        ]
        return [
            "apiVersion": "authorization.k8s.io/v1", "kind": .string(Self.reviewKind),
            "spec": ["resourceAttributes": .object(attributes.mapValues(Value.string))],
        ]
    }

    static func isAllowed(by review: Value) -> Bool { review["status"]?["allowed"] == true }
}
