package rota;

import java.util.Optional;

/**
 * A node's answer to a request for one timer.
 *
 * @param key that of the timer
 * @param result what the request has done
 * @param state that of the timer now, as in {@link Timer#state}
 * @param run its latest run, if it has started
 */
public record TimerChange(String key, Result result, Optional<String> state, Optional<String> run) {
    /** What a request has done to a timer. */
    public enum Result {
        /** It is set as requested. */
        SET,
        /** The key is taken, also by a timer that is done or cancelled; nothing was changed. */
        EXISTED,
        /** The timer had not started, and never will. */
        IN_TIME,
        /** The timer has started. It is not retried. */
        TOO_LATE,
        /** It was never set, is still in the outbox, or has run and been forgotten. */
        UNKNOWN,
        /** Only {@link Timers#addAll} returns this; a call for one timer throws. */
        OVER_QUOTA
    }

    static TimerChange of(String key, Wire.TimerResult item) {
        Result result = switch (item.result()) {
            case "created", "replaced" -> Result.SET;
            case "kept" -> Boolean.TRUE.equals(item.repeated()) ? Result.SET : Result.EXISTED;
            case "cancelled" ->
                    Boolean.TRUE.equals(item.unknown()) ? Result.UNKNOWN : Result.IN_TIME;
            case "started" -> Result.TOO_LATE;
            case "over-quota" -> Result.OVER_QUOTA;
            default -> throw new IllegalStateException(
                    "the node has answered " + item.result() + " for the timer " + key);
        };
        return new TimerChange(
                key, result, Optional.ofNullable(item.state()), Optional.ofNullable(item.run()));
    }
}
