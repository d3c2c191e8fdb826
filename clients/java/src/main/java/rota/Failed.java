package rota;

import java.time.Duration;

/** Thrown by a handler that chooses its next attempt; any other exception fails a run too. */
public final class Failed extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** As the protocol has it: -1 forbids another attempt, and null leaves it to the job. */
    private Long retryMillis;

    /** Whether this build cannot read the payload, which a newer one may be able to. */
    private boolean isPayloadUnreadable;

    /**
     * Ends the run as {@code failed}.
     *
     * @param reason shown with the run; 1,000 bytes are kept
     */
    public Failed(String reason) {
        super(reason);
    }

    /**
     * Ends the run as {@code failed}, and logs a stack trace.
     *
     * @param reason shown with the run; 1,000 bytes are kept
     * @param cause what is logged
     */
    public Failed(String reason, Throwable cause) {
        super(reason, cause);
    }

    /**
     * Chooses the time of the next attempt, if the job's {@code retries} leave one.
     *
     * @param delay at most a week
     * @return this exception
     */
    public Failed retryAfter(Duration delay) {
        retryMillis = Math.max(0, delay.toMillis());
        return this;
    }

    /** {@return this exception, after which no attempt follows, whatever the job allows} */
    public Failed withoutRetry() {
        retryMillis = -1L;
        return this;
    }

    static Failed unreadablePayload(String reason, Throwable cause) {
        Failed failure = new Failed(reason, cause).withoutRetry();
        failure.isPayloadUnreadable = true;
        return failure;
    }

    boolean isPayloadUnreadable() {
        return isPayloadUnreadable;
    }

    Long retryMillis() {
        return retryMillis;
    }
}
