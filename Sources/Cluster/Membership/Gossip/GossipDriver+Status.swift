// Periodic status reports of this member; only a change wakes gossip's thread.

package import Gossip
internal import Synchronization

/// The status last passed to the gossip machine.
struct ReportedStatus {
    var load: MemberLoad?
    var flags: MemberFlags?
    var zoneRelease: String?
    var missingZones: [String] = []
}

extension GossipDriver {
    /// Reports this peer's load to the others with its next heartbeats.
    package nonisolated func setLoad(_ load: MemberLoad) async {
        guard reportedStatus.withLock({ $0.load != load }) else { return }
        await report(.load(load)) { $0.load = load }
    }

    /// Reports to the others why this peer cannot take runs, and any other faults.
    package nonisolated func setFlags(_ flags: MemberFlags) async {
        guard reportedStatus.withLock({ $0.flags != flags }) else { return }
        await report(.flags(flags)) { $0.flags = flags }
    }

    /// Reports this peer's time zone data release, and which zones used by jobs it lacks.
    package nonisolated func setZoneData(_ release: String, missing: [String] = []) async {
        guard reportedStatus.withLock({ $0.zoneRelease != release || $0.missingZones != missing })
        else {
            return
        }
        await report(.zoneData(release, missing: missing)) {
            $0.zoneRelease = release
            $0.missingZones = missing
        }
    }

    private func report(
        _ event: GossipEvent,
        updating update: @Sendable (inout ReportedStatus) -> Void
    ) {
        reportedStatus.withLock { update(&$0) }
        handle(event)
    }
}
