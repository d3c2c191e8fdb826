// The 40-byte record that the scheduler keeps in memory for each job.

internal import Vocabulary

/// A job's index in the scheduler's tables.
typealias JobSlot = Int

/// The part of a job's scheduling state that changes every time it fires.
struct JobState: Equatable, Sendable {
    /// What a job waits for.
    enum Phase: UInt8, Sendable {
        /// Nothing can be due until the job is edited or its pause ends.
        case dormant
        /// Waits for the next scheduled time.
        case resting
        /// The cursor is not known yet; waits until it is read or a scheduled time comes.
        case unread
        /// A run is due, and higher-ranked nodes try first.
        case turn
        /// Its cursor is to be read.
        case wantsRead
        case reading
        /// Something is due, and a claim may be made.
        case ready
        case claiming
        /// The store refused a claim, but the run is still due; waits briefly before retrying, or
        /// until a newer revision of the job arrives.
        case held
        /// Waits as in `held`, but the store has reported that the job may not run.
        case aside

        /// Whether a scheduled time may be due and still undecided.
        var isUndecided: Bool {
            switch self {
            case .resting, .dormant, .aside: false
            case .unread, .turn, .wantsRead, .reading, .ready, .claiming, .held: true
            }
        }
    }

    /// The time up to which no claim is needed: the cursor, or a time left to other nodes.
    var position = Instant.startOfTime
    var phase = Phase.dormant
    /// Whether ``position`` is believed to equal the cursor, or did before ``isAhead`` was set.
    var knowsCursor = false
    /// Whether ``position`` was moved past the cursor, based on reports from other nodes.
    ///
    /// The cursor itself is not stored then, because a claim starts only from a cursor that was
    /// just read or moved.
    var isAhead = false
    /// Whether this node's turn has come for what is due.
    var hasTurn = false

    mutating func setCursor(at time: Instant) {
        position = time
        isAhead = false
        knowsCursor = true
    }

    /// Leaves the scheduled times up to `time` to other nodes.
    mutating func pass(through time: Instant) {
        guard time > position else { return }
        position = time
        isAhead = true
    }
}

/// One job's index entry, packed into bit fields.
///
/// From the low end, `state` has 44 bits of position, 10 of shard, 4 of phase, four flags, and 2
/// bits for the queue. `links` holds the job's neighbours in the queue, or its alarm time. `origin`
/// has 28 bits of plan and 36 of revision: one of 16 bases, and an offset from it.
struct JobRecord: Sendable {
    /// Where ``FireQueue`` has the job: nowhere, a one-second bucket, the alarms, or the due list.
    enum Place: UInt64, Sendable {
        case unfiled, bucket, alarm, opened
    }

    var key: JobKey
    var links: UInt64 = 0
    private(set) var state: UInt64
    var origin: UInt64 = 0

    private static let positionBits: UInt64 = 44
    private static let positionMask: UInt64 = 1 << positionBits - 1
    /// The offset that centres the range of positions on 1970, with 278 years on each side.
    private static let bias: Int64 = 1 << 43
    /// Reserved position codes: the start of time, and a position stored outside the record.
    private static let beginning: UInt64 = 0
    private static let overflowCode: UInt64 = 1
    private static let shardShift: UInt64 = 44
    private static let shardMask: UInt64 = 0x3FF
    private static let phaseShift: UInt64 = 54
    private static let cursorFlag: UInt64 = 1 << 58
    private static let aheadFlag: UInt64 = 1 << 59
    private static let turnFlag: UInt64 = 1 << 60
    private static let loadMarkerFlag: UInt64 = 1 << 61
    private static let locationShift: UInt64 = 62

    static var blank: Self { Self(key: JobKey(high: 0, low: 0), shard: VirtualShard(number: 0)) }

    init(key: JobKey, shard: VirtualShard) {
        self.key = key
        state = UInt64(shard.number) << Self.shardShift
    }

    func copied(for key: JobKey, shard: VirtualShard) -> Self {
        var copy = self
        copy.key = key
        copy.state =
            state & ~(Self.shardMask << Self.shardShift) | UInt64(shard.number) << Self.shardShift
        return copy
    }

    var shard: VirtualShard {
        VirtualShard(number: Int(state >> Self.shardShift & Self.shardMask))
    }

    var phase: JobState.Phase {
        get { JobState.Phase(rawValue: UInt8(state >> Self.phaseShift & 0xF)) ?? .dormant }
        set {
            let others = state & ~(0xF << Self.phaseShift)
            state = others | UInt64(newValue.rawValue) << Self.phaseShift
        }
    }

    var hasTurn: Bool {
        get { state & Self.turnFlag != 0 }
        set { state = newValue ? state | Self.turnFlag : state & ~Self.turnFlag }
    }

    var location: Place {
        get { Place(rawValue: state >> Self.locationShift) ?? .unfiled }
        set {
            state = state & (1 << Self.locationShift - 1) | newValue.rawValue << Self.locationShift
        }
    }

    /// A bit that flips with each full load of the job list, to find the jobs that a load omits.
    var loadMarker: Bool {
        get { state & Self.loadMarkerFlag != 0 }
        set { state = newValue ? state | Self.loadMarkerFlag : state & ~Self.loadMarkerFlag }
    }

    /// Decodes the job's state, calling `overflow` for a position stored outside the record.
    func unpacked(overflow: () -> Int64?) -> JobState {
        var job = JobState()
        let code = state & Self.positionMask
        job.position =
            switch code {
            case Self.beginning: .startOfTime
            case Self.overflowCode: overflow().map { Instant(unixMilliseconds: $0) } ?? .startOfTime
            default: Instant(unixMilliseconds: Int64(code) - Self.bias)
            }
        job.phase = phase
        job.knowsCursor = state & Self.cursorFlag != 0
        job.isAhead = state & Self.aheadFlag != 0
        job.hasTurn = state & Self.turnFlag != 0
        return job
    }

    /// Encodes `job`, and returns its position if that does not fit into the record.
    mutating func pack(_ job: JobState) -> Int64? {
        let time = job.position.unixMilliseconds
        var (code, overflow): (UInt64, Int64?) = (Self.beginning, nil)
        // The lower bound excludes the times that would get the reserved codes 0 and 1.
        if time > 1 - Self.bias, time < Self.bias {
            code = UInt64(time + Self.bias)
        } else if job.position != .startOfTime {
            (code, overflow) = (Self.overflowCode, time)
        }
        // `job` has no shard, load marker or location, so those bits stay.
        let kept: UInt64 =
            Self.shardMask << Self.shardShift | Self.loadMarkerFlag | 3 << Self.locationShift
        state =
            state & kept | code | UInt64(job.phase.rawValue) << Self.phaseShift
            | (job.knowsCursor ? Self.cursorFlag : 0) | (job.isAhead ? Self.aheadFlag : 0)
            | (job.hasTurn ? Self.turnFlag : 0)
        return overflow
    }
}
