// One node of a simulated cluster: a machine, its disk, its clocks and its faults.

package import Gossip
package import Vocabulary

/// What a host and its process are in a simulation.
package final class SimulatedNode {
    /// What waits for the process while it does not run.
    enum Item {
        case event(GossipEvent)
        case bytes([UInt8], from: PeerAddress)
        case apply([ChangeBatch])
        /// A request with its number, and the index and `life` of the node that sent it.
        case request(UInt64, StreamRequest, from: Int, life: Int)
        /// The periodic turn at which it may read the store's change log.
        case tail
        /// The store responded to a request from gossip.
        case catchUp
        /// The process runs again, or has time for the next item.
        case resume
    }

    /// Packets that a socket keeps for a process that does not read.
    static let bufferLimit = 256

    package let index: Int
    package var name: NodeName
    package internal(set) var address: PeerAddress
    package var machine: GossipMachine
    package var list = ModelList()
    /// Counts processes; what was meant for an earlier one is dropped.
    package internal(set) var life = 0
    package internal(set) var isUp = false
    package var bootEpoch: UInt64 = 1_000
    /// How far its wall clock was ahead of the true time when the run began.
    package var clockOffset = Duration.zero
    /// How much its wall clock gains, in millionths.
    package var drift = 0
    /// The network partition; only nodes in the same one can reach each other.
    package var partitionID = 0
    package internal(set) var delivered: [Signal] = []
    package internal(set) var notes: [GossipNotice] = []
    /// Frozen until then: nothing is handled.
    package var frozenUntil: MonotonicInstant?
    /// How long the node is busy with each item that it handles.
    package var serviceTime = Duration.zero
    /// Whether it acts as a newer release, and sends what an older one does not know.
    package var isNewer = false
    /// One packet in this many has a frame that an older release must refuse; 0 means none.
    package var criticalEvery = 0
    package internal(set) var hasLeft = false
    /// Each position that it has reached, and when.
    package internal(set) var reached: [(Position, MonotonicInstant)] = []
    /// Until then, an injected fault may explain why others take it for failed.
    package var troubledUntil = MonotonicInstant(sinceBoot: .zero)
    /// Packets refused by the codec.
    package internal(set) var refused = 0
    /// How often gossip asked the store for what no member could give.
    package internal(set) var storeAsked = 0
    var busyUntil: MonotonicInstant?
    var inbox: [Item] = []
    /// Whether a `resume` item is already scheduled.
    var isResumePlanned = false
    /// Since when its list has differed from the store's, while it can reach the store.
    var behindSince: MonotonicInstant?
    /// The number of consecutive `tail` items at which it knew no other member.
    var isolatedTurns = 0
    /// The number of packets sent, which `criticalEvery` counts.
    var sent = 0
    /// How often in a row it asked to be woken at once, and when last.
    var immediateWakeUps = 0
    var lastImmediateWakeUp = MonotonicInstant(sinceBoot: .zero)
    /// The last position that this process has reported as reached.
    var lastAdvanced: Position?

    init(index: Int, name: NodeName, address: PeerAddress, machine: GossipMachine) {
        self.index = index
        self.name = name
        self.address = address
        self.machine = machine
    }

    /// Until when it is frozen or busy; `nil` if it is neither at `time`.
    func away(at time: MonotonicInstant) -> MonotonicInstant? {
        let until = [frozenUntil, busyUntil].compactMap(\.self).max()
        guard let until, until > time else { return nil }
        return until
    }

    /// What its wall clock says.
    func wallClock(at time: MonotonicInstant) -> Instant {
        let start = Instant(unixMilliseconds: 1_763_702_400_000)
        guard drift != 0 || clockOffset != .zero else { return start.advanced(by: time.sinceBoot) }
        let gained = time.sinceBoot * drift / 1_000_000
        return start.advanced(by: time.sinceBoot + clockOffset + gained)
    }
}
