// Detection of jobs and deliveries that a runner of release 0.2.0 cannot parse.

internal import Gossip
internal import Manifests
internal import Messages
internal import Runner
internal import Vocabulary

extension JobSpec {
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
