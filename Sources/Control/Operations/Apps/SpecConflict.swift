internal import Documents
internal import Fields
internal import Vocabulary

/// Decides which spec counts when workers of one build declare a job differently.
///
/// This is only for libraries that send no process name. A new spec applies at once: the worker may
/// have restarted with new code. If the earlier spec is sent again, it wins until it stops coming.
struct SpecConflict: Equatable {
    /// The silence after which a spec's process counts as gone; workers declare every minute.
    private static let silenceTimeout = Duration.seconds(100)
    /// The one-minute interval between declarations, plus some time for the request.
    private static let declarationInterval = Duration.seconds(75)
    /// The most competing specs that are remembered; further ones cannot replace the earlier spec.
    private static let rivalLimit = 8

    /// The hashes of the job's spec before the conflict, and of the other specs sent since.
    private var earlier = ""
    private var rivals: [String] = []
    /// When the workers began to disagree.
    private(set) var since = Instant.epoch
    /// When a worker last sent the earlier spec, and when one last sent another.
    private var earlierSeen = Instant.epoch
    private var rivalSeen = Instant.epoch
    /// When declarations resumed after the last outage.
    private var resumed = Instant.epoch

    private init() {}

    init(replacing spec: Value, at now: Instant) {
        earlier = Self.hash(spec)
        (since, earlierSeen, rivalSeen) = (now, now, now)
    }

    /// Whether the conflict has ended, because one side has stopped sending its spec.
    func isOver(at now: Instant) -> Bool {
        max(resumed, min(earlierSeen, rivalSeen)).duration(to: now) >= Self.silenceTimeout
    }

    /// Restarts the silence timeout after a `gap` with no declarations at all, as in an outage.
    ///
    /// The gap must exceed `declarationInterval`. This happens only once until both sides are back,
    /// or a process that declares rarely would never win.
    mutating func resume(after gap: Duration, at now: Instant) {
        guard gap > Self.declarationInterval, min(earlierSeen, rivalSeen) >= resumed else { return }
        resumed = now
        since = min(now, since + gap)
    }

    /// Records a declaration of `spec`, and returns whether it may replace `present`.
    mutating func admit(_ spec: Value, over present: Value, at now: Instant) -> Bool {
        let hash = Self.hash(spec)
        guard hash != earlier else {
            earlierSeen = DeclaredSets.renewed(earlierSeen, at: now)
            return true
        }
        rivalSeen = DeclaredSets.renewed(rivalSeen, at: now)
        let isNew = !rivals.contains(hash) && rivals.count < Self.rivalLimit
        if isNew { rivals.append(hash) }
        // A rival replaces the earlier spec only when first sent, but may always replace a rival.
        return isNew || Self.hash(present) != earlier
    }

    private static func hash(_ spec: Value) -> String {
        String(StableHash.of(String(decoding: JSON.bytes(spec), as: UTF8.self)), radix: 36)
    }
}

extension SpecConflict: Document {
    static let blank = Self()

    static let table = FieldTable<Self>([
        Field(stored: "earlier", \.earlier, .anyText),
        Field(stored: "rivals", \.rivals, .anyStrings),
        Field(stored: "since", \.since, .instant),
        Field(stored: "earlier_seen", \.earlierSeen, .instant),
        Field(stored: "rival_seen", \.rivalSeen, .instant),
        Field(stored: "resumed", \.resumed, .instant),
    ])
}
