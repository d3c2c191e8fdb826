// What a member says of itself again and again; only a change wakes gossip's thread.

package import Gossip
internal import Synchronization

/// What the machine was last told.
struct ReportedStatus {
    var load: MemberLoad?
    var flags: MemberFlags?
    var zoneRelease: String?
    var missingZones: [String] = []
}

extension GossipDriver {
    /// Tells the others how busy this peer is, with its next signs of life.
    package nonisolated func setLoad(_ load: MemberLoad) async {
        guard standing.withLock({ $0.load != load }) else { return }
        await tell(.load(load)) { $0.load = load }
    }

    /// Tells the others what keeps this peer out of the race for runs, and what else is wrong.
    package nonisolated func setFlags(_ flags: MemberFlags) async {
        guard standing.withLock({ $0.flags != flags }) else { return }
        await tell(.flags(flags)) { $0.flags = flags }
    }

    /// Tells the others of which release this peer's time zone data is from now on, and which zones
    /// that jobs name it lacks.
    package nonisolated func setZoneData(_ release: String, missing: [String] = []) async {
        guard standing.withLock({ $0.zoneRelease != release || $0.missingZones != missing }) else {
            return
        }
        await tell(.zoneData(release, missing: missing)) {
            $0.zoneRelease = release
            $0.missingZones = missing
        }
    }

    private func tell(_ event: GossipEvent, noting note: @Sendable (inout ReportedStatus) -> Void) {
        standing.withLock { note(&$0) }
        handle(event)
    }
}
