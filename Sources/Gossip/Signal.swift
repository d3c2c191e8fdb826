// Time-sensitive hints between members, whose information is also in the store.

package import Vocabulary

/// A virtual shard whose scheduled times were all run or skipped up to some point.
package struct SettledShard: Hashable, Sendable, CustomStringConvertible {
    package let shard: VirtualShard
    /// The time up to which every scheduled time of the shard's jobs is decided.
    package let through: Instant

    package init(shard: VirtualShard, through: Instant) {
        self.shard = shard
        self.through = through
    }

    package var description: String { "shard \(shard.number) through \(through)" }
}

/// A message between peers that concerns neither the job list nor the membership.
package enum Signal: Equatable, Sendable {
    /// A kill order, resent until acknowledged and delivered once per order sent.
    case kill(KillOrder)
    /// These virtual shards are settled; broadcast once, best effort.
    case settled([SettledShard])
    /// The sender has no slot for runs due in these shards by then; broadcast once, best effort.
    case passed([SettledShard])
    /// Where jobs started, for routes that use the last node; broadcast once, best effort.
    case ran([LastNode])
    /// The store has new triggers; broadcast once, best effort.
    case triggers
    /// The store has a failure or a message for the notifier; broadcast once, best effort.
    case notifier
    /// A job's timers will be due soon; broadcast once, best effort.
    case timers(TimerHint)
}
