// Detects jobs and messages that an old runner (the process that executes tasks) cannot parse. A
// runner of release 0.2.0 may still be running after its node was upgraded.

internal import Gossip
internal import Messages
internal import Vocabulary

extension JobSpec {
    /// Whether the job requires version 3 or later of the protocol between node and runner.
    var needsVersion3: Bool {
        ClusterFeature.allCases.contains {
            $0.since > ClusterFeature.flows.since && $0.isNeeded(by: self)
        }
    }
}

extension Delivery {
    var needsVersion3: Bool {
        !secrets.values.isEmpty || channel.needsRelease3 || message.alert?.isOfRun == true
    }
}
