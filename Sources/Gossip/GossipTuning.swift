// All intervals, counts and limits of the gossip protocol.

/// The gossip protocol's parameters, with defaults for a local network.
///
/// A probe is a ping that checks a member, and a roster is a peer's table of members. A batch is
/// one commit to the job list; it is either pushed to peers, or announced for them to fetch.
package struct GossipTuning: Equatable, Sendable {
    /// The interval between probes; failure detection takes about six intervals.
    package var probeInterval = Duration.milliseconds(500)
    /// The timeout before indirect probes start, used until round-trip times are known.
    package var probeTimeout = Duration.milliseconds(200)
    /// The bounds of the adaptive probe timeout, which is four times the longest recent round trip.
    package var shortestTimeout = Duration.milliseconds(80)
    package var longestTimeout = Duration.milliseconds(250)
    /// The extra time given to a silent member whose host still accepts connections, since its
    /// process is suspended rather than dead.
    package var suspendedGrace = Duration.seconds(3)
    /// The number of peers asked to probe indirectly.
    package var indirectProbes = 3
    /// A suspect has at least this × max(1, log10 of the members) × `probeInterval` to refute.
    package var suspicionFactor = 4
    /// The factor by which the suspicion timeout grows if no other member confirms it.
    package var suspicionMaxFactor = 6
    /// The interval between gossip rounds while membership updates are queued.
    package var gossipInterval = Duration.milliseconds(100)
    /// The number of members contacted in each gossip round.
    package var gossipFanOut = 3
    /// The interval at which an isolated peer requests rosters, and the minimum interval between
    /// comparisons of differing rosters when nothing has changed.
    package var pushPullInterval = Duration.seconds(5)
    /// The minimum interval between roster comparisons after a change.
    package var minCompareInterval = Duration.milliseconds(500)
    /// Whether newcomers are probed at their advertised address before being announced.
    package var probesNewcomers = true
    /// The timeout for each of a newcomer's five probes.
    package var newcomerProbeTimeout = Duration.milliseconds(400)
    /// The times of a new peer's join attempts, measured from its start.
    package var joinDelays: [Duration] = [.zero, .seconds(1), .seconds(3), .seconds(10)]
    /// The interval at which the addresses of missing members are redialed, indefinitely.
    package var redialInterval = Duration.seconds(10)
    /// Small clusters redial sooner than `redialInterval`: after this long per address dialed.
    package var redialPause = Duration.seconds(4)
    /// How long a failed member is remembered and redialled.
    package var failedRetention = Duration.seconds(72 * 3_600)
    /// How long a member that left is remembered.
    package var leftRetention = Duration.seconds(24 * 3_600)
    /// How long an ephemeral node is remembered after it has failed or left.
    package var ephemeralRetention = Duration.seconds(3_600)
    /// The most failed or departed members kept, or twice the present count if that is more.
    package var goneLimit = 64
    /// The largest packet before encryption: 1,232 bytes (IPv6's minimum MTU less its headers),
    /// minus our own header and encryption overhead.
    package var packetLimit = 1_190
    /// The largest batch that is pushed; longer ones are announced and fetched.
    package var payloadLimit = 1_024
    /// The minimum interval between pushes; changes that arrive in between are sent together.
    package var pushWindow = Duration.milliseconds(2)
    /// The interval between pushes under sustained load.
    package var longestPushWindow = Duration.milliseconds(30)
    /// Pushes closer together than this, or with more than one change, indicate sustained load.
    package var burstThreshold = Duration.milliseconds(15)
    /// The longest interval between announcements, used when there is too much to push.
    package var longestAnnounceWindow = Duration.milliseconds(50)
    /// The most encoded bytes pushed per window; anything more is announced and fetched.
    package var pushLimit = 4_700
    /// The delay before announcing a change not received by gossip, in case it is pushed first.
    package var announceDelay = Duration.milliseconds(5)
    /// The delay before fetching from a peer that is ahead, since a push may be on its way.
    package var headFetchDelay = Duration.milliseconds(50)
    /// How soon a fruitless fetch of missing changes is retried with another peer.
    package var repairRetry = Duration.seconds(1)
    /// The maximum jitter added to `repairRetry`, to avoid a thundering herd.
    package var repairJitter = Duration.milliseconds(200)
    /// How long to wait for members to supply missing changes before querying the store.
    package var storeQueryDelay = Duration.seconds(2)
    /// The maximum jitter added to `storeQueryDelay`.
    package var storeJitter = Duration.seconds(2)
    /// The most encoded bytes of batches buffered while an earlier one is missing.
    package var heldLimit = 4 << 20
    /// How many times a batch is re-announced, `tailInterval` apart, to `tailFanOut` members.
    package var tailTicks = 1
    package var tailInterval = Duration.milliseconds(100)
    package var tailFanOut = 2
    /// The resend times for an unacknowledged kill, measured from its first transmission.
    package var killResends: [Duration] = [
        .milliseconds(50), .milliseconds(100), .milliseconds(200), .milliseconds(400),
    ]
    /// The maximum number of kills in flight; beyond it, the oldest is abandoned.
    package var killLimit = 1_024
    /// The wake-up delay that indicates that this process, rather than its peers, was stalled.
    package var stallTolerance = Duration.milliseconds(300)
    /// The wake-up delay that indicates that this process is overloaded.
    package var lagTolerance = Duration.milliseconds(80)
    /// How long a leaving peer waits for three others to acknowledge.
    package var leaveTimeout = Duration.seconds(2)

    package init() {}
}

/// Logarithms good to a few per cent, without a mathematics library.
enum RoughLogarithm {
    /// ⌈ln `count`⌉.
    static func naturalCeiling(_ count: Int) -> Int {
        var power = 1.0
        var exponent = 0
        while power < Double(count) {
            power *= 2.718_281_828
            exponent += 1
        }
        return exponent
    }

    /// Approximates log10 by interpolating between powers of two; at most 0.03 too small.
    static func decimal(_ count: Int) -> Double {
        guard count > 1 else { return 0 }
        let value = Double(count)
        return (Double(value.exponent) + value.significand - 1) * 0.301_03
    }
}
