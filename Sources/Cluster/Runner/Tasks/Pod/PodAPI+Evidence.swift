// What the log of a failed run says about its Pod.

internal import Vocabulary

extension PodAPI {
    /// Describes each container of `pod` with its last lines, and the Pod's last warnings.
    ///
    /// It never quotes the Pod's `spec`, whose variables may be confidential.
    func evidence(of pod: PodState) async -> [String] {
        async let events = ifAvailable { try await self.warnings(of: pod.uid) }
        let containers = await withTaskGroup(of: (Int, [String]).self) { group in
            for (index, container) in pod.containers.enumerated() {
                group.addTask { (index, await self.evidence(of: container, in: pod)) }
            }
            var found: [(Int, [String])] = []
            for await lines in group { found.append(lines) }
            return found.sorted { $0.0 < $1.0 }.flatMap(\.1)
        }
        let warnings = (await events ?? []).map { PodDocument.StatusReason($0).text }
        let cause = pod.disruption.map { ["Kubernetes has ended the Pod: " + $0] } ?? []
        return containers + warnings.filter { !$0.isEmpty }.suffix(5).map { "warning: " + $0 }
            + cause
    }

    private func evidence(of container: PodDocument.Container, in pod: PodState) async -> [String] {
        guard container.hasRun, container.name != pod.logContainer else {
            return [container.summary]
        }
        do {
            let lines = try await lastLines(of: container, in: pod.name)
            return [container.summary] + lines.map { "\(container.name) | \($0.sanitized)" }
        } catch {
            return [container.summary + "; its log cannot be read: " + error.message]
        }
    }
}
