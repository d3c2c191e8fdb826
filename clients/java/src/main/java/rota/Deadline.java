package rota;

/**
 * A moment by two clocks, which has passed when either says so: {@code nanoTime} stands still while
 * the machine is suspended, and the wall clock may be set back.
 */
record Deadline(long nanos, long wallMillis) {
    static Deadline in(long millis) {
        return new Deadline(System.nanoTime(), System.currentTimeMillis()).plus(millis);
    }

    Deadline plus(long millis) {
        return new Deadline(nanos + millis * 1_000_000, wallMillis + millis);
    }

    boolean hasPassed() {
        return System.nanoTime() - nanos >= 0 || System.currentTimeMillis() >= wallMillis;
    }
}
