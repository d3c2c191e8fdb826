// Periodic status reports of this member; only a change wakes gossip's thread.

package import Gossip
internal import Synchronization

/// The last event of each kind with which this peer's status was passed to the gossip machine.
typealias ReportedStatus = [StatusKind: GossipEvent]

enum StatusKind {
    case load, flags, zoneData
}

extension GossipDriver {
    /// Reports this peer's load to the others with its next heartbeats.
    package nonisolated func setLoad(_ load: MemberLoad) async { await report(.load, .load(load)) }

    /// Reports to the others why this peer cannot take runs, and any other problems.
    package nonisolated func setFlags(_ flags: MemberFlags) async {
        await report(.flags, .flags(flags))
    }

    /// Reports this peer's time zone data release, and which zones used by jobs it lacks.
    package nonisolated func setZoneData(_ release: String, missing: [String] = []) async {
        await report(.zoneData, .zoneData(release, missing: missing))
    }

    private nonisolated func report(_ kind: StatusKind, _ event: GossipEvent) async {
        if reportedStatus.withLock({ $0[kind] != event }) { await reportChange(kind, event) }
    }

    private func reportChange(_ kind: StatusKind, _ event: GossipEvent) {
        reportedStatus.withLock { $0[kind] = event }
        handle(event)
    }
}
