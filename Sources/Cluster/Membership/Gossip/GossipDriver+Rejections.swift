// Logs gossip's notices, and rejected packets and streams, with their source, the cause and a fix.

internal import Gossip
internal import Platform
internal import Synchronization
internal import Vocabulary

extension GossipDriver {
    /// Counts a rejected packet, and logs a rate-limited warning unless it was a replay.
    func recordRejection(_ reason: PacketCipher.Rejection, from address: SocketAddress) {
        switch reason {
        case .replayed: rejections.withLock { $0.replayed += 1 }
        case .foreign:
            rejections.withLock { $0.refused += 1 }
            guard shouldWarn("foreign", of: address.description) else { return }
            log.warning(
                "gossip.refused",
                [
                    "from": address.description,
                    "why": """
                    the packet is not from this cluster, or uses a different key with the same \
                    number
                    """,
                    "cluster": keys.ring.clusterFingerprint,
                ]
            )
        case .unknownKey(let id):
            rejections.withLock { counters in
                counters.refused += 1
                counters.unknownKeys += 1
            }
            warn(ofKey: id, from: address.description)
        }
    }

    /// Counts a failed stream, and logs a warning if an operator can fix the cause.
    func recordFailure(_ cause: GossipStreamError, with peer: String) {
        rejections.withLock { counters in
            switch cause {
            case .foreign, .otherCluster: counters.refused += 1
            case .unknownKey, .keyRefused:
                counters.refused += 1
                counters.unknownKeys += 1
            case .malformed: counters.malformed += 1
            case .closed, .timedOut, .system: break
            }
        }
        log.debug("gossip.stream-failed", ["peer": peer, "why": "\(cause)"])
        switch cause {
        case .otherCluster(let theirs):
            guard shouldWarn("cluster", of: peer) else { return }
            log.warning(
                "gossip.other-cluster",
                [
                    "peer": peer, "theirs": theirs, "ours": keys.ring.clusterFingerprint,
                    "fix": "the peer belongs to another cluster: give both the same "
                        + "--cluster-key-file, or take the address out of --join",
                ]
            )
        case .unknownKey(let id): warn(ofKey: id, from: peer)
        case .keyRefused(let ours, let theirs):
            // The peer lacks our key. If we also lack its key, either side may be out of date.
            if keys.ring[theirs] == nil { return warn(ofKey: theirs, from: peer) }
            guard shouldWarn("key-refused", of: peer) else { return }
            log.warning(
                "gossip.key-refused",
                [
                    "peer": peer, "ours": "\(ours)", "theirs": "\(theirs)",
                    "fix": "the peer does not have our key yet; it will fetch it from the store",
                ]
            )
        case .foreign, .malformed, .closed, .timedOut, .system: break
        }
    }

    private func warn(ofKey id: KeyID, from peer: String) {
        guard shouldWarn("key \(id)", of: peer) else { return }
        let have = keys.ring.entries.map(\.id.description).joined(separator: ",")
        log.warning(
            "gossip.key-unknown",
            [
                "peer": peer, "key": "\(id)", "have": have,
                "fix":
                    "one of the two members missed a key change, and will fetch the keys from the "
                    + "store; if it cannot, give it the file `keys` of a healthy member as "
                    + "--cluster-key-file",
            ]
        )
    }

    func logNotice(_ notice: GossipNotice) {
        switch notice {
        case .nameTaken(let address):
            log.error(
                "gossip.name-taken",
                [
                    "by": address.text,
                    "fix": "two processes have the same --name, perhaps because a data folder was "
                        + "copied: give one of them another name and an empty folder",
                ]
            )
        case .stalled(let delay):
            log.warning("gossip.stalled", ["seconds": "\(delay.inSeconds)"])
        case .clockStepped(let step):
            log.warning("gossip.clock-stepped", ["seconds": "\(step.inSeconds)"])
        case .unreachable(let name, let address):
            log.warning("gossip.unreachable", ["member": name.text, "at": address.text])
        case .historiesDiffer(let mine, let theirs):
            log.error(
                "gossip.histories-differ",
                ["mine": mine.description, "theirs": theirs.description]
            )
        // Already logged, with the reason, when the batch was quarantined.
        case .quarantined: break
        case .killUnacknowledged(let run, let name):
            log.warning("gossip.kill-unanswered", ["run": run.text, "by": name.text])
        }
    }

    /// Warns that `member` advertises an address that others cannot reach.
    func warn(ofUnreachable member: Member?, from sender: SocketAddress) {
        guard let member, shouldWarn("unreachable", of: sender.description) else { return }
        log.warning(
            "gossip.address-refused",
            [
                "member": member.name.text, "advertised": member.address.text,
                "heard-from": sender.description,
                "fix": "that address is local to its host: start the member with --gossip or "
                    + "--advertise set to an address that others can reach",
            ]
        )
    }
}
