internal import API
internal import Fields
internal import Gossip
internal import Messages
internal import Vocabulary

/// The policy that `channel add` offers, which alerts on everything that keeps work from running.
enum PolicyOffer {
    /// Returns the incident kinds for a new policy; a master of 0.2.0 supports fewer.
    static func kinds(_ session: Session) async throws(Failure) -> [Incident.Kind] {
        let release = Release(try await session.api.get(Endpoints.release()).version)
        let isOld = release.map { $0 < ClusterFeature.incidentKinds.since } == true
        return isOld
            ? Incident.Kind.legacyStandard + [.nodeDown, .storeTrouble] : Incident.Kind.standard
    }

    /// Prints how to add the newer incident kinds to a 0.2.0 default policy, if no policy has them.
    static func suggestUpdate(among policies: [ObjectNoun.Object], _ session: Session) {
        let specs = policies.map { PolicySpec(lenient: $0.spec) }
        guard let policy = PolicySpec.outdated(among: specs).map({ policies[$0] }) else { return }
        let kinds = Incident.Kind.standard.map(\.rawValue).joined(separator: ",")
        let edits = [
            "\(PolicySpec.name(of: \.kinds))=\(kinds)",
            "\(PolicySpec.name(of: \.lateBy))=\(DurationText.format(Incident.lateThreshold))",
        ]
        session.printNote(
            "This policy does not alert on dead nodes, store outages or delayed starts. To include "
                + "them:\n  rota policy set \(policy.head.name.sanitized) "
                + "\(edits.joined(separator: " "))"
        )
    }
}
