// Detects jobs and messages that an old runner cannot parse. A runner of release 0.2.0 may still be
// running after its node was upgraded.

internal import Gossip
internal import Messages
internal import Runner
internal import Vocabulary

extension RunOrder {
    /// The order without what a runner of protocol `version` cannot read and can do without.
    ///
    /// Returns `nil` if that runner cannot execute the job.
    func adapted(toRunnerVersion version: Int64) -> RunOrder? {
        if version < 7, spec.needsVersion7 { return nil }
        guard version < 4 else { return self }
        var order = self
        if version < 2 { order.spec.mailTo = [] }
        // An older runner ends the task sooner, which is safe.
        if spec.flow.outageGrace != .zero { order.spec.flow.outageGrace = .zero }
        // A runner has no use for the hook, but must be able to read it.
        if spec.hasNewerHookFields { order.spec.hook = spec.hook?.withoutNewerFields }
        let job = order.spec
        if version < 2, job.needsFlows || job.task.app != nil { return nil }
        if version < 3, job.needsVersion3 { return nil }
        let needsVersion4 =
            job.hasNewerNames || job.hasSignatureOrFinalStatuses || job.hasNewerContainerFields
            || job.hasMultilineParameters || job.pod?.keepFailed != nil
        return needsVersion4 ? nil : order
    }
}

extension JobSpec {
    fileprivate var needsVersion7: Bool {
        ClusterFeature.allCases.contains {
            $0.since >= ClusterFeature.outboxes.since && $0.isNeeded(by: self)
        }
    }

    /// Whether the job requires version 3 or later of the protocol between node and runner.
    var needsVersion3: Bool {
        ClusterFeature.allCases.contains {
            $0.since > ClusterFeature.flows.since && $0.isNeeded(by: self)
        }
    }
}

extension MessageDelivery {
    var needsVersion3: Bool {
        !secrets.values.isEmpty || channel.needsRelease3 || message.alert?.isOfRun == true
    }
}
