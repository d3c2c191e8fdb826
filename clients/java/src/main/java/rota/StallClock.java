package rota;

import java.util.function.Supplier;

/** Counts the time in which the process could work, provided that it ticks every 50 ms. */
final class StallClock {
    /** If a tick comes this late, the other threads have not run either. */
    private static final long STALL_MILLIS = 250;
    private static final long RECOVERY_MILLIS = 3_000;

    private final Supplier<Deadline> now;
    private Deadline last;
    private long awakeMillis;
    private long recoveryEnd;

    StallClock(Supplier<Deadline> now) {
        this.now = now;
        last = now.get();
    }

    synchronized void tick() {
        Deadline next = now.get();
        long gap = next.nanos() / 1_000_000 - last.nanos() / 1_000_000;
        awakeMillis += Math.min(gap, STALL_MILLIS);
        if (Math.max(gap, next.wallMillis() - last.wallMillis()) > STALL_MILLIS) {
            recoveryEnd = awakeMillis + RECOVERY_MILLIS;
        }
        last = next;
    }

    synchronized long awakeMillis() {
        tick();
        return awakeMillis;
    }

    /** The {@link #awakeMillis} by which a node should have answered after the last stall. */
    synchronized long recoveryEnd() {
        tick();
        return recoveryEnd;
    }
}
