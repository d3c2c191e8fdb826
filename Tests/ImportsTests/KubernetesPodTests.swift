import Testing
import Vocabulary

@testable import Imports

@Suite struct `A CronJob that becomes a Pod task` {
    private func spec(container: String = "", rules: [Value] = []) -> Value {
        let annotations: Value = ["kubectl.kubernetes.io/default-container": .string(container)]
        let pod: Value = [
            "metadata": ["annotations": annotations],
            "spec": ["containers": [["name": "proxy"], ["name": "dump"]]],
        ]
        let job: Value = [
            "template": pod, "backoffLimit": 2, "podFailurePolicy": ["rules": .array(rules)],
        ]
        let source: Value = [
            "metadata": ["name": "a"],
            "spec": ["schedule": "@daily", "jobTemplate": ["spec": job]],
        ]
        return KubernetesCronJob.translate(source, as: .pod(cluster: "prod")).spec
    }

    @Test func `takes its result from its default container, if that container exists`() {
        #expect(spec(container: "dump").text(at: "pod.container") == "dump")
        #expect(spec(container: "other").text(at: "pod.container") == nil)
    }

    /// `Ignore` gives the most retries that Rota allows, and `Count` the `backoffLimit` of 2.
    ///
    /// The last rule is not about evictions, so the default applies, which is `Count`.
    @Test(arguments: [
        ("Ignore", "DisruptionTarget", "retry(100)"), ("Count", "DisruptionTarget", "retry(2)"),
        ("FailJob", "DisruptionTarget", "lost"), ("FailJob", "ConfigIssue", "retry(2)"),
    ])
    func `treats an eviction as its Job did`(action: String, type: String, policy: String) {
        let rule: Value = ["action": .string(action), "onPodConditions": [["type": .string(type)]]]
        #expect(spec(rules: [rule]).text("node_loss") == policy)
    }
}
