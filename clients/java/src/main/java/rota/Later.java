package rota;

import java.time.Duration;

/** Thrown by a handler that wants to run again later; it is no failure, and uses no retry. */
public final class Later extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The delay until the next attempt. */
    final long delayMillis;

    /**
     * Ends the run as {@code returned}. Nodes before 0.5.0 count it as a failure.
     *
     * @param delay at most a week
     */
    public Later(Duration delay) {
        super("the handler asked to run again after " + delay);
        delayMillis = Math.max(0, delay.toMillis());
    }
}
